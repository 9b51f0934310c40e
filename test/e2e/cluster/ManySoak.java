package e2e.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.Lab;
import e2e.TestCluster;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Nodes that return to their swarm.
class ManySoak {
    @Test
    void rejoinedNodeKeepsItsRecord() throws IOException {
        try (TestCluster cluster = TestCluster.of(3, 1)) {
            for (int round = 0; round < 3; round++) {
                cluster.node(3).swarm("leave").ok();
                cluster.node(2).swarm("leave", "--force").ok();
                cluster.awaitStates(() -> new TreeMap<>(Map.of(2, "down", 3, "down")));
                for (int i = 2; i < 4; i++) {
                    assertEquals("down node left the swarm", cluster.node(0)
                            .swarm("node", "inspect",
                            "--format", "{{.Status.State}} {{.Status.Message}}", cluster.id(i))
                            .ok().text());
                }
                cluster.join(3, cluster.token("worker")).ok();
                cluster.join(2, cluster.token("manager")).ok();
                cluster.awaitStates(TreeMap::new);
                assertEquals(4, cluster.list(0, "/nodes").size(), cluster.logs());
            }
        }
    }

    @Test
    void managersFindEachOtherAfterAFullStop() throws IOException {
        try (TestCluster cluster = TestCluster.of(3, 1)) {
            cluster.unhurried();
            cluster.createWeb(0);
            TreeMap<String, String> before = cluster.runningTasks(0);
            for (Lab lab : cluster.nodes()) {
                lab.kill();
            }
            for (int i = 0; i < 4; i++) {
                cluster.start(i);
            }
            cluster.awaitStates(TreeMap::new);
            assertEquals(before, cluster.runningTasks(1), cluster.logs());
        }
    }
}
