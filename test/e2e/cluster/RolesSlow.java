package e2e.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import swarm.ca.Certificate;
import swarm.ca.NodeSubject;
import swarm.ca.Tls;
import swarm.core.roles.SavedEpoch;
import swarm.io.wire.Dialer;
import swarm.io.wire.EpochTracker;
import swarm.io.wire.HandshakeConfig;
import swarm.io.wire.Protocol;
import swarm.json.Json;
import swarm.json.RecordCodec;

/// Changes of roles while the daemons run: workers become managers and managers become workers,
/// while their containers keep running. Nodes that are removed notice it.
class RolesSlow {
    private static final int REPLICAS = 6;
    private static final long DIAL_MS = 60_000;

    @Test
    void workerBecomesAManagerAndAWorkerAgainWhileItsTasksRun() throws IOException {
        try (TestCluster cluster = TestCluster.withDefaults(1, 2)) {
            TreeMap<String, Long> before = create(cluster);
            CommandResult promote = cluster.node(0).swarm("node", "promote", "node2", "node3");
            // On a busy machine the command's ten seconds may end first.
            if (promote.err().contains("It keeps trying")) {
                awaitManagers(cluster, 0, 0, 1, 2);
            } else {
                promote.ok();
            }
            for (int i = 0; i < 3; i++) {
                assertEquals(3, managers(cluster, i).size(), cluster.logs());
            }
            assertEquals(NodeSubject.Role.MANAGER, certified(cluster, 1));
            cluster.node(1).swarm("node", "demote", "node1").ok();
            awaitManagers(cluster, 1, 1, 2);
            cluster.node(2).swarm("node", "demote", "node2").ok();
            awaitManagers(cluster, 2, 2);
            awaitWorker(cluster, 0);
            awaitWorker(cluster, 1);
            Lab.await("its certificate follows",
                    () -> certified(cluster, 1) == NodeSubject.Role.WORKER);
            assertEquals(before, pids(cluster, 2), cluster.logs());
        }
    }

    @Test
    void removedNodeStopsItsTasksAndForgetsTheSwarm() throws Exception {
        try (TestCluster cluster = TestCluster.withDefaults(1, 2)) {
            create(cluster);
            List<Long> there = pids(cluster, 0).entrySet().stream()
                    .filter(each -> each.getKey().startsWith(cluster.id(1)))
                    .map(Map.Entry::getValue).toList();
            refused(cluster, "is not down and can't be removed", "rm", "node2");
            refused(cluster, "must be demoted to worker before removal", "rm", "-f", "node1");
            refused(cluster, "must be demoted to worker before removal", "rm", "node1");
            refused(cluster, "attempting to demote the last manager of the swarm", "demote",
                    "node1");
            Dialer dialer = dialer(cluster.node(1));
            dialer.dial(cluster.address(0), Protocol.AGENT, DIAL_MS).close();
            cluster.node(0).swarm("node", "rm", "--force", "node2").ok();
            Lab.await("it is in no swarm", () -> TestCluster.info(cluster.node(1))
                    .str("LocalNodeState").equals("inactive"));
            Lab.await("its tasks are gone", () -> there.stream().noneMatch(pid ->
                    ProcessHandle.of(pid).filter(ProcessHandle::isAlive).isPresent()));
            assertTrue(assertThrows(IOException.class, () -> dialer.dial(cluster.address(0),
                    Protocol.AGENT, DIAL_MS)).getMessage().contains("is not part of the swarm"));
            cluster.node(2).kill();
            cluster.node(0).swarm("node", "rm", "--force", "node3").ok();
            cluster.node(2).start("--hostname", "node3");
            Lab.await("who was off learns it too", () -> TestCluster.info(cluster.node(2))
                    .str("LocalNodeState").equals("inactive"));
            cluster.join(1, cluster.token("worker")).ok();
            cluster.join(2, cluster.token("manager")).ok();
            cluster.awaitStates(TreeMap::new);
        }
    }

    /// Returns a dialer with the node's current certificate and epoch.
    private static Dialer dialer(Lab lab) throws Exception {
        Certificate root = Certificate.listFromPem(Files.readString(
                lab.state().resolve("root.crt"))).getFirst();
        Tls tls = Tls.of(IdentitySlow.identity(lab), root, InstantSource.system(),
                new SecureRandom());
        SavedEpoch epoch = RecordCodec.fromBytes(SavedEpoch.class,
                Files.readAllBytes(lab.state().resolve("epoch.json")));
        return new Dialer(new HandshakeConfig(() -> tls, new EpochTracker(epoch, _ -> { })));
    }

    static void refused(TestCluster cluster, String why, String... args)
            throws IOException {
        List<String> command = new ArrayList<>(List.of("node"));
        command.addAll(List.of(args));
        CommandResult result = cluster.node(0).swarm(command.toArray(String[]::new));
        assertEquals(1, result.status());
        assertTrue(result.err().contains(why), result.err());
    }

    /// Creates a service on all nodes, and returns its tasks' processes.
    static TreeMap<String, Long> create(TestCluster cluster) throws IOException {
        cluster.node(0).swarm("service", "create", "--name", "web", "--replicas", "" + REPLICAS,
                "x", "sleep", "1000001").ok();
        TreeMap<String, Long> pids = pids(cluster, 0);
        assertEquals(REPLICAS, pids.size());
        return pids;
    }

    /// The pid of each running task, by node and task.
    static TreeMap<String, Long> pids(TestCluster cluster, int asked) throws IOException {
        TreeMap<String, Long> pids = new TreeMap<>();
        for (Json task : cluster.list(asked, "/tasks")) {
            Json.Obj status = task.asObj().obj("Status");
            if (status.str("State").equals("running")) {
                pids.put(task.asObj().str("NodeID") + " " + task.asObj().str("ID"),
                        status.obj("ContainerStatus").num("PID"));
            }
        }
        return pids;
    }

    /// The reachable managers, as one of them shows them.
    static TreeSet<String> managers(TestCluster cluster, int asked) throws IOException {
        return managers(cluster, asked, "reachable");
    }

    /// The raft members whose reachability contains `reached`; all members for "".
    static TreeSet<String> managers(TestCluster cluster, int asked, String reached)
            throws IOException {
        TreeSet<String> managers = new TreeSet<>();
        for (Json node : cluster.list(asked, "/nodes")) {
            String output = node.asObj().obj("ManagerStatus").str("Reachability");
            if (!output.isEmpty() && output.contains(reached)) {
                managers.add(node.asObj().str("ID"));
            }
        }
        return managers;
    }

    static void awaitManagers(TestCluster cluster, int asked, int... expected)
            throws IOException {
        TreeSet<String> ids = new TreeSet<>();
        for (int node : expected) {
            ids.add(cluster.id(node));
        }
        try {
            Lab.await("the managers are " + ids, () -> managers(cluster, asked).equals(ids));
        } catch (AssertionError late) {
            throw new AssertionError(late.getMessage() + "\n" + cluster.list(asked, "/nodes")
                    + cluster.logs(), late);
        }
    }

    /// Waits until a node's own daemon reports that it is a worker of the swarm.
    static void awaitWorker(TestCluster cluster, int node) throws IOException {
        try {
            Lab.await("node" + (node + 1) + " is a worker", () -> {
                Json.Obj info = TestCluster.info(cluster.node(node));
                return info.str("LocalNodeState").equals("active")
                        && !info.bool("ControlAvailable");
            });
        } catch (AssertionError late) {
            throw new AssertionError(late.getMessage() + "\n" + cluster.logs(), late);
        }
    }

    /// The role in the certificate of a node.
    private static NodeSubject.Role certified(TestCluster cluster, int node) throws IOException {
        return IdentitySlow.identity(cluster.node(node)).node().role();
    }
}
