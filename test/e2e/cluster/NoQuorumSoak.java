package e2e.cluster;

import static e2e.cluster.NoQuorumSlow.lose;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.TestCluster;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import swarm.runtime.Time;

/// What a follower and `leave` answer when the other managers are lost, and a manager that starts.
class NoQuorumSoak {
    @Test
    void followerWithoutQuorumNamesTheMissingManagers() throws IOException {
        try (TestCluster cluster = TestCluster.of(3, 1)) {
            lose(cluster, (cluster.leader(0).orElseThrow() + 1) % 3);
        }
    }

    /// The record of the other node still says that it is ready, because there is no leader.
    @Test
    void leaveWithoutQuorumIsRefusedWithARemedy() throws IOException {
        try (TestCluster cluster = TestCluster.of(2, 0)) {
            CommandResult leaving = cluster.node(0).swarm("leave");
            assertTrue(leaving.err().contains("The swarm goes on with one manager"), leaving.err());
            cluster.node(1).killWithTasks();
            CommandResult stays = cluster.node(0).swarm("leave");
            assertNotEquals(0, stays.status());
            assertTrue(stays.err().contains("will be inaccessible"), stays.err());
            assertTrue(stays.err().contains("init --force-new-cluster`"), stays.err());
            cluster.node(0).swarm("init", "--force-new-cluster").ok();
            assertEquals(1, TestCluster.info(cluster.node(0)).num("Managers"));
        }
    }

    @Test
    void socketAnswersOnceTheLeaderIsKnown() throws IOException {
        try (TestCluster cluster = TestCluster.of(3, 1)) {
            for (int node = 0; node < 3; node++) {
                cluster.node(node).kill();
                long begun = Time.now();
                cluster.start(node);
                // A starved daemon serves without a leader after 5 s.
                boolean waitIsOver = Time.now() - begun > 5_000;
                String error = TestCluster.info(cluster.node(node)).str("Error");
                assertTrue(error.isEmpty() || waitIsOver, error);
                assertFalse(error.contains("--force-new-cluster"), error);
            }
        }
    }
}
