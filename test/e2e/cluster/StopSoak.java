package e2e.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.Lab;
import e2e.TestCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// The orderly stop of a leader while clients write.
class StopSoak {
    private static final int STOPS = 3;

    /// A write may be refused if the machine is so busy that there is no leader for seconds, but
    /// not because the manager that it was forwarded to is stopping.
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
