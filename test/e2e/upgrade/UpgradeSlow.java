package e2e.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.ApiClient;
import e2e.Lab;
import e2e.TestCluster;
import e2e.cluster.BackgroundWriters;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A swarm of an earlier release becomes one of this version node by node, while clients write and
/// tasks run as processes. `StackUpgradeSlow` does the same with containers.
class UpgradeSlow {
    /// The first release with several nodes.
    private static final String FIRST = "eb74e20";
    private static final String THIS = System.getProperty("swarm.jar");
    private static final int MANAGERS = 3;

    @Test
    void swarmIsUpgradedFromItsLeaderOnWithoutLoss() throws IOException {
        upgrade(ReleasedJar.LAST, true);
    }

    @Tag("soak")
    @Test
    void firstReleaseIsUpgradedFromItsLeaderOnWithoutLoss() throws IOException {
        upgrade(FIRST, true);
    }

    @Tag("soak")
    @Test
    void firstReleaseIsUpgradedUpToItsLeaderWithoutLoss() throws IOException {
        upgrade(FIRST, false);
    }

    /// The one before the last goes back to the released version once, and forth again.
    private static void upgrade(String commit, boolean leaderFirst) throws IOException {
        String released = ReleasedJar.of(commit);
        try (TestCluster cluster = TestCluster.of(MANAGERS, released)) {
            cluster.unhurried();
            cluster.createWeb(0);
            TreeMap<String, String> tasks = cluster.runningTasks(0);
            int leader = cluster.leader(0).orElseThrow();
            List<Integer> order = new ArrayList<>();
            for (int i = 1; i < MANAGERS; i++) {
                order.add((leader + i) % MANAGERS);
            }
            order.add(leaderFirst ? 0 : order.size(), leader);
            for (int node : order.subList(0, MANAGERS - 1)) {
                install(cluster, node, THIS);
            }
            install(cluster, order.get(MANAGERS - 2), released);
            install(cluster, order.get(MANAGERS - 2), THIS);
            install(cluster, order.getLast(), THIS);
            assertEquals(tasks, cluster.runningTasks(0), "the same tasks run where they ran");
            assertEquals(TestCluster.REPLICAS, cluster.processes());
        }
    }

    /// Ends a node's daemon and starts one of another version, while clients of two other nodes
    /// write.
    private static void install(TestCluster cluster, int node, String version) throws IOException {
        Lab lab = cluster.node(node);
        BackgroundWriters writers = new BackgroundWriters(List.of(
                cluster.node((node + 1) % MANAGERS), cluster.node((node + 2) % MANAGERS)));
        try (writers) {
            writers.awaitMore();
            lab.stop();
            writers.awaitMore();
            lab.install(version);
            cluster.start(node);
            cluster.awaitStates(TreeMap::new);
            writers.awaitMore();
        }
        assertEquals(List.of(), writers.failures(), cluster.logs());
        try (ApiClient api = new ApiClient(lab)) {
            ApiClient.Response services = api.read("/services");
            assertEquals(200, services.status(), cluster.logs());
            assertEquals(1, services.json().asArr().size(), "what was removed is gone");
        }
    }
}
