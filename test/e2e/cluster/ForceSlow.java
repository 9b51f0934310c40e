package e2e.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TaskProcess;
import e2e.TestCluster;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// A manager that has lost its quorum for good starts a new cluster alone, with all data. Nodes of
/// the old cluster that come back get an error, and none of their data is mixed in.
class ForceSlow {
    static final int WORKER = 3;

    /// The forced manager's clock is 40 s behind: by that clock the others still had a leader.
    @Test
    void forcedManagerContinuesAloneAndTheOthersRejoinIt() throws IOException {
        try (TestCluster cluster = TestCluster.of(3, 1)) {
            cluster.createWeb(0);
            List<TaskProcess> tasks = TaskProcess.of(cluster.node(WORKER));
            String tokens = cluster.token("worker") + cluster.token("manager");
            String root = cluster.node(0).swarm("ca").ok().text();
            String service = cluster.list(0, "/services").getFirst().asObj().str("ID");
            cluster.node(1).killWithTasks();
            cluster.node(2).killWithTasks();
            cluster.node(0).kill();
            cluster.start(0, ClockSoak.withClock("FAKETIME=-40"));
            force(cluster, 0);
            cluster.node(0).shell("printf word | swarm secret create key -").ok();
            cluster.node(0).kill();
            cluster.start(0);
            cluster.awaitStates(() -> new TreeMap<>(Map.of(1, "down", 2, "down")));
            assertEquals(List.of("node1 Leader", "node2", "node3", "node4"), managers(cluster));
            assertEquals(tokens, cluster.token("worker") + cluster.token("manager"));
            assertEquals(root, cluster.node(0).swarm("ca").ok().text());
            assertEquals(service, cluster.list(0, "/services").getFirst().asObj().str("ID"));
            Lab.await("all replicas run on who is there", () ->
                    cluster.runningTasks(0).size() == TestCluster.REPLICAS);
            assertTrue(TaskProcess.of(cluster.node(WORKER)).containsAll(tasks), cluster.logs());

            cluster.start(1);
            cluster.start(2);
            awaitOver(cluster, 1);
            awaitOver(cluster, 2);
            cluster.node(0).swarm("secret", "inspect", "key").ok();
            cluster.awaitStates(TreeMap::new);
            cluster.node(1).kill();
            cluster.start(1);
            awaitOver(cluster, 1);
            assertEquals(1, cluster.node(1).swarm("leave").status());
            cluster.unhurried();
            cluster.node(1).swarm("leave", "--force").ok();
            cluster.join(1, cluster.token("manager")).ok();
            cluster.node(0).swarm("node", "promote", "node3").ok();
            cluster.awaitStates(TreeMap::new);
            assertEquals(List.of("node1 Leader", "node2 Reachable", "node3 Reachable", "node4"),
                    managers(cluster));
            cluster.node(2).swarm("service", "rm", "web").ok();
        }
    }

    @Test
    void dockerInitForcesANewCluster() throws IOException {
        try (Lab lab = Lab.ofProcesses().start()) {
            String address = "127.0.0.1:" + Lab.freePort();
            String[] command = {"swarm", "init", "--force-new-cluster", "--advertise-addr",
                    address, "--listen-addr", address};
            String id = first(lab.docker(command));
            assertEquals(id, first(lab.docker(command)));
            assertEquals(id, first(lab.docker("swarm", "init", "--force-new-cluster")));
            String moved = "127.0.0.9:" + Lab.freePort();
            String message = lab.docker("swarm", "init", "--force-new-cluster", "--autolock",
                    "--task-history-limit", "2", "--advertise-addr", moved).ok().text();
            assertTrue(message.contains(moved) && message.contains("SWMKEY-1-"), message);
            assertEquals("2", lab.docker("info", "--format",
                    "{{.Swarm.Cluster.Spec.Orchestration.TaskHistoryRetentionLimit}}").ok().text());
            lab.docker("node", "ls").ok();
        }
    }

    private static String first(CommandResult result) {
        return result.ok().lines().getFirst();
    }

    static void force(TestCluster cluster, int node) throws IOException {
        CommandResult result = cluster.node(node).swarm("init", "--force-new-cluster");
        assertEquals(0, result.status(), () -> result.err() + logs(cluster));
        assertTrue(result.out()
                .contains("current node (" + cluster.id(node) + ") is now a manager"),
                result.out());
    }

    private static String logs(TestCluster cluster) {
        try {
            return cluster.logs();
        } catch (IOException e) {
            return e.toString();
        }
    }

    /// Waits until a node reports that the epoch of its own log is over.
    private static void awaitOver(TestCluster cluster, int node) throws IOException {
        try {
            Lab.await("node" + (node + 1) + " knows", () -> TestCluster.info(cluster.node(node))
                    .str("Error").contains("of this swarm is over: node "));
        } catch (AssertionError late) {
            throw new AssertionError(late.getMessage() + cluster.logs(), late);
        }
        CommandResult result = cluster.node(node).swarm("node", "ls");
        assertEquals(1, result.status());
        assertTrue(result.err().contains("leave --force"), result.err());
        for (String words : List.of("leave", "node promote node4")) {
            String output = cluster.node(node).swarm(words.split(" ")).err();
            assertTrue(output.contains("of this swarm is over: node "), output);
        }
    }

    private static List<String> managers(TestCluster cluster) throws IOException {
        return cluster.node(0).swarm("node", "ls", "--format", "{{.Hostname}} {{.ManagerStatus}}")
                .ok().lines().stream().map(String::strip).sorted().toList();
    }
}
