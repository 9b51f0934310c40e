package e2e.net;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import e2e.TestEngine;
import java.io.IOException;
import java.net.ConnectException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import swarm.core.model.Subnet;
import swarm.core.model.TaskId;
import swarm.net.proxy.Budget;
import swarm.net.proxy.Proxy;
import swarm.net.proxy.PublishedPort;
import swarm.net.proxy.Target;

/// The proxy's limits, its cost for many ports, and the addresses at which it binds.
class ProxySlow {
    private static final int WAIT_MS = 60_000;
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    /// With this heap the proxy has 16 sockets, and holds back 16 KB for slow receivers.
    private static final long TINY_HEAP = 256 << 10;

    private final List<String> log = new CopyOnWriteArrayList<>();
    private final List<Proxy.Status> reported = new CopyOnWriteArrayList<>();
    private final List<AutoCloseable> open = new CopyOnWriteArrayList<>();

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable each : open.reversed()) {
            each.close();
        }
    }

    private <T extends AutoCloseable> T keep(T closeable) {
        open.add(closeable);
        return closeable;
    }

    private Proxy proxy(Optional<InetAddress> address, long heap, long files) {
        return keep(new Proxy(address, new Budget(heap, files), log::add, reported::add));
    }

    private static Target target(String name, int port) {
        return new Target(new TaskId(name), name, new InetSocketAddress(LOOPBACK, port));
    }

    private static PublishedPort port(int number, String protocol, int task) {
        return new PublishedPort(number, protocol, Optional.empty(),
                List.of(target("a", task)), false);
    }

    private void awaitBound(int count) throws IOException {
        Lab.await("the ports are bound",
                () -> !reported.isEmpty() && reported.getLast().bound().size() == count);
    }

    private int publish(long heap, String protocol, int task) throws IOException {
        int published = Lab.freePort();
        proxy(Optional.of(LOOPBACK), heap, 4_096).set(List.of(port(published, protocol, task)));
        awaitBound(1);
        return published;
    }

    /// A task that returns what it receives. Returns its port.
    private int echo() throws IOException {
        ServerSocket listener = keep(new ServerSocket(0, 50, LOOPBACK));
        Thread.ofVirtual().start(() -> {
            try {
                while (true) {
                    Socket client = listener.accept();
                    Thread.ofVirtual().start(() -> echo(client));
                }
            } catch (IOException closed) {
                Thread.yield();
            }
        });
        return listener.getLocalPort();
    }

    private static void echo(Socket client) {
        try (client) {
            client.getInputStream().transferTo(client.getOutputStream());
        } catch (IOException gone) {
            Thread.yield();
        }
    }

    private Socket connect(String from, int port) throws IOException {
        Socket socket = keep(new Socket(LOOPBACK, port, InetAddress.ofLiteral(from), 0));
        socket.setSoTimeout(WAIT_MS);
        return socket;
    }

    /// Whether a new connection is served. It stays open.
    private boolean served(String from, int port) throws IOException {
        try {
            Socket socket = connect(from, port);
            socket.getOutputStream().write('x');
            return socket.getInputStream().read() == 'x';
        } catch (SocketException reset) {
            return false;
        }
    }

    @Test
    void clientBeyondItsShareIsResetWhileOthersAreServed() throws IOException {
        int published = publish(TINY_HEAP, "tcp", echo());
        Socket first = connect("127.0.0.2", published);
        for (int i = 0; i < 3; i++) {
            assertTrue(served("127.0.0.2", published));
        }
        assertFalse(served("127.0.0.2", published));
        assertFalse(served("127.0.0.2", published));
        first.close();
        Lab.await("a closed connection makes room", () -> served("127.0.0.2", published));
        assertTrue(served("127.0.0.3", published));
        assertEquals(1, log.size(), log.toString());
        assertTrue(log.getFirst().contains("connections of 127.0.0.2"), log.getFirst());
    }

    @Test
    void slowReceiverGetsEveryByteInOrder() throws Exception {
        byte[] sent = new byte[8 << 20];
        new Random(1).nextBytes(sent);
        Socket socket = keep(new Socket());
        socket.setReceiveBufferSize(4 << 10);
        socket.setSoTimeout(WAIT_MS);
        socket.connect(new InetSocketAddress(LOOPBACK, publish(2 << 20, "tcp", echo())));
        Thread sender = Thread.ofVirtual().start(() -> {
            try {
                socket.getOutputStream().write(sent);
                socket.shutdownOutput();
            } catch (IOException e) {
                log.add(e.toString());
            }
        });
        assertArrayEquals(sent, socket.getInputStream().readAllBytes(), log.toString());
        sender.join();
    }

    @Test
    void taskThatDoesNotAnswerIsPassedOver() throws IOException {
        // The kernel drops the first packet of a connection that the backlog has no room for.
        ServerSocket silent = keep(new ServerSocket(0, 1, LOOPBACK));
        connect("127.0.0.1", silent.getLocalPort());
        connect("127.0.0.1", silent.getLocalPort());
        int published = Lab.freePort();
        proxy(Optional.of(LOOPBACK), TINY_HEAP, 4_096).set(List.of(new PublishedPort(published,
                "tcp", Optional.empty(), List.of(
                        target("silent", silent.getLocalPort()),
                        target("a", echo())), false)));
        awaitBound(1);
        assertTrue(served("127.0.0.1", published));
        assertTrue(log.getFirst().endsWith("tried last: Connect timed out"), log.toString());
    }

    /// Sends a datagram from a new port, and has the task return it.
    private void exchange(DatagramSocket task, String from, int port) throws IOException {
        DatagramSocket client = keep(new DatagramSocket(new InetSocketAddress(from, 0)));
        client.setSoTimeout(WAIT_MS);
        task.setSoTimeout(WAIT_MS);
        client.send(new DatagramPacket(new byte[5], 5, LOOPBACK, port));
        DatagramPacket packet = new DatagramPacket(new byte[99], 99);
        task.receive(packet);
        task.send(packet);
        client.receive(packet);
        assertEquals(5, packet.getLength());
    }

    private static long openFiles() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("/proc/self/fd"))) {
            return files.count();
        }
    }

    @Test
    void udpClientBeyondItsShareGivesUpItsOldestSession() throws IOException {
        DatagramSocket task = keep(new DatagramSocket(0, LOOPBACK));
        int published = publish(TINY_HEAP, "udp", task.getLocalPort());
        long before = openFiles();
        for (int i = 0; i < 200; i++) {
            exchange(task, "127.0.0.2", published);
        }
        exchange(task, "127.0.0.3", published);
        assertTrue(openFiles() - before < 300, "the proxy has a socket for each of them");
    }

    @Test
    void rangeOfPortsCostsOneThreadAndOneSocketEach() throws IOException {
        TestEngine.need("own".equals(System.getenv("SWARM_TEST_WORLD")),
                "a range of ports is free in a world of the tests' own (root, unshare)");
        DatagramSocket task = keep(new DatagramSocket(0, LOOPBACK));
        long files = openFiles();
        int threads = Thread.getAllStackTraces().size();
        Proxy proxy = proxy(Optional.empty(), 24 << 20, 4_096);
        proxy.set(IntStream.range(3_000, 4_000)
                .mapToObj(number -> port(number, "udp", task.getLocalPort())).toList());
        awaitBound(1_000);
        exchange(task, "127.0.0.1", 3_999);
        assertTrue(Thread.getAllStackTraces().size() - threads < 100);
        assertTrue(openFiles() - files < 1_500);
        proxy.set(List.of());
        awaitBound(0);
    }

    @Test
    void portsBeyondTheLimitOfOpenFilesAreReportedBriefly() throws IOException {
        List<PublishedPort> ports = new ArrayList<>();
        while (ports.stream().distinct().count() < 8) {
            ports.add(port(Lab.freePort(), "tcp", 1));
        }
        proxy(Optional.of(LOOPBACK), TINY_HEAP, 8).set(ports);
        awaitBound(3);
        assertTrue(reported.getLast().problem().orElseThrow().text()
                .contains("too few files; nor 2 more. Raise its limit (ulimit -n)"),
                reported.toString());
    }

    @Test
    void portWithASubnetIsBoundOnlyAtItsAddresses() throws IOException {
        PublishedPort all = port(Lab.freePort(), "tcp", echo());
        Proxy proxy = proxy(Optional.empty(), TINY_HEAP, 4_096);
        proxy.set(List.of(new PublishedPort(all.number(), "tcp", Subnet.parse("127.0.0.1/32"),
                all.targets(), false)));
        awaitBound(1);
        assertTrue(served("127.0.0.1", all.number()));
        assertThrows(ConnectException.class, () -> keep(new Socket("127.0.0.2", all.number())));
        proxy.set(List.of(new PublishedPort(all.number(), "tcp", Subnet.parse("203.0.113.0/24"),
                all.targets(), false)));
        awaitBound(0);
        assertFalse(served("127.0.0.1", all.number()));
        proxy.set(List.of(all));
        awaitBound(1);
        keep(new Socket("127.0.0.2", all.number()));
        assertEquals(new Proxy.Status(Set.of(all.number() + "/tcp"), Optional.empty()),
                reported.getLast());
        assertEquals(List.of(), log);
    }
}
