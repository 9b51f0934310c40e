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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import run.TestPaths;

/// A swarm of an earlier release becomes one of this version node by node, while clients write and
/// tasks run as processes. `RollingUpgradeSlow` does the same with containers.
class UpgradeSoak {
    private static final String THIS = TestPaths.jar();
    private static final int MANAGERS = 3;
    private static final String WAY_OUT = "upgrade the swarm to 0.15.0 first";

    /// The upgraded manager has no leader until the others follow it.
    @ParameterizedTest
    @ValueSource(strings = {"eb74e20", "028acf2e"})
    void olderDaemonIsRefusedWithTheWayOut(String commit) throws IOException {
        try (TestCluster cluster = TestCluster.of(MANAGERS, ReleasedJar.of(commit))) {
            cluster.heartbeat("60s");
            cluster.createWeb(0);
            TreeMap<String, String> tasks = cluster.runningTasks(0);
            for (int node = 0; node < MANAGERS; node++) {
                cluster.node(node).stop();
                cluster.node(node).install(THIS);
                cluster.start(node);
                if (node == MANAGERS - 2) {
                    Lab.await("the last old daemon has the reason",
                            () -> cluster.node(MANAGERS - 1).logText().contains(WAY_OUT));
                }
            }
            cluster.awaitStates(TreeMap::new);
            assertEquals(tasks, cluster.runningTasks(0));
        }
    }

    /// The one before the last goes back to the released version once, and forth again.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void swarmIsUpgradedWithoutLoss(boolean leaderFirst) throws IOException {
        String released = ReleasedJar.of(ReleasedJar.LAST);
        try (TestCluster cluster = TestCluster.of(MANAGERS, released)) {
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
