package e2e.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestCluster;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/// A swarm of several nodes: they join by token, any manager answers, and the tasks of a lost node
/// are moved to other nodes.
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ManySlow {
    /// The swarm of the ordered tests. Each of them also passes on a new one.
    private static TestCluster shared;

    @BeforeAll static void formSwarm() throws IOException {
        shared = TestCluster.of(3, 2);
    }

    @AfterAll static void close() throws IOException {
        if (shared != null) {
            shared.close();
        }
    }

    @Order(1)
    @Test
    void nodesJoinByTokenAndEveryManagerListsThem() throws IOException {
        for (int i = 0; i < 3; i++) {
            List<String> rows = shared.node(i).swarm("node", "ls", "--format",
                    "{{.Hostname}} {{.Status}} {{.Availability}} {{.ManagerStatus}}")
                    .ok().lines().stream().sorted().toList();
            assertEquals(List.of("node1 Ready Active Leader",
                    "node2 Ready Active Reachable", "node3 Ready Active Reachable",
                    "node4 Ready Active", "node5 Ready Active"),
                    rows.stream().map(String::strip).toList(), shared.logs());
        }
        for (int i = 3; i < 5; i++) {
            CommandResult worker = shared.node(i).swarm("node", "ls");
            assertEquals(1, worker.status());
            assertTrue(worker.err().contains("Worker nodes can't be used to view or modify "
                    + "cluster state"), worker.err());
            assertTrue(!TestCluster.info(shared.node(i)).bool("ControlAvailable"));
        }
    }

    @Order(2)
    @Test
    void writesThroughAFollowerAreSeenThroughEveryManager() throws IOException {
        shared.node(1).swarm("service", "create", "--detach", "--name", "one", "x", "sleep",
                "1000001").ok();
        for (int i = 0; i < 3; i++) {
            assertTrue(shared.node(i).swarm("service", "ls").ok().out().contains("one"));
        }
        shared.node(2).swarm("service", "rm", "one").ok();
        for (int i = 0; i < 3; i++) {
            assertEquals(List.of(), shared.list(i, "/services"));
        }
    }

    @Order(3)
    @Test
    void tasksOfALostWorkerAreRescheduled() throws IOException {
        int worker = 4;
        shared.createWeb(0);
        assertTrue(shared.runningTasks(0).containsValue(shared.id(worker)));
        shared.node(worker).killWithTasks();
        shared.awaitStates(() -> new TreeMap<>(Map.of(worker, "down")));
        TreeMap<String, String> moved = shared.awaitRescheduled(0, worker);
        shared.start(worker);
        shared.awaitStates(TreeMap::new);
        assertEquals(moved, shared.runningTasks(0), "no task moves back");
        shared.node(0).swarm("service", "rm", "web").ok();
        Lab.await("the tasks end", () -> shared.runningTasks(0).isEmpty());
    }

    @Order(4)
    @Test
    void killedLeaderIsReplacedAndOnlyItsTasksAreRescheduled() throws Exception {
        shared.createWeb(1);
        TreeMap<String, String> before = shared.runningTasks(1);
        int leader = shared.leader(1).orElseThrow();
        int other = (leader + 1) % 3;
        FutureTask<CommandResult> waiting =
                new FutureTask<>(() -> shared.node(other).swarm("service",
                        "update", "--label-add", "a=b", "web"));
        Thread.ofVirtual().start(waiting);
        Lab.await("the update is done, and its client waits for the tasks", () ->
                shared.list(other, "/services").getFirst().asObj().obj("Spec").obj("Labels")
                .str("a").equals("b"));
        shared.node(leader).killWithTasks();
        shared.awaitOtherLeader(other, leader);
        TreeMap<String, String> after = shared.awaitRescheduled(other, leader);
        assertTrue(waiting.get().ok().out().contains("Service web converged"));
        before.forEach((task, node) -> assertTrue(node.equals(shared.id(leader))
                || node.equals(after.get(task)), task + " was disturbed: " + after));
        shared.start(leader);
        shared.awaitStates(TreeMap::new);
    }
}
