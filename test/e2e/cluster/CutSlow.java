package e2e.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import e2e.TestCluster;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Nodes on hosts of their own, whose links are cut silently and restored.
class CutSlow {
    @Test
    void partitionedLeaderIsReplacedAndItsReturnCausesNoElection() throws IOException {
        try (TestCluster cluster = TestCluster.onHosts(3, 1)) {
            cluster.createWeb(0);
            TreeMap<String, String> before = cluster.runningTasks(0);
            int leader = cluster.leader(0).orElseThrow();
            int other = (leader + 1) % 3;
            cluster.net().isolate(leader);
            cluster.awaitOtherLeader(other, leader);
            TreeMap<String, String> moved = cluster.awaitRescheduled(other, leader);
            assertUndisturbed(before, moved, cluster.id(leader));
            cluster.net().heal(leader);
            cluster.awaitStates(TreeMap::new);
            assertEquals(moved, cluster.runningTasks(leader));
            awaitProcesses(cluster);
        }
    }

    @Test
    void partitionedWorkerStopsReplacedTasksWhenItReturns() throws IOException {
        try (TestCluster cluster = TestCluster.onHosts(1, 2)) {
            cluster.createWeb(0);
            TreeMap<String, String> before = cluster.runningTasks(0);
            cluster.net().isolate(2);
            cluster.awaitStates(() -> new TreeMap<>(Map.of(2, "down")));
            TreeMap<String, String> moved = cluster.awaitRescheduled(0, 2);
            assertUndisturbed(before, moved, cluster.id(2));
            assertTrue(cluster.processes() > TestCluster.REPLICAS, "the cut node's tasks run on");
            cluster.net().heal(2);
            cluster.awaitStates(TreeMap::new);
            awaitProcesses(cluster);
            assertEquals(moved, cluster.runningTasks(0));
        }
    }

    private static void assertUndisturbed(TreeMap<String, String> before,
            TreeMap<String, String> after, String lost) {
        before.forEach((task, node) -> assertTrue(node.equals(lost)
                || node.equals(after.get(task)), task + " was disturbed: " + after));
    }

    /// Waits until each slot runs exactly once.
    private static void awaitProcesses(TestCluster cluster) throws IOException {
        Lab.await("each slot runs once", () -> cluster.processes() == TestCluster.REPLICAS);
    }
}
