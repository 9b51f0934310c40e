package e2e.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.ApiClient;
import e2e.Lab;
import e2e.TestCluster;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import swarm.core.model.ClusterSpec;

/// Nodes that are lost, and return to their swarm.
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

    /// The leader's log then begins after the manager's last entry, so only a snapshot
    /// can bring it up to date.
    @Test
    void managerThatMissedCompactedEntriesGetsASnapshot() throws IOException {
        try (TestCluster cluster = TestCluster.of(3, 0); ApiClient api =
                new ApiClient(cluster.node(0))) {
            cluster.node(0).swarm("update", "--snapshot-interval", "50").ok();
            int away = 1;
            cluster.node(away).kill();
            long writes = ClusterSpec.initial().raft().logEntriesForSlowFollowers() + 100;
            for (long i = 0; i < writes; i++) {
                api.ask("POST", "/services/create", "{\"Name\":\"s" + i + "\",\"TaskTemplate\":{"
                        + "\"ContainerSpec\":{\"Image\":\"x\"}},\"Mode\":{\"Replicated\":"
                        + "{\"Replicas\":0}}}").ok();
            }
            cluster.start(away);
            cluster.awaitStates(TreeMap::new);
            cluster.node(2).kill();
            Lab.await("the two that are left hold everything",
                    () -> cluster.list(away, "/services").size() == writes);
        }
    }
}
