package swarm.core.orchestrator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Resources;
import swarm.core.model.ServiceId;
import swarm.core.model.ServiceSpec;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.store.Change;

/// Tasks on nodes that no longer fit them. (swarmkit manager/orchestrator/constraintenforcer)
final class ConstraintEnforcerTest {
    private static final long MIB = 1L << 20;
    private final LeaderFixture leader = LeaderFixtures.all();
    private final NodeId node = leader.node("n1");

    private static ServiceSpec spec(String constraint) {
        return LeaderFixture.replicated("web", 1, LeaderFixtures.template("i", "")
                + ",'Placement':{'Constraints':['" + constraint + "']}", "");
    }

    private void describe(long cpus, long memory) {
        Node row = leader.view.node(node).orElseThrow();
        Node.Description description = row.description();
        leader.write(
                new Change.Update(row.withDescription(new Node.Description(description.hostname(),
                description.platform(), new Resources(cpus * 1_000_000_000L, memory),
                description.engine(),
                description.tlsInfo()))));
    }

    private void assertEvicted(Task task) {
        assertTrue(leader.current(task).shouldStop());
        assertTrue(leader.current(task).status().isEvicted());
        assertEquals(TaskState.RUNNING, leader.current(task).state());
    }

    private void promote() {
        Node row = leader.view.node(node).orElseThrow();
        leader.write(new Change.Update(row.withSpec(new Node.Spec("", new TreeMap<>(),
                Node.Role.MANAGER, row.spec().availability()))));
    }

    @Test void taskThatNeedsAWorkerIsEvictedFromAManagerAndReplacedAtOnce() {
        ServiceId web = leader.service("web", spec("node.role == worker"));
        leader.runAgents();
        Task task = leader.tasks(web).getFirst();
        leader.node("n2");
        promote();
        Task after = leader.current(task);
        assertEquals(TaskState.RUNNING, after.state());
        assertEquals("task rejected by constraint enforcer", after.status().message());
        assertEquals("assigned node no longer meets constraints", after.status().err());
        assertEquals(TaskState.SHUTDOWN, after.desiredState());
        assertEquals(List.of(TaskState.RUNNING),
                leader.desired(web).stream().map(Task::desiredState).toList());
        String listed = new String(LeaderFixtures.ask(leader, "GET", "/services?status=1", "")
                .body(), StandardCharsets.UTF_8);
        assertTrue(listed.contains("\"RunningTasks\":0"), listed);
    }

    @Test void constraintsOfTheServiceCountNotThoseOfTheTask() {
        ServiceId web = leader.service("web", spec("node.role == worker"));
        leader.runAgents();
        List<Task> before = leader.tasks(web);
        leader.update(web, spec("node.role != other"));
        promote();
        assertEquals(before, leader.tasks(web));
    }

    @Test void pausedNodesAreLeftAlone() {
        ServiceId web = leader.service("web", spec("node.role == worker"));
        leader.runAgents();
        leader.setStatus(node, Node.Availability.PAUSE);
        List<Task> before = leader.tasks(web);
        promote();
        assertEquals(before, leader.tasks(web));
        leader.setStatus(node, Node.Availability.ACTIVE);
        assertEvicted(before.getFirst());
    }

    @Test void pausedNodeThatShrinksKeepsItsTasks() {
        ServiceId web = leader.service("web", 1, LeaderFixtures.template("i", "")
                + ",'Resources':{'Reservations':{'MemoryBytes':" + 100 * MIB + "}}");
        leader.runAgents();
        leader.setStatus(node, Node.Availability.PAUSE);
        List<Task> before = leader.tasks(web);
        describe(4, 50 * MIB);
        assertEquals(before, leader.tasks(web));
        leader.setStatus(node, Node.Availability.ACTIVE);
        assertEvicted(before.getFirst());
    }

    @Test void youngestIsRejectedWhenTheNodeShrinks() {
        String memory = LeaderFixtures.template("i", "") + ",'Resources':{'Reservations':"
                + "{'MemoryBytes':" + 100 * MIB + "}}";
        ServiceId old = leader.service("old", 1, memory);
        leader.runAgents();
        leader.now++;
        ServiceId young = leader.service("young", 1, memory);
        ServiceId small = leader.service("small", 1, LeaderFixtures.template("i", ""));
        leader.runAgents();
        describe(4, 150 * MIB);
        assertTrue(leader.tasks(old).getFirst().serves());
        assertEvicted(leader.tasks(young).getFirst());
        assertTrue(leader.tasks(small).getFirst().serves());
    }

    @Test void workThatCompletesAsItsNodeIsExcludedIsNotRepeated() {
        completeAfter("'Placement':{'Constraints':['node.role == worker']}", this::promote);
    }

    @Test void workThatCompletesAsItsNodeShrinksIsNotRepeated() {
        completeAfter("'Resources':{'Reservations':{'MemoryBytes':" + 100 * MIB + "}}",
                () -> describe(4, 50 * MIB));
    }

    private void completeAfter(String demand, Runnable changeOfNode) {
        ServiceId work = leader.service("work", 1,
                LeaderFixtures.template("i", "'Condition':'on-failure'") + "," + demand);
        leader.runAgents();
        Task task = leader.tasks(work).getFirst();
        leader.node("n2");
        changeOfNode.run();
        assertTrue(leader.current(task).shouldStop());
        assertEquals(TaskState.RUNNING, leader.current(task).state());
        leader.report(task, TaskState.COMPLETE);
        leader.runAgents();
        assertEquals(List.of(), leader.desired(work));
    }

    @Test void tasksOfARemovedNodeAreOrphanedAlsoByANewLeader() {
        for (boolean elected : List.of(false, true)) {
            NodeId away = elected ? node : leader.node("n2");
            ServiceId web =
                    leader.service("web" + elected, LeaderFixture.replicated("web" + elected, 450,
                            LeaderFixtures.template("i", "'Condition':'none'"), ""));
            leader.runAgents();
            long there = leader.tasks(web).stream()
                    .filter(task -> task.nodeId().equals(Optional.of(away))).count();
            assertTrue(there > 200, "more than one decision takes");
            if (elected) {
                leader.apply(Change.Delete.of(leader.view.node(away).orElseThrow()));
                leader.elect();
            } else {
                leader.write(Change.Delete.of(leader.view.node(away).orElseThrow()));
                leader.node("n3");
            }
            List<Task> ended = leader.tasks(web).stream()
                    .filter(task -> task.state() == TaskState.ORPHANED).toList();
            assertEquals(there, ended.size());
            assertEquals("Task belonged to a node that has been deleted",
                    ended.getFirst().status().message());
            leader.remove(web);
        }
    }

    @Test void constraintsAreCheckedWhenALeaderStarts() {
        ServiceId web = leader.service("web", spec("node.role == worker"));
        leader.runAgents();
        Node row = leader.view.node(node).orElseThrow();
        leader.apply(new Change.Update(row.withSpec(new Node.Spec("", new TreeMap<>(),
                Node.Role.MANAGER, row.spec().availability()))));
        leader.elect();
        assertEvicted(leader.tasks(web).getFirst());
    }
}
