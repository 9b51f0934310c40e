package e2e.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import e2e.TestCluster;
import java.io.IOException;
import java.util.List;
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
            String said = worker.swarm("status").out().replaceAll("\\s+", " ");
            for (String words : List.of("no leader answers this node; ",
                    "nothing listens at " + cluster.address(0),
                    "nothing listens at " + cluster.address(1))) {
                assertTrue(said.contains(words), said);
            }
        }
    }
}
