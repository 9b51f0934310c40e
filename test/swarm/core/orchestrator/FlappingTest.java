package swarm.core.orchestrator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.ServiceId;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.scheduler.LeaderFixture;

/// Nodes that disconnect and return repeatedly: the stored data and the work
/// done for them are bounded.
final class FlappingTest {
    private static final int REPLICAS = 20;
    private final LeaderFixture leader = LeaderFixtures.all();

    private ServiceId web() {
        return leader.service("web", REPLICAS, LeaderFixtures.template("i", ""));
    }

    private void become(List<NodeId> nodes, Node.State state) {
        nodes.forEach(node -> leader.setStatus(node, state));
    }

    @Test void slotHasOneReplacementHoweverOftenItsNodesComeAndGo() {
        List<NodeId> nodes = List.of(leader.node("n1"), leader.node("n2"));
        ServiceId web = web();
        leader.runAgents();
        become(nodes, Node.State.DOWN);
        for (int i = 0; i < 20; i++) {
            leader.setStatus(nodes.get(i % 2), Node.State.READY);
            leader.pass(500);
            leader.setStatus(nodes.get(i % 2), Node.State.DOWN);
            leader.pass(4_000);
            assertTrue(leader.tasks(web).size() <= 2 * REPLICAS,
                    "after flap " + i + ": " + leader.tasks(web).size() + " tasks");
        }
        become(nodes, Node.State.READY);
        leader.runAgents();
        leader.pass(1_000);
        assertEquals(REPLICAS, leader.tasks(web).stream()
                .filter(task -> task.state() == TaskState.RUNNING).count());
    }

    /// Each time the slots move to the other node. The old tasks cannot report their end.
    @Test void replacedTasksOnDownNodesAreHistory() {
        List<NodeId> nodes = List.of(leader.node("n1"), leader.node("n2"));
        ServiceId web = web();
        leader.runAgents();
        for (int i = 0; i < 20; i++) {
            leader.setStatus(nodes.get(i % 2), Node.State.DOWN);
            leader.setStatus(nodes.get(1 - i % 2), Node.State.READY);
            leader.desired(web).stream().filter(task -> task.state() == TaskState.ASSIGNED)
                    .forEach(task -> leader.report(task, TaskState.RUNNING));
            leader.pass(1_000);
        }
        assertTrue(leader.tasks(web).size() <= 5 * REPLICAS, leader.tasks(web).size() + " tasks");
    }

    /// A node that is connected but not READY yet keeps its tasks, and their
    /// replacements are kept too.
    @Test void returnOfANodeThatFlapsChangesNoTaskThatHasANode() {
        NodeId flaps = leader.node("n1");
        ServiceId web = web();
        leader.runAgents();
        leader.node("n2");
        leader.setStatus(flaps, Node.State.DOWN);
        List<Task> before = leader.tasks(web);
        assertEquals(2 * REPLICAS, before.size());
        for (Node.State state : List.of(Node.State.UNKNOWN, Node.State.DOWN, Node.State.UNKNOWN)) {
            leader.setStatus(flaps, state);
            leader.pass(1_000);
            assertEquals(before, leader.tasks(web), "after it became " + state);
        }
        leader.setStatus(flaps, Node.State.READY);
        leader.runAgents();
        leader.pass(1_000);
        assertEquals(before.subList(0, REPLICAS), leader.tasks(web).stream()
                .filter(task -> task.state() != TaskState.SHUTDOWN).toList(),
                "all stand-ins have ended");
    }

    /// The node is Ready before it has reported that the reboot has ended its task.
    @Test void returnOfANodeKeepsAReplacementWhoseContainerHasStarted() {
        NodeId reboots = leader.node("n1");
        ServiceId web = leader.service("web", 1, LeaderFixtures.template("i", ""));
        leader.runAgents();
        leader.node("n2");
        leader.setStatus(reboots, Node.State.DOWN);
        Task old = leader.tasks(web).getFirst();
        Task replacement = leader.tasks(web).getLast();
        leader.report(replacement, TaskState.STARTING);
        leader.setStatus(reboots, Node.State.READY);
        leader.report(old, TaskState.FAILED);
        assertEquals(List.of(replacement.id()),
                leader.desired(web).stream().map(Task::id).toList());
    }

    /// Otherwise that node would get the replacements for all other nodes, and might
    /// be the next to disconnect.
    @Test void firstStableNodeGetsNoReplacementsForReachableNodes() {
        List<NodeId> nodes = Stream.of("n1", "n2", "n3", "n4").map(leader::node).toList();
        web();
        leader.runAgents();
        become(nodes, Node.State.DOWN);
        become(nodes, Node.State.UNKNOWN);
        leader.setStatus(nodes.getFirst(), Node.State.READY);
        assertEquals(REPLICAS / nodes.size(), leader.view.tasksOn(nodes.getFirst()).size());
    }
}
