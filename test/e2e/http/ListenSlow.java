package e2e.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Clients that all come at once, before the daemon has accepted the first of them.
class ListenSlow {
    private static final int CLIENTS = 200;

    /// A client that does not block, as one written in Go, is told at once that the queue is full.
    @Test
    void everyClientOfTheSocketIsQueued() throws IOException {
        try (Lab lab = Lab.ofProcesses().start()) {
            Lab.signal("STOP", lab.pid());
            List<SocketChannel> clients = new ArrayList<>();
            try {
                for (int i = 0; i < CLIENTS; i++) {
                    clients.add(SocketChannel.open(StandardProtocolFamily.UNIX));
                    clients.getLast().configureBlocking(false);
                    assertTrue(clients.getLast().connect(UnixDomainSocketAddress.of(
                            lab.dir().resolve("s.sock"))), "client " + i + " is turned away");
                }
            } finally {
                for (SocketChannel client : clients) {
                    client.close();
                }
                Lab.signal("CONT", lab.pid());
            }
        }
    }

    /// The daemon's socket, the port between nodes and a published port. (ss(8): of a socket that
    /// listens the third column is the length of its queue.)
    @Test
    void everySocketThatListensQueuesAsManyAsTheKernelAllows() throws IOException {
        try (Lab lab = Lab.ofProcesses().start().init()) {
            String most = lab.with("cat", "/proc/sys/net/core/somaxconn").ok().text();
            lab.swarm("service", "create", "--name", "web", "--publish", "80", "x", "sleep",
                    "1000001").ok();
            List<String> queues = new ArrayList<>();
            Lab.await("three sockets listen", () -> {
                queues.clear();
                lab.with("ss", "-lntxpH").ok().lines().stream()
                        .filter(line -> line.contains("pid=" + lab.pid() + ","))
                        .forEach(line -> queues.add(line.split("LISTEN +\\d+ +")[1].split(" ")[0]));
                return queues.size() >= 3;
            });
            assertEquals(List.of(most), queues.stream().distinct().toList());
        }
    }
}
