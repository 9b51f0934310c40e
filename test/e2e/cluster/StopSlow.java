package e2e.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import e2e.TestCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A leader that is stopped while clients write through the other managers.
class StopSlow {
    private static final int STOPS = 3;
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
            assertTrue(cluster.node(leader).logText().contains("handed over"));
        }
    }

    /// A write may be refused if the machine is so busy that there is no leader for seconds, but
    /// not because the manager that it was forwarded to is stopping.
    @Tag("soak")
    @Test
    void forwardedWriteSurvivesTheStopOfTheLeader() throws IOException {
        try (TestCluster cluster = TestCluster.of(3, 0)) {
            for (int i = 0; i < STOPS; i++) {
                int leader = cluster.leader(0).orElseThrow();
                try (BackgroundWriters writers = new BackgroundWriters(List.of(
                        cluster.node((leader + 1) % 3), cluster.node((leader + 2) % 3)),
                        Duration.ZERO)) {
                    writers.awaitMore();
                    Lab.signal("TERM", cluster.node(leader).pid());
                    cluster.node(leader).stop();
                    writers.awaitMore();
                    assertEquals(List.of(), writers.failures().stream()
                            .filter(said -> said.contains("is stopping")).toList());
                }
                cluster.start(leader);
                cluster.awaitStates(TreeMap::new);
            }
        }
    }
}
