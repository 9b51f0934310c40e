package e2e.node;

import static e2e.node.LogsSlow.SAY;
import static e2e.node.LogsSlow.copiers;
import static e2e.node.LogsSlow.global;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestCluster;
import e2e.node.LogsSlow.Followed;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// The logs of services on several nodes, with nodes and clients that fail.
class LogsSoak {
    private static final String INCOMPLETE = "error from daemon in stream: Error grabbing logs: "
            + "warning: incomplete log stream. some logs could not be retrieved for the following "
            + "reasons: ";

    @Test
    void everyManagerReturnsTheLogsOfAllNodes() throws IOException {
        try (TestCluster cluster = TestCluster.of(3, 2)) {
            global(cluster, SAY);
            TreeSet<String> out = new TreeSet<>();
            TreeSet<String> err = new TreeSet<>();
            for (int i = 0; i < 5; i++) {
                out.add("out-" + cluster.id(i));
                err.add("err-" + cluster.id(i));
            }
            for (int i = 0; i < 3; i++) {
                int asked = i;
                Lab.await("manager " + i + " has it all", () -> {
                    CommandResult result = cluster.node(asked)
                            .swarm("service", "logs", "--raw", "all").ok();
                    return out.equals(lines(result.out())) && err.equals(lines(result.err()));
                });
            }
            CommandResult worker = cluster.node(4).swarm("service", "logs", "all");
            assertEquals(1, worker.status(), worker.out());
        }
    }

    @Test
    void nodeThatIsDownIsNamedAfterTheOutputOfTheOthers() throws IOException {
        try (TestCluster cluster = TestCluster.of(2, 2)) {
            global(cluster, SAY);
            cluster.node(3).killWithTasks();
            cluster.awaitStates(() -> new TreeMap<>(Map.of(3, "down")));
            for (int i = 0; i < 2; i++) {
                int asked = i;
                Lab.await("the others' output, and then the node", () -> {
                    CommandResult result = cluster.node(asked)
                            .swarm("service", "logs", "--raw", "all");
                    boolean all = List.of(0, 1, 2).stream()
                            .allMatch(node -> result.out().contains("out-" + cluster.id(node)));
                    return all && result.status() == 1 && result.err().endsWith(INCOMPLETE + "node "
                            + cluster.id(3) + " is not available\n");
                });
            }
        }
    }

    @Test
    void clientThatDoesNotReadStopsTheTaskAndNotTheManager() throws IOException {
        try (TestCluster cluster = TestCluster.of(2, 1)) {
            global(cluster, "yes out-$NODE | head -c 300000000; exec sleep 1000002");
            try (Followed still = new Followed(cluster.node(1), "all", false)) {
                for (int i = 0; i < 3; i++) {
                    assertTrue(cluster.node(1).swarm("service", "ls").ok().out().contains("all"));
                }
                assertTrue(still.count("") <= 1);
            }
            Lab.await("nobody copies for a client that has gone",
                    () -> copiers(cluster).isEmpty());
            cluster.awaitStates(TreeMap::new);
        }
    }

    private static TreeSet<String> lines(String text) {
        return new TreeSet<>(text.lines().toList());
    }
}
