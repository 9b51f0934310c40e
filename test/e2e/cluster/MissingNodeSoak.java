package e2e.cluster;

import static org.junit.jupiter.api.Assertions.assertFalse;

import e2e.Lab;
import e2e.TestCluster;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// A node that is missing because its clock is wrong.
class MissingNodeSoak {
    @Test
    void wrongClockIsNamedAtBothEnds() throws IOException {
        for (int wrong : List.of(1, 0)) {
            try (TestCluster cluster = TestCluster.of(1, 1)) {
                cluster.node(1).kill();
                cluster.node(wrong).kill();
                cluster.start(wrong, ClockSoak.withClock("FAKETIME=-2d"));
                if (wrong == 0) {
                    cluster.start(1);
                }
                cluster.awaitStates(() -> new TreeMap<>(Map.of(1, "down")));
                Lab.await("the manager names the clock", () ->
                        cluster.node(0).swarm("status").out().contains("! node2 is missing: "));
                String shown = cluster.node(0).swarm("status").out();
                assertFalse(shown.contains("Start the daemon"), shown);
                Lab.await("the worker names the clock", () ->
                        cluster.node(1).swarm("status").out().contains("clock"));
            }
        }
    }
}
