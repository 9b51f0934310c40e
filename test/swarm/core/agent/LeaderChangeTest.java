package swarm.core.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import sim.TestObjects;
import sim.worlds.AgentWorld;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.TaskState;
import swarm.core.store.Change;

/// Agents after a change of the leader: they find the new leader soon, and change no container.
class LeaderChangeTest {
    private static final List<String> NODES = List.of("n1", "n2", "n3");

    @Test
    void sessionsAreBackWithinASecondOfAnElectionAndNothingIsRestarted() {
        for (int seed = 1; seed <= 50; seed++) {
            AgentWorld world = new AgentWorld(new Random(seed), NODES);
            for (String node : NODES) {
                world.change(List.of(new Change.Create(TestObjects.task("t" + node, node, "run"))));
            }
            world.run(5_000);
            world.misdialOneIn(2);
            world.holdElection(1_500);
            world.run(1_500);
            long[] before = NODES.stream().mapToLong(node -> sessions(world, node)).toArray();
            world.run(1_000);
            for (int i = 0; i < NODES.size(); i++) {
                String node = NODES.get(i);
                String log = "seed " + seed + ": " + node + ": " + world.host(node).events();
                assertEquals(before[i] + 1, sessions(world, node), log);
                assertEquals(1, world.host(node).engine().starts("web.1.t" + node), log);
                assertEquals(TaskState.RUNNING, world.task("t" + node).state(), log);
            }
        }
    }

    @Test
    void wrongManagerCostsNoSession() {
        AgentWorld world = new AgentWorld(new Random(1), NODES);
        world.run(2_000);
        world.misdialOneIn(1);
        AgentWorld.Host host = world.host("n1");
        world.cut(host, true);
        world.run(1_000);
        world.cut(host, false);
        world.run(5_000);
        assertEquals(1, sessions(world, "n1"), host.events().toString());
        assertTrue(host.sent().size() < 60, "no storm of messages: " + host.sent().size());
    }

    /// Also if they are the same as in the last session: the node may have had another role in the
    /// meantime.
    @Test
    void roleAndManagersAreReportedInEachSession() {
        AgentWorld world = new AgentWorld(new Random(1), NODES);
        world.run(2_000);
        AgentWorld.Host host = world.host("n1");
        AgentOutput.RoleAndManagers first =
                new AgentOutput.RoleAndManagers(Node.Role.WORKER, List.of());
        assertEquals(List.of(first), host.rolesAndManagers());
        Node node = world.view().node(new NodeId("n1")).orElseThrow();
        world.change(List.of(new Change.Update(new Node(node.id(), node.version(), node.createdAt(),
                node.updatedAt(), new Node.Spec("", new TreeMap<>(), Node.Role.MANAGER,
                        Node.Availability.ACTIVE), node.description(), node.status(),
                Optional.of(new Node.Manager(7, "10.0.0.1:2377"))))));
        world.run(2_000);
        world.replaceLeader();
        world.run(5_000);
        AgentOutput.RoleAndManagers second = new AgentOutput.RoleAndManagers(Node.Role.MANAGER,
                List.of("10.0.0.1:2377"));
        assertEquals(List.of(first, second, second), host.rolesAndManagers());
    }

    private static long sessions(AgentWorld world, String node) {
        return world.host(node).events().stream()
                .filter(AgentEvent.SessionGranted.class::isInstance).count();
    }
}
