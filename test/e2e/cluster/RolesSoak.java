package e2e.cluster;

import static e2e.cluster.RolesSlow.awaitManagers;
import static e2e.cluster.RolesSlow.awaitWorker;
import static e2e.cluster.RolesSlow.create;
import static e2e.cluster.RolesSlow.managers;
import static e2e.cluster.RolesSlow.pids;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.ApiClient;
import e2e.CommandResult;
import e2e.Lab;
import e2e.TestCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import swarm.core.model.HostPort;
import swarm.runtime.IoAction;

/// Changes of roles that follow each other closely, or overlap with each other or with faults.
class RolesSoak {
    @Test
    void leaderDemotesItselfAndTheOtherManagerLeads() throws IOException {
        try (TestCluster cluster = TestCluster.withDefaults(2, 0)) {
            for (int round = 0; round < 2; round++) {
                int leader = cluster.leader(0).orElseThrow();
                int other = 1 - leader;
                cluster.node(leader).swarm("node", "demote", cluster.id(leader)).ok();
                awaitManagers(cluster, other, other);
                awaitWorker(cluster, leader);
                CommandResult promoted = cluster.node(other)
                        .swarm("node", "promote", cluster.id(leader)).ok();
                assertTrue(promoted.err().contains("Warning: 2 managers tolerate no failure"),
                        promoted.err());
                awaitManagers(cluster, leader, 0, 1);
            }
        }
    }

    @Test
    void rapidRoleChangesDoNotDisturbTasks() throws IOException {
        try (TestCluster cluster = TestCluster.withDefaults(1, 2)) {
            TreeMap<String, Long> before = create(cluster);
            for (int round = 0; round < 5; round++) {
                cluster.node(0).swarm("node", "promote", "node2", "node3").ok();
                cluster.node(0).swarm("node", "demote", "node2", "node3").ok();
            }
            awaitManagers(cluster, 0, 0);
            awaitWorker(cluster, 1);
            awaitWorker(cluster, 2);
            cluster.node(0).swarm("node", "promote", "node2", "node3").ok();
            awaitManagers(cluster, 0, 0, 1, 2);
            assertEquals(before, pids(cluster, 0), cluster.logs());
        }
    }

    @Test
    void roleSetWhileANodeWasOfflineAppliesWhenItReturns() throws IOException {
        try (TestCluster cluster = TestCluster.withDefaults(3, 1)) {
            cluster.node(2).kill();
            cluster.node(3).kill();
            cluster.awaitStates(() -> new TreeMap<>(Map.of(2, "down", 3, "down")));
            CommandResult refused = cluster.node(0).swarm("node", "demote", "node2");
            assertTrue(refused.err().contains("this would result in a loss of quorum"),
                    refused.err());
            cluster.node(0).swarm("node", "demote", "node3").ok();
            cluster.node(0).swarm("node", "update", "--role", "manager", "node4").ok();
            cluster.node(2).start("--hostname", "node3");
            cluster.node(3).start("--hostname", "node4");
            awaitManagers(cluster, 0, 0, 1, 3);
            awaitWorker(cluster, 2);
        }
    }

    @Test
    void roleChangeContinuesAfterAKill() throws Exception {
        try (TestCluster cluster = TestCluster.withDefaults(1, 1)) {
            cluster.unhurried();
            TreeMap<String, Long> before = create(cluster);
            for (int round = 0; round < 3; round++) {
                duringRoleChange(cluster, "manager", () -> again(cluster, 1));
                awaitManagers(cluster, 0, 0, 1);
                duringRoleChange(cluster, "worker", () -> again(cluster, 1));
                awaitWorker(cluster, 1);
                awaitManagers(cluster, 0, 0);
            }
            Lab.await("its tasks are known", () -> pids(cluster, 0).size() == before.size());
            assertEquals(before, pids(cluster, 0), cluster.logs());
        }
    }

    private static void again(TestCluster cluster, int node) throws IOException {
        cluster.node(node).kill();
        cluster.node(node).start("--hostname", "node" + (node + 1));
    }

    @Test
    void interruptedManagerJoinCanBeRepeated() throws Exception {
        try (TestCluster cluster = TestCluster.withDefaults(1, 1)) {
            cluster.node(1).swarm("leave").ok();
            String token = cluster.token("manager");
            for (Lab.Condition killed : List.<Lab.Condition>of(
                    () -> true, () -> managers(cluster, 0, "").size() == 2,
                    () -> Files.exists(cluster.node(1).state().resolve("node.json")))) {
                Thread join = Thread.ofVirtual().start(() -> join(cluster, token));
                Lab.await("the join is as far as wanted", killed);
                again(cluster, 1);
                join.join();
                if (TestCluster.info(cluster.node(1)).str("LocalNodeState").equals("inactive")) {
                    cluster.join(1, token).ok();
                }
                awaitManagers(cluster, 0, 0, 1);
                assertEquals(2, cluster.list(0, "/nodes").size());
                cluster.node(1).swarm("leave", "--force").ok();
                awaitManagers(cluster, 0, 0);
            }
        }
    }

    /// Joins as a manager. Ignores errors, because the daemon may be killed meanwhile.
    private static void join(TestCluster cluster, String token) {
        try (ApiClient api = new ApiClient(cluster.node(1))) {
            api.ask("POST", "/swarm/join", "{\"JoinToken\":\"" + token
                    + "\",\"AdvertiseAddr\":\"" + cluster.address(1) + "\",\"ListenAddr\":\""
                    + cluster.address(1) + "\",\"RemoteAddrs\":[\"" + cluster.address(0) + "\"]}");
        } catch (IOException killed) {
            // The test checks the state of the node, not the result of the command.
            return;
        }
    }

    @Test
    void failedPromotionIsReportedWithItsReason() throws IOException {
        try (TestCluster cluster = TestCluster.withDefaults(1, 1)) {
            HostPort port = HostPort.of(cluster.address(1), 0).orElseThrow();
            try (ServerSocket _ = new ServerSocket(port.port(), 1,
                    InetAddress.ofLiteral(port.host()))) {
                CommandResult promoted = cluster.node(0).swarm("node", "promote", "node2");
                assertEquals(1, promoted.status());
                assertTrue(promoted.err().contains("this node cannot become a manager: "),
                        promoted.err());
            }
            awaitManagers(cluster, 0, 0, 1);
            Lab.await("nothing is wrong any more", () -> cluster.node(0).swarm("node", "inspect",
                    "--format", "{{.Status.Message}}", "node2").ok().text().isEmpty());
        }
    }

    @Test
    void newManagerCanLeave() throws Exception {
        try (TestCluster cluster = TestCluster.withDefaults(1, 2)) {
            duringRoleChange(cluster, "manager",
                    () -> cluster.node(1).swarm("leave", "--force").ok());
            cluster.awaitStates(() -> new TreeMap<>(Map.of(1, "down")));
            awaitManagers(cluster, 0, 0);
            cluster.node(0).swarm("node", "promote", "node3").ok();
            cluster.node(2).swarm("leave", "--force").ok();
            awaitManagers(cluster, 0, 0);
            cluster.join(1, cluster.token("manager")).ok();
            awaitManagers(cluster, 0, 0, 1);
        }
    }

    /// Simulates a power failure after the managers removed the node and
    /// before it deleted its state.
    @Test
    void interruptedLeaveIsFinishedAtTheNextStart() throws IOException {
        try (TestCluster cluster = TestCluster.withDefaults(1, 1)) {
            Lab left = cluster.node(1);
            Path before = left.state().resolveSibling("before");
            CommandResult.run("cp", "-a", left.state().toString(), before.toString()).ok();
            left.swarm("leave").ok();
            left.kill();
            CommandResult.run("rm", "-r", left.state().toString()).ok();
            CommandResult.run("mv", before.toString(), left.state().toString()).ok();
            cluster.start(1);
            Lab.await("it is in no swarm", () ->
                    TestCluster.info(left).str("LocalNodeState").equals("inactive"));
            cluster.join(1, cluster.token("worker")).ok();
            cluster.awaitStates(TreeMap::new);
        }
    }

    /// Gives node2 a role, and acts as soon as that is stored.
    private static void duringRoleChange(TestCluster cluster, String role, IoAction action)
            throws Exception {
        Lab manager = cluster.node(0);
        FutureTask<CommandResult> update =
                new FutureTask<>(() -> manager.swarm("node", "update", "--role", role, "node2"));
        Thread.ofVirtual().start(update);
        Lab.await("the role is stored", () -> manager.swarm("node", "inspect", "--format",
                "{{.Spec.Role}}", "node2").text().equals(role));
        action.run();
        update.get().ok();
    }
}
