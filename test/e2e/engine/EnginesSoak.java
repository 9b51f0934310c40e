package e2e.engine;

import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import e2e.TestCluster;
import java.io.IOException;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Nodes on hosts of their own, with container engines of their own.
class EnginesSoak {
    @Test
    void containersAreAsDesiredAfterAPartitionAndALeaderCrash() throws IOException {
        try (TestCluster cluster = TestCluster.onEngines(3, 2)) {
            cluster.createWeb(0);
            cluster.net().isolate(4);
            TreeMap<String, String> moved = cluster.awaitRescheduled(0, 4);
            int leader = cluster.leader(0).orElseThrow();
            int other = (leader + 1) % 3;
            cluster.node(leader).kill();
            cluster.awaitOtherLeader(other, leader);
            TreeMap<String, String> last = cluster.awaitRescheduled(other, leader);
            moved.forEach((task, node) -> assertTrue(node.equals(cluster.id(leader))
                    || node.equals(last.get(task)), task + " was disturbed: " + last));
            assertTrue(cluster.processes() > TestCluster.REPLICAS,
                    "the lost nodes' containers run on");
            cluster.net().heal(4);
            cluster.start(leader);
            cluster.awaitStates(TreeMap::new);
            Lab.await("each slot runs once", () -> cluster.processes() == TestCluster.REPLICAS);
            assertTrue(cluster.runningTasks(0).equals(last), last + " became "
                    + cluster.runningTasks(0));
        }
    }
}
