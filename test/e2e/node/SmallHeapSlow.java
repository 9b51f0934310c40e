package e2e.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import e2e.TestEngine;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// A daemon with a small heap, whose clients ask for more than that.
class SmallHeapSlow {
    private static final List<String> SMALL = heap(24);
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final int IDLE = 4_000;

    private final List<AutoCloseable> open = new ArrayList<>();

    static List<String> heap(int megabytes) {
        return List.of("sh", "-c", "set -- $(echo \"$@\" | sed s/-Xmx256m/-Xmx" + megabytes
                + "m/); exec \"$@\"", "sh");
    }

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable each : open) {
            each.close();
        }
    }

    @Test
    void idleConnectionsOfOneClientLeaveTheDaemonToTheOthers() throws IOException {
        try (Lab lab = Lab.ofProcesses().start(SMALL).init()) {
            int published = Lab.freePort();
            Path told = lab.dir().resolve("port");
            lab.swarm("service", "create", "--detach", "--name", "web", "-p", published + ":80",
                    "busybox:lab", "sh", "-c", "echo $PORT_80 >" + told + "; exec sleep 600").ok();
            Lab.await("the task names its port", () -> Files.exists(told) && Files.size(told) > 0);
            // The test listens for the task. The kernel completes the connections.
            open.add(new ServerSocket(Integer.parseInt(Files.readString(told).strip()), IDLE));
            Lab.await("the port is open", () -> connect("127.0.0.1", published).isConnected());
            for (int i = 0; i < IDLE; i++) {
                connect("127.0.0.1", published);
            }
            Socket other = connect("127.0.0.2", published);
            other.getOutputStream().write('x');
            assertTrue(lab.swarm("service", "ls").ok().out().contains("web"));
            Lab.await("the log names the client",
                    () -> lab.logText().contains("refuse further connections of 127.0.0.1"));
            assertReceived((ServerSocket) open.getFirst());
        }
    }

    /// Returns a socket that is not connected if the port is closed or has reset it already.
    private Socket connect(String from, int port) throws IOException {
        try {
            Socket socket = new Socket(LOOPBACK, port, InetAddress.ofLiteral(from), 0);
            open.add(socket);
            return socket;
        } catch (SocketException refused) {
            return new Socket();
        }
    }

    private void assertReceived(ServerSocket task) throws IOException {
        List<Socket> accepted = new ArrayList<>();
        task.setSoTimeout(50);
        Lab.await("the task receives the other client's byte", () -> {
            try {
                while (true) {
                    accepted.add(task.accept());
                    open.add(accepted.getLast());
                }
            } catch (SocketTimeoutException noMore) {
                return !accepted.isEmpty() && accepted.getLast().getInputStream().available() == 1;
            }
        });
    }

    /// A file stands in for the kernel's, which root may not lower in every container.
    @Test
    void daemonProtectsItselfFromTheKernelsKiller() throws IOException {
        TestEngine.need("root".equals(System.getProperty("user.name")), "mounting needs root");
        try (Lab lab = Lab.ofProcesses()) {
            Path score = Files.writeString(lab.dir().resolve("score"), "0\n");
            lab.start(List.of("unshare", "--mount", "sh", "-c",
                    "mount --bind $0 /proc/$$/oom_score_adj && exec \"$@\"", score.toString()));
            assertEquals("-500", Files.readString(score));
        }
    }

    @Test
    void daemonThatARequestRunsOutOfMemoryExitsAndStartsAgain() throws IOException {
        try (Lab lab = Lab.ofProcesses().start(SMALL).init()) {
            String body = "[" + "[1],".repeat(1_000_000) + "1]";
            try (SocketChannel client = SocketChannel.open(
                    UnixDomainSocketAddress.of(lab.dir().resolve("s.sock")))) {
                client.write(ByteBuffer.wrap(("POST /services/create HTTP/1.1\r\nHost: s\r\n"
                        + "Content-Type: application/json\r\nContent-Length: " + body.length()
                        + "\r\n\r\n" + body).getBytes(StandardCharsets.US_ASCII)));
                Lab.await("the daemon exits", () -> !lab.alive());
            }
            assertEquals(1, lab.stop());
            assertTrue(lab.logText().contains("out of memory and exits"), lab.logTail());
            lab.start(SMALL).swarm("service", "ls").ok();
        }
    }
}
