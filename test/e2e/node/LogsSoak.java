package e2e.node;

import static e2e.node.LogsSlow.BOTH;
import static e2e.node.LogsSlow.SAY;
import static e2e.node.LogsSlow.copiers;
import static e2e.node.LogsSlow.global;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import swarm.http.ClientResponse;
import swarm.http.Endpoint;
import swarm.http.Headers;
import swarm.http.HttpClient;
import swarm.http.Request;
import swarm.http.Timeouts;

/// The logs of services on several nodes, with nodes and clients that fail.
class LogsSoak {
    private static final String INCOMPLETE = "error from daemon in stream: Error grabbing logs: "
            + "warning: incomplete log stream. some logs could not be retrieved for the following "
            + "reasons: ";
    private static final long PATIENCE_MS = 1_000 * Lab.PATIENCE_S;

    @Test
    void everyManagerReturnsTheLogsOfAllNodes() throws IOException {
        try (TestCluster cluster = TestCluster.of(3, 2)) {
            global(cluster, SAY);
            TreeSet<String> out = new TreeSet<>();
            TreeSet<String> err = new TreeSet<>();
            for (int i = 0; i < 5; i++) {
                out.add("out-" + cluster.id(i));
                err.add("err-" + cluster.id(i));
            }
            for (int i = 0; i < 3; i++) {
                int asked = i;
                Lab.await("manager " + i + " has it all", () -> {
                    CommandResult result = cluster.node(asked)
                            .swarm("service", "logs", "--raw", "all").ok();
                    return out.equals(lines(result.out())) && err.equals(lines(result.err()));
                });
            }
            CommandResult worker = cluster.node(4).swarm("service", "logs", "all");
            assertEquals(1, worker.status(), worker.out());
        }
    }

    @Test
    void nodeThatIsDownIsNamedAfterTheOutputOfTheOthers() throws IOException {
        try (TestCluster cluster = TestCluster.of(2, 2)) {
            global(cluster, SAY);
            cluster.node(3).killWithTasks();
            cluster.awaitStates(() -> new TreeMap<>(Map.of(3, "down")));
            for (int i = 0; i < 2; i++) {
                int asked = i;
                Lab.await("the others' output, and then the node", () -> {
                    CommandResult result = cluster.node(asked)
                            .swarm("service", "logs", "--raw", "all");
                    boolean all = List.of(0, 1, 2).stream()
                            .allMatch(node -> result.out().contains("out-" + cluster.id(node)));
                    return all && result.status() == 1 && result.err().endsWith(INCOMPLETE + "node "
                            + cluster.id(3) + " is not available\n");
                });
            }
        }
    }

    @Test
    void clientThatDoesNotReadStopsTheTaskAndNotTheManager() throws IOException {
        try (TestCluster cluster = TestCluster.of(2, 1)) {
            global(cluster, "yes out-$NODE | head -c 300000000; exec sleep 1000002");
            try (Followed still = new Followed(cluster.node(1), "all", false)) {
                for (int i = 0; i < 3; i++) {
                    assertTrue(cluster.node(1).swarm("service", "ls").ok().out().contains("all"));
                }
                assertTrue(still.count("") <= 1);
            }
            Lab.await("nobody copies for a client that has gone",
                    () -> copiers(cluster).isEmpty());
            cluster.awaitStates(TreeMap::new);
        }
    }

    /// A client that follows a stream until it is closed. It may also not read.
    private static final class Followed implements AutoCloseable {
        private final HttpClient http;
        private final ClientResponse call;
        private final Thread reader;
        private final StringBuffer read = new StringBuffer();

        Followed(Lab lab, String service) throws IOException {
            this(lab, service, true);
        }

        Followed(Lab lab, String service, boolean reads) throws IOException {
            http = new HttpClient(Endpoint.unix(lab.host().substring("unix://".length())),
                    new Timeouts(PATIENCE_MS, PATIENCE_MS, PATIENCE_MS), 0);
            call = http.send(new Request("GET", "/services/" + service + "/logs" + BOTH
                    + "&follow=1", Headers.NONE), new byte[0]);
            assertEquals(200, call.status());
            reader = Thread.ofVirtual().unstarted(this::read);
            if (reads) {
                reader.start();
            }
        }

        private void read() {
            byte[] buffer = new byte[4_096];
            try {
                for (int n = call.body().read(buffer, 0, buffer.length); n > 0;
                        n = call.body().read(buffer, 0, buffer.length)) {
                    read.append(new String(buffer, 0, n, StandardCharsets.ISO_8859_1));
                }
            } catch (IOException closed) {
                read.append("closed");
            }
        }

        long count(String text) {
            return read.toString().lines().filter(line -> line.contains(text)).count();
        }

        @Override public void close() throws IOException {
            call.close();
            http.close();
        }
    }

    private static TreeSet<String> lines(String text) {
        return new TreeSet<>(text.lines().toList());
    }
}
