package e2e.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import e2e.TestCluster;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What a worker and its managers say while they do not reach each other.
class MissingNodeSlow {
    /// In the seconds until it counts as cut off, the worker dials each manager several times.
    @Test
    void workerNamesEachMissingManagerOnceInItsLogAndInItsStatus() throws IOException {
        try (TestCluster cluster = TestCluster.of(2, 1)) {
            Lab worker = cluster.node(2);
            for (Lab node : cluster.nodes()) {
                node.kill();
            }
            int before = worker.logText().length();
            cluster.start(2);
            Lab.await("it is cut off", () -> worker.logText().indexOf("ManagersLost", before) > 0);
            assertEquals(2, worker.logText().substring(before).lines()
                    .filter(line -> line.contains("no link to a manager")).count(),
                    worker.logTail());
            String said = worker.swarm("status").err();
            for (String words : List.of("no leader answers this node; ",
                    "nothing listens at " + cluster.address(0),
                    "nothing listens at " + cluster.address(1))) {
                assertTrue(said.contains(words), said);
            }
        }
    }

    @Tag("soak")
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
                        cluster.node(1).swarm("status").err().contains("clock"));
            }
        }
    }
}
