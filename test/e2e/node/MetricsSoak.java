package e2e.node;

import static e2e.node.MetricsSlow.restartWithMetrics;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import e2e.Scrape;
import e2e.TestCluster;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The metrics of a swarm that loses its quorum.
class MetricsSoak {
    @Test
    void managerWithoutALeaderAndItsWorkerAnswer() throws IOException {
        try (TestCluster cluster = TestCluster.of(2, 1)) {
            int manager = restartWithMetrics(cluster, 0);
            int worker = restartWithMetrics(cluster, 2);
            Scrape.await(manager, "swarm_manager_quorum 1", "swarm_manager_voters 2",
                    "swarm_manager_nodes{state=\"ready\"} 3");
            Scrape healthy = Scrape.await(worker, "swarm_node_active 1", "swarm_node_manager 0");
            assertTrue(healthy.text().contains("swarm_node_info{node_id=\"" + cluster.id(2)));
            assertFalse(healthy.text().contains("swarm_manager_"), healthy.text());
            Lab.await("all is well", () ->
                    cluster.node(2).swarm("status", "--check").status() == 0);

            cluster.node(1).kill();
            Scrape.await(manager, "swarm_manager_quorum 0", "swarm_manager_leader 0",
                    "swarm_node_problems{kind=\"no_leader\"} 1");
            Scrape.await(worker, "swarm_node_problems{kind=\"no_manager\"} 1");
            for (int node : List.of(0, 2)) {
                CommandResult check = cluster.node(node).swarm("status", "--check");
                assertEquals(1, check.status());
                assertTrue(check.out().contains("leader"), check.out() + check.err());
            }
        }
    }
}
