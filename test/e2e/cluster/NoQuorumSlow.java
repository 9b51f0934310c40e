package e2e.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TaskProcess;
import e2e.TestCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Two of three managers are killed. The remaining manager reports that in every command, shows its
/// own copy of the state on request, and changes nothing. The worker's tasks continue. When one
/// manager comes back, everything works again.
class NoQuorumSlow {
    private static final int WORKER = 3;
    private static final String[] SLEEP = {"x", "sleep", "1000001"};

    @Test
    void leaderWithoutQuorumNamesTheMissingManagers() throws IOException {
        try (TestCluster cluster = TestCluster.of(3, 1)) {
            lose(cluster, cluster.leader(0).orElseThrow());
        }
    }

    static void lose(TestCluster cluster, int left) throws IOException {
        List<TaskProcess> tasks = begin(cluster);
        List<Integer> lost = IntStream.range(0, 3).filter(i -> i != left).boxed().toList();
        for (int i : lost) {
            cluster.node(i).killWithTasks();
        }
        Lab.await("the quorum is known to be lost", () ->
                TestCluster.info(cluster.node(left)).str("Error").contains("Missing: "));
        assertEquals("active", TestCluster.info(cluster.node(left)).str("LocalNodeState"));
        assertEquals(3, TestCluster.info(cluster.node(left)).num("Managers"));
        everyCommandNamesThem(cluster, left, lost);
        listsAreShownWhenTheyMayBeOld(cluster, left);
        assertEquals(tasks, TaskProcess.of(cluster.node(WORKER)));

        int back = lost.getFirst();
        cluster.node(back).start("--hostname", "node" + (back + 1));
        cluster.awaitStates(() -> new TreeMap<>(Map.of(lost.getLast(), "down")));
        Lab lab = cluster.node(left);
        lab.swarm(words("service", "create", "--detach", "--name", "next")).ok();
        List<String> services = lab.swarm("service", "ls", "--format", "{{.Name}} {{.Replicas}}")
                .ok().lines().stream().map(line -> line.substring(0, line.indexOf('/'))).toList();
        assertTrue(services.contains("web 2"), services.toString());
        assertEquals(2, services.size(), services.toString());
        assertEquals("", TestCluster.info(lab).str("Error"));
        assertEquals(tasks, TaskProcess.of(cluster.node(WORKER)));
    }

    /// Starts two tasks on the worker and returns their processes.
    private static List<TaskProcess> begin(TestCluster cluster) throws IOException {
        List<String> words = new ArrayList<>(List.of("service", "create", "--detach", "--name",
                "web", "--replicas", "2", "--constraint", "node.role==worker"));
        for (String mark : TaskProcess.marks(cluster.node(WORKER), 1)) {
            words.addAll(List.of("--env", mark));
        }
        cluster.node(0).swarm(words(words.toArray(String[]::new))).ok();
        Lab.await("the tasks run", () -> TaskProcess.of(cluster.node(WORKER)).size() == 2);
        return TaskProcess.of(cluster.node(WORKER));
    }

    private static String[] words(String... words) {
        List<String> all = new ArrayList<>(List.of(words));
        all.addAll(List.of(SLEEP));
        return all.toArray(String[]::new);
    }

    private static void everyCommandNamesThem(TestCluster cluster, int left, List<Integer> lost)
            throws IOException {
        for (String[] command : List.of(new String[] {"node", "ls"},
                new String[] {"service", "ls"}, new String[] {"service", "ps", "web"},
                words("service", "create", "--detach", "--name", "refused"),
                new String[] {"service", "scale", "--detach", "web=5"},
                new String[] {"service", "rm", "web"}, new String[] {"node", "inspect", "self"},
                new String[] {"node", "update", "--availability", "drain", "node4"},
                new String[] {"join-token", "worker"})) {
            CommandResult result = cluster.node(left).swarm(command);
            assertNotEquals(0, result.status());
            assertTrue(result.err().contains("The swarm does not have a leader. "), result.err());
            for (int i : lost) {
                assertTrue(result.err().contains("node" + (i + 1) + " (" + cluster.id(i) + ", "
                        + cluster.address(i) + ") since 2"), result.err());
            }
            assertFalse(result.err().contains(cluster.address(left)), result.err());
            assertTrue(result.err().contains("Restart the daemon on at least 1"), result.err());
        }
    }

    private static void listsAreShownWhenTheyMayBeOld(TestCluster cluster, int left)
            throws IOException {
        Lab lab = cluster.node(left);
        for (String[] command : List.of(new String[] {"service", "ls", "--stale"},
                new String[] {"service", "ps", "--stale", "web"},
                new String[] {"node", "ps", "--stale", "node4"},
                new String[] {"service", "inspect", "--stale", "web"},
                new String[] {"node", "inspect", "--stale", "self"})) {
            CommandResult result = lab.swarm(command).ok();
            assertTrue(result.err().matches("stale: as of 2\\S+Z, no leader\\n"), result.err());
            assertTrue(result.out().contains(command[2].equals("--stale")
                    && command.length == 4 && command[3].equals("self") ? cluster.id(left) : "web"),
                    result.out());
        }
        List<String> rows = lab.swarm("node", "ls", "--stale", "--format",
                "{{.Hostname}} {{.ManagerStatus}}").ok().lines().stream().map(String::strip)
                .sorted().toList();
        assertEquals(IntStream.range(0, 4).mapToObj(i -> "node" + (i + 1) + (i == WORKER ? ""
                : i == left ? " Reachable" : " Unreachable")).toList(), rows);
    }
}
