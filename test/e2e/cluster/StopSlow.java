package e2e.cluster;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import e2e.TestCluster;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// A leader that is stopped while clients write through the other managers.
class StopSlow {
    /// After this time the leader treats a silent manager as unreachable, but still leads.
    private static final Duration UNHEARD = Duration.ofMillis(700);

    /// One of three managers does not respond when the leader is asked to stop. The leader waits
    /// for it, because without it the swarm would have no leader.
    @Test
    void leaderThatStopsWaitsForAManagerThatIsMissing() throws IOException {
        try (TestCluster cluster = TestCluster.of(3, 0)) {
            int leader = cluster.leader(0).orElseThrow();
            long missing = cluster.node((leader + 1) % 3).pid();
            Lab.signal("STOP", missing);
            Lab.pause(UNHEARD);
            Lab.signal("TERM", cluster.node(leader).pid());
            Lab.pause(UNHEARD);
            assertFalse(cluster.node(leader).logText().contains("handed over"));
            Lab.signal("CONT", missing);
            cluster.node(leader).stop();
            assertTrue(cluster.node(leader).logText().contains("handed over to node"));
        }
    }
}
