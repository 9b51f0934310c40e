package e2e.node;

import static e2e.node.LogsSlow.SAY;
import static e2e.node.LogsSlow.containerDirectories;
import static e2e.node.LogsSlow.global;
import static e2e.node.LogsSlow.kill;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TempDirectory;
import e2e.TestCluster;
import e2e.node.LogsSlow.Followed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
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

    @Test
    void followedServiceShowsNewTasksAndLeavesNothingWhenTheClientGoes() throws IOException {
        try (TestCluster cluster = TestCluster.of(2, 1)) {
            global(cluster, SAY);
            for (int asked = 0; asked < 2; asked++) {
                follow(cluster, asked);
            }
        }
    }

    /// Follows a service's output through one manager while a task is replaced repeatedly.
    private static void follow(TestCluster cluster, int asked) throws IOException {
        Lab.await("nobody copies", () -> copiers(cluster).isEmpty());
        for (int round = 0; round < 3; round++) {
            try (Followed followed = new Followed(cluster.node(asked), "all")) {
                Lab.await("output of all nodes", () -> followed.count("out-") >= 3);
                long before = followed.count("out-" + cluster.id(2));
                kill(cluster.node(2));
                Lab.await("output of the new task",
                        () -> followed.count("out-" + cluster.id(2)) > before);
                assertTrue(copiers(cluster).size() >= 3, "" + copiers(cluster));
            }
            Lab.await("nobody copies for a client that has gone",
                    () -> copiers(cluster).isEmpty());
        }
    }

    @Test
    void removedContainerHasNoOutputAndIsNoError() throws IOException {
        try (TestCluster cluster = TestCluster.of(1, 1)) {
            global(cluster, SAY);
            remove(cluster.node(1));
            Lab.await("the other's output", () -> cluster.node(0).swarm("service", "logs", "--raw",
                    "all").ok().out().contains("out-" + cluster.id(0)));
        }
    }

    /// Removes all data that a node's engine keeps of its tasks.
    private static void remove(Lab lab) throws IOException {
        for (Path directory : containerDirectories(lab)) {
            TempDirectory.remove(directory);
        }
    }

    /// The threads of all daemons that copy output.
    private static List<String> copiers(TestCluster cluster) throws IOException {
        List<String> copiers = new ArrayList<>();
        for (Lab lab : cluster.nodes()) {
            if (lab.alive()) {
                lab.threads().filter(line -> line.contains("\"logs-")).forEach(copiers::add);
            }
        }
        return copiers;
    }
}
