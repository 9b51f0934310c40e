package e2e.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestEngine;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import sim.TestObjects;
import swarm.core.model.Backend;
import swarm.core.model.PortConfig;
import swarm.core.model.TaskId;
import swarm.net.proxy.Mesh;

/// Published ports over real sockets: which task a client reaches, and what
/// happens to its connection.
class MeshSlow {
    private static final int WAIT_MS = 60_000;
    private static final int BULK = 3 << 20;

    private final List<String> log = new CopyOnWriteArrayList<>();
    private final List<String> shut = new CopyOnWriteArrayList<>();
    private final Mesh mesh = new Mesh("127.0.0.1", log::add, why -> shut.add(why.cause()));
    private final List<AutoCloseable> open = new ArrayList<>(List.of(mesh));

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable each : open.reversed()) {
            each.close();
        }
    }

    private static Backend backend(String name, String protocol, int at, int published) {
        return new Backend(new TaskId(name), name, "127.0.0.1", List.of(new PortConfig("",
                protocol, at, published, Optional.of(PortConfig.PublishMode.INGRESS))));
    }

    /// A task that serves one connection after the other. It sends its name and, after the end of
    /// the client's stream, all the bytes that it received.
    private int task(String name) throws IOException {
        ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        open.add(listener);
        Thread.ofVirtual().start(() -> {
            while (!listener.isClosed()) {
                try (Socket client = listener.accept()) {
                    client.getOutputStream().write(name.getBytes(StandardCharsets.UTF_8));
                    client.getOutputStream().write(client.getInputStream().readAllBytes());
                } catch (IOException gone) {
                    Thread.yield();
                }
            }
        });
        return listener.getLocalPort();
    }

    private static Socket connect(int port) throws IOException {
        Socket[] made = {new Socket()};
        Lab.await("the port is open", () -> {
            try {
                made[0] = new Socket(InetAddress.getLoopbackAddress(), port);
                made[0].setSoTimeout(WAIT_MS);
                return true;
            } catch (SocketException refused) {
                return false;
            }
        });
        return made[0];
    }

    private static void set(Mesh its, List<Backend> backends) {
        its.set(TestObjects.byTask(backends), false);
    }

    private static String request(int port, byte[] words) throws IOException {
        try (Socket socket = connect(port)) {
            socket.getOutputStream().write(words);
            socket.shutdownOutput();
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void connectionsAreBalancedOverReachableTasks() throws IOException {
        int published = Lab.freePort();
        int nobody = Lab.freePort();
        set(mesh, List.of(backend("a", "tcp", task("a"), published),
                backend("b", "tcp", task("b"), published),
                backend("lost", "tcp", nobody, published)));
        TreeSet<String> met = new TreeSet<>();
        for (int i = 0; i < 6; i++) {
            met.add(request(published, new byte[0]));
        }
        assertEquals(List.of("a", "b"), List.copyOf(met));
        assertEquals(1, log.size(), log.toString());
        assertTrue(log.getFirst().contains("lost at 127.0.0.1:" + nobody + " is unreachable"),
                log.getFirst());
    }

    @Test
    void clientsOfATaskThatIsGoneAreResetButGetItsLastReply() throws IOException {
        int published = Lab.freePort();
        set(mesh, List.of(backend("a", "tcp", task("a"), published),
                backend("b", "tcp", task("b"), published)));
        try (Socket slow = connect(published); Socket idle = connect(published)) {
            assertEquals('a' + 'b', slow.getInputStream().read() + idle.getInputStream().read());
            slow.getOutputStream().write(new byte[4 * BULK]);
            slow.shutdownOutput();
            assertEquals(0, slow.getInputStream().read());
            set(mesh, List.of());
            mesh.disconnectIf((port, _) -> port == published);
            assertThrows(SocketException.class, () -> idle.getInputStream().read());
            assertEquals(4 * BULK - 1, slow.getInputStream().readAllBytes().length);
        }
    }

    @Test
    void halfClosedConnectionStillReceives() throws IOException {
        int published = Lab.freePort();
        set(mesh, List.of(backend("a", "tcp", task("a"), published)));
        byte[] bulk = new byte[BULK];
        Arrays.fill(bulk, (byte) 'x');
        assertEquals(BULK + 1, request(published, bulk).length());
    }

    @Test
    void openConnectionSurvivesTheRemovalOfItsTask() throws IOException {
        int published = Lab.freePort();
        set(mesh, List.of(backend("a", "tcp", task("a"), published)));
        try (Socket socket = connect(published)) {
            assertEquals('a', socket.getInputStream().read());
            set(mesh, List.of(backend("b", "tcp", task("b"), published)));
            assertEquals("b", request(published, new byte[0]));
            set(mesh, List.of());
            socket.getOutputStream().write('!');
            socket.shutdownOutput();
            assertEquals('!', socket.getInputStream().read());
        }
        Lab.await("the port is closed", () -> {
            try (Socket late = new Socket(InetAddress.getLoopbackAddress(), published)) {
                return !late.isConnected();
            } catch (SocketException refused) {
                return true;
            }
        });
    }

    @Test
    void resetOfATaskIsForwardedAsAReset() throws IOException {
        int published = Lab.freePort();
        try (ServerSocket task = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            set(mesh, List.of(backend("a", "tcp", task.getLocalPort(), published)));
            try (Socket socket = connect(published)) {
                try (Socket accepted = task.accept()) {
                    accepted.getOutputStream().write('x');
                    assertEquals('x', socket.getInputStream().read());
                    accepted.setSoLinger(true, 0);
                }
                assertThrows(SocketException.class, () -> socket.getInputStream().read());
            }
        }
    }

    @Test
    void occupiedPortIsReportedAndBoundOnceItIsFree() throws IOException {
        int task = task("a");
        int published;
        try (ServerSocket other = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            published = other.getLocalPort();
            set(mesh, List.of(backend("a", "tcp", task, published)));
            Lab.await("it is told", () -> !shut.isEmpty()
                    && shut.getLast().contains("cannot bind published port " + published));
            set(mesh, List.of());
            Lab.await("nobody wants it", () -> shut.getLast().isEmpty());
            set(mesh, List.of(backend("a", "tcp", task, published)));
            Lab.await("it is told again", () -> !shut.getLast().isEmpty());
        }
        assertEquals("a", request(published, new byte[0]));
        Lab.await("it is had", () -> shut.getLast().isEmpty());
    }

    @Test
    void datagramsAreAnsweredAndGoToAnotherTaskIfOneIsGone() throws IOException {
        int published = Lab.freePort();
        set(mesh, List.of(backend("lost", "udp", Lab.freePort(), published),
                backend("a", "udp", echo(), published)));
        awaitEcho("127.0.0.1", published);
    }

    @Test
    void datagramsAreAnsweredFromTheAddressThatTheyWereSentTo() throws IOException {
        TestEngine.need("own".equals(System.getenv("SWARM_TEST_WORLD")),
                "addresses are added in a world of the tests' own (root, unshare)");
        int published = Lab.freePort();
        addAddress("10.78.0.1");
        Mesh everywhere = new Mesh("10.78.0.1", log::add, _ -> { });
        open.add(everywhere);
        set(everywhere, List.of(backend("a", "udp", echo(), published)));
        awaitEcho("10.78.0.1", published);
        awaitEcho("127.0.0.1", published);
        addAddress("10.78.0.2");
        awaitEcho("10.78.0.2", published);
        assertEquals(List.of(), log);
    }

    /// Gives this world an address until the test has ended.
    private void addAddress(String address) throws IOException {
        CommandResult.run("ip", "addr", "add", address + "/32", "dev", "lo").ok();
        open.add(() -> CommandResult.run("ip", "addr", "del", address + "/32", "dev", "lo").ok());
    }

    /// A task that returns each datagram. Returns its port.
    private int echo() throws IOException {
        DatagramSocket task = new DatagramSocket(new InetSocketAddress("127.0.0.1", 0));
        open.add(task);
        Thread.ofVirtual().start(() -> {
            while (!task.isClosed()) {
                try {
                    DatagramPacket packet = new DatagramPacket(new byte[99], 99);
                    task.receive(packet);
                    task.send(packet);
                } catch (IOException closed) {
                    Thread.yield();
                }
            }
        });
        return task.getLocalPort();
    }

    /// Sends datagrams from 127.0.0.1 until one is answered from the address that it was sent to.
    private static void awaitEcho(String address, int port) throws IOException {
        try (DatagramSocket client = new DatagramSocket(new InetSocketAddress("127.0.0.1", 0))) {
            client.connect(new InetSocketAddress(address, port));
            client.setSoTimeout(100);
            Lab.await(address + " answers", () -> {
                try {
                    client.send(new DatagramPacket("hello".getBytes(StandardCharsets.UTF_8), 5));
                    DatagramPacket packet = new DatagramPacket(new byte[99], 99);
                    client.receive(packet);
                    return packet.getLength() == 5;
                } catch (SocketException | SocketTimeoutException notYet) {
                    return false;
                }
            });
        }
    }
}
