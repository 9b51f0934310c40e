package e2e.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import e2e.Scrape;
import e2e.TestCluster;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The metrics of a real daemon, in and outside a swarm and while it is locked.
class MetricsSlow {
    @Test
    void portServesOnlyMetricsWhateverOtherClientsDo() throws IOException {
        int port = Lab.freePort();
        List<Socket> silent = new ArrayList<>();
        try (Lab lab = Lab.ofProcesses().start("--metrics-addr", "127.0.0.1:" + port)) {
            Scrape.await(port, "swarm_node_active 0", "swarm_node_manager 0");
            lab.init();
            for (String request : List.of("GET /swarm", "GET /", "POST /metrics")) {
                assertTrue(Scrape.of(port, request).text().startsWith("HTTP/1.1 404"), request);
            }
            double before = Scrape.await(port, "swarm_manager_leader 1", "swarm_node_manager 1",
                    "swarm_manager_elections_total 1", "swarm_manager_nodes{state=\"ready\"} 1")
                    .value("swarm_raft_transaction_latency_seconds_count");
            lab.swarm("update", "--autolock").ok();
            Scrape after = Scrape.await(port, "swarm_raft_transaction_latency_seconds_bucket"
                    + "{le=\"+Inf\"} " + (long) (before + 1));
            assertTrue(after.value("swarm_raft_transaction_latency_seconds_sum") > 0);
            assertEquals(90, (after.value("swarm_node_certificate_expiry_timestamp_seconds")
                    - Instant.now().getEpochSecond()) / 86_400, 1);
            lab.stop();
            lab.start("--metrics-addr", "127.0.0.1:" + port);
            for (int i = 0; i < 32; i++) {
                silent.add(new Socket("127.0.0.1", port));
            }
            Lab.await("a silent connection is replaced", () -> answers(port));
            Scrape.await(port, "swarm_node_active 0", "swarm_node_manager 1");
        } finally {
            for (Socket socket : silent) {
                socket.close();
            }
        }
    }

    private static boolean answers(int port) throws IOException {
        try {
            return !Scrape.of(port).text().isEmpty();
        } catch (SocketException full) {
            return false;
        }
    }

    /// Returns the port.
    static int restartWithMetrics(TestCluster cluster, int node) throws IOException {
        int port = Lab.freePort();
        cluster.node(node).kill();
        cluster.start(node, List.of("env", "SWARM_METRICS_ADDR=127.0.0.1:" + port));
        return port;
    }
}
