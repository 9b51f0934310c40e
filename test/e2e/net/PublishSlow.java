package e2e.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import e2e.TestCluster;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/// A published port, as its clients see it.
class PublishSlow {
    private static final byte[] GET = "GET /cgi-bin/node HTTP/1.0\r\n\r\n"
            .getBytes(StandardCharsets.US_ASCII);
    private static final int CLIENTS_PER_NODE = 2;
    private static final int WAIT_MS = (int) (1_000 * Lab.PATIENCE_S);
    /// A web server that returns the name of its node.
    private static final String SERVE = """
            mkdir -p "$D/cgi-bin"
            printf '#!/bin/sh\\nprintf "\\\\n$NODE"\\n' > "$D/cgi-bin/node"
            chmod +x "$D/cgi-bin/node"
            exec busybox httpd -f -p "$PORT_80" -h "$D"
            """;

    private final List<String> failures = new CopyOnWriteArrayList<>();
    private final AtomicLong answered = new AtomicLong();
    private volatile boolean over;

    @Test
    void rollingUpdateLosesNoRequestOnAnyNode() throws Exception {
        try (TestCluster cluster = TestCluster.of(1, 1)) {
            Lab manager = cluster.node(0);
            manager.swarm("service", "create", "--name", "web", "--replicas", "2",
                    "--publish", "80", "--update-order", "start-first", "--update-monitor", "1s",
                    "--env", "NODE={{.Node.Hostname}}",
                    "--env", "D=" + manager.dir() + "/{{.Task.ID}}", "x", "sh", "-c", SERVE).ok();
            assertTrue(manager.swarm("service", "ls").ok().out().contains("*:30000->80/tcp"));
            List<Thread> clients = new ArrayList<>();
            for (int i = 0; i < 2; i++) {
                InetSocketAddress address = new InetSocketAddress("127.0.0." + (i + 1), 30_000);
                TreeSet<String> met = new TreeSet<>();
                Lab.await("both tasks answer at " + address, () -> {
                    met.add(ask(address));
                    return met.containsAll(List.of("node1", "node2"));
                });
                for (int j = 0; j < CLIENTS_PER_NODE; j++) {
                    clients.add(Thread.ofPlatform().start(() -> load(address)));
                }
            }
            TreeSet<String> before = new TreeSet<>(cluster.runningTasks(0).keySet());
            manager.swarm("service", "update", "--force", "web").ok();
            long updated = answered.get();
            Lab.await("requests go on", () -> answered.get() > updated + clients.size());
            over = true;
            for (Thread client : clients) {
                client.join();
            }
            before.retainAll(cluster.runningTasks(0).keySet());
            assertEquals(List.of(), List.copyOf(before), "every task was replaced");
            assertEquals(List.of(), failures, cluster.logs());
        }
    }

    private void load(InetSocketAddress address) {
        while (!over) {
            String answer = ask(address);
            answered.incrementAndGet();
            if (!answer.startsWith("node")) {
                failures.add(answer);
            }
        }
    }

    /// The last line of the response, or the reason why there is none.
    private static String ask(InetSocketAddress address) {
        try (Socket socket = new Socket()) {
            socket.connect(address, WAIT_MS);
            socket.setSoTimeout(WAIT_MS);
            socket.getOutputStream().write(GET);
            String answer = new String(socket.getInputStream().readAllBytes(),
                    StandardCharsets.US_ASCII);
            return answer.substring(answer.lastIndexOf('\n') + 1);
        } catch (IOException lost) {
            return lost.toString();
        }
    }
}
