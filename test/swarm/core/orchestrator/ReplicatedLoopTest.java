package swarm.core.orchestrator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.ServiceId;
import swarm.core.model.Slot;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskState;
import swarm.core.model.Version;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.slots.SlotState;
import swarm.core.store.Change;

/// The number of slots, and the order in which they are removed.
/// (swarmkit manager/orchestrator/replicated)
final class ReplicatedLoopTest {
    private final LeaderFixture leader = LeaderFixtures.all();

    private List<Long> slots(ServiceId service) {
        return leader.desired(service).stream().map(Task::slot).sorted().toList();
    }

    private void scale(ServiceId service, long replicas) {
        leader.update(service, LeaderFixture.replicated(service.text(), replicas,
                LeaderFixtures.template("i", ""), ""));
    }

    private ServiceId web(long replicas) {
        return leader.service("web", replicas, LeaderFixtures.template("i", ""));
    }

    @Test void newServiceGetsItsTasks() {
        ServiceId web = web(2);
        assertEquals(List.of(1L, 2L), slots(web));
        for (Task task : leader.tasks(web)) {
            assertEquals("web", task.serviceName());
            assertEquals(TaskState.PENDING, task.state());
            assertEquals("pending task scheduling", task.status().message());
            assertEquals("no suitable node", task.status().err());
        }
    }

    @Test void scalingUpFillsTheLowestFreeSlots() {
        ServiceId web = web(1);
        scale(web, 3);
        assertEquals(List.of(1L, 2L, 3L), slots(web));
    }

    @Test void scalingDownRemovesTasksAndTheirHistory() {
        leader.node("n1");
        ServiceId web = web(3);
        leader.runAgents();
        scale(web, 1);
        assertEquals(List.of(1L), slots(web));
        assertEquals(2, leader.tasks(web).stream()
                .filter(task -> task.desiredState() == TaskState.REMOVE).count());
        leader.runAgents();
        leader.pass(1_000);
        assertEquals(1, leader.tasks(web).size());
    }

    @Test void scalingInBatchesEndsWithTheRightNumber() {
        leader.node("n1");
        ServiceId web = web(1_050);
        assertEquals(1_050, slots(web).size());
        assertEquals(1_050L, slots(web).getLast());
        scale(web, 3);
        assertEquals(3, slots(web).size());
        scale(web, 700);
        assertEquals(700, slots(web).size());
        assertEquals(700L, slots(web).getLast());
    }

    @Test void scalingDownInBatchesStillPrefersCrowdedNodes() {
        ServiceId web = web(120);
        NodeId n1 = leader.node("n1");
        leader.runAgents();
        NodeId n2 = leader.node("n2");
        scale(web, 240);
        leader.runAgents();
        assertEquals(120, leader.view.tasksOn(n2).size());
        scale(web, 10);
        assertEquals(10, slots(web).size());
        for (NodeId node : List.of(n1, n2)) {
            assertEquals(5, leader.desired(web).stream()
                    .filter(task -> task.nodeId().equals(Optional.of(node))).count());
        }
    }

    @Test void eachScaleDownCountsTheNodesAgain() {
        NodeId n1 = leader.node("n1");
        ServiceId web = web(4);
        leader.runAgents();
        scale(web, 3);
        leader.setStatus(n1, Node.Availability.PAUSE);
        leader.node("n2");
        scale(web, 5);
        leader.runAgents();
        scale(web, 3);
        assertEquals(List.of(1L, 2L, 4L), slots(web), "one of three, one of two");
    }

    @Test void deletedLiveTaskIsReplaced() {
        ServiceId web = web(2);
        leader.write(Change.Delete.of(leader.tasks(web).getFirst()));
        assertEquals(List.of(1L, 2L), slots(web));
    }

    @Test void tasksOfADeletedServiceAreRemoved() {
        leader.node("n1");
        ServiceId web = web(2);
        leader.runAgents();
        leader.remove(web);
        assertEquals(List.of(), slots(web));
        leader.runAgents();
        leader.pass(1_000);
        assertEquals(List.of(), leader.tasks(web));
    }

    @Test void tasksOfADeletedServiceAreRemovedByANewLeader() {
        ServiceId web = web(2);
        leader.apply(Change.Delete.of(leader.view.service(web).orElseThrow()));
        leader.elect();
        leader.pass(1_000);
        assertEquals(List.of(), leader.tasks(web));
    }

    /// Returns the slots of swarmkit's TestReplicatedScaleDown: on nodes or not, running or not.
    private List<Task> leaving(Task... tasks) {
        TreeMap<Slot, List<Task>> slots = LeaderFixtures.bySlot(List.of(tasks));
        ScaleDownOrder order = new ScaleDownOrder();
        for (Task task : tasks) {
            SlotState slot =
                    SlotState.of(leader.view.services().getFirst(), Slot.of(task), leader.view);
            order.add(new SlotState(slot.service(), slot.slot(), List.of(task), slot.record(),
                    slot.roles().withTasks(Optional.of(task.id()), Optional.empty()), leader.view));
        }
        return Stream.generate(order::take).limit(slots.size())
                .map(slot -> slots.get(slot).getFirst()).toList();
    }

    private Task task(List<Task> pending, long slot, String node, TaskState state) {
        Task made = pending.stream().filter(t -> t.slot() == slot).findFirst()
                .orElseThrow();
        return (node.isEmpty() ? made : made.withNode(new NodeId(node)))
                .withStatus(made.status().withState(leader.wallClock(), state, ""));
    }

    @Test void scaleDownPrefersCrowdedNodes() {
        ServiceId web = web(7);
        List<Task> pending = leader.tasks(web);
        List.of("n1", "n2", "n3").forEach(leader::node);
        List<Task> order = leaving(task(pending, 1, "n3", TaskState.RUNNING),
                task(pending, 2, "n2", TaskState.RUNNING),
                task(pending, 3, "n3", TaskState.RUNNING),
                task(pending, 4, "n1", TaskState.READY), task(pending, 5, "", TaskState.PENDING),
                task(pending, 6, "n2", TaskState.RUNNING),
                task(pending, 7, "n3", TaskState.RUNNING));
        assertEquals(List.of(5L, 7L, 6L, 3L, 4L, 2L, 1L),
                order.stream().map(Task::slot).toList());
    }

    @Test void onlyDrainedAndLostNodesLoseTheirTasks() {
        NodeId n1 = leader.node("n1");
        NodeId n2 = leader.node("n2");
        NodeId n3 = leader.node("n3");
        ServiceId web = web(6);
        leader.runAgents();
        leader.setStatus(n2, Node.State.UNKNOWN);
        leader.setStatus(n3, Node.Availability.PAUSE);
        assertEquals(6, leader.tasks(web).size());
        leader.setStatus(n1, Node.Availability.DRAIN);
        assertEquals(6, leader.desired(web).size());
        assertTrue(leader.tasks(web).stream().allMatch(task -> task.nodeId().equals(Optional.of(n1))
                == (task.desiredState() == TaskState.SHUTDOWN)));
    }

    @Test void drainedNodesTasksAreReplacedWithoutDelay() {
        NodeId n1 = leader.node("n1");
        ServiceId web = web(1);
        leader.runAgents();
        leader.node("n2");
        leader.setStatus(n1, Node.Availability.DRAIN);
        Task made = leader.desired(web).getFirst();
        assertEquals(TaskState.READY, made.desiredState(), "the old one still runs");
        leader.runAgents();
        assertEquals(TaskState.RUNNING, leader.current(made).state());
    }

    @Test void taskOfANodeThatIsRemovedIsReplacedWithoutDelay() {
        NodeId n1 = leader.node("n1");
        ServiceId web = web(1);
        leader.runAgents();
        Task old = leader.tasks(web).getFirst();
        leader.node("n2");
        leader.write(Change.Delete.of(leader.view.node(n1).orElseThrow()), new Change.Update(
                old.withStatus(old.status()
                .withState(leader.wallClock(), TaskState.ORPHANED, ""))));
        assertEquals(TaskState.RUNNING, leader.desired(web).getFirst().desiredState());
        assertEquals(TaskState.SHUTDOWN, leader.current(old).desiredState());
        assertEquals(1, leader.desired(web).size());
    }

    @Test void taskOfAnUnreachableNodeStaysDesiredUntilItsReplacementRuns() {
        NodeId n1 = leader.node("n1");
        ServiceId web = web(1);
        leader.runAgents();
        Task old = leader.tasks(web).getFirst();
        leader.node("n2");
        leader.setStatus(n1, Node.State.DOWN);
        assertEquals(TaskState.RUNNING, leader.current(old).desiredState());
        Task replacement = leader.tasks(web).getLast();
        assertEquals(TaskState.RUNNING, replacement.desiredState());
        leader.runAgents();
        assertEquals(TaskState.SHUTDOWN, leader.current(old).desiredState());
        leader.setStatus(n1, Node.State.READY);
        leader.runAgents();
        leader.pass(10_000);
        assertEquals(List.of(replacement.id()), ids(web));
        assertEquals(TaskState.SHUTDOWN, leader.current(old).state());
    }

    @Test void nodeThatComesBackFirstKeepsItsTask() {
        NodeId n1 = leader.node("n1");
        ServiceId web = web(1);
        leader.runAgents();
        Task old = leader.tasks(web).getFirst();
        leader.setStatus(n1, Node.State.DOWN);
        assertEquals(2, leader.desired(web).size());
        leader.setStatus(n1, Node.State.READY);
        assertEquals(List.of(old.id()), ids(web));
        assertEquals(TaskState.REMOVE, leader.tasks(web).getLast().desiredState());
        leader.runAgents();
        leader.pass(1_000);
        assertEquals(1, leader.tasks(web).size());
    }

    @Test void replacementForALostNodeIsKeptByANewLeader() {
        NodeId n1 = leader.node("n1");
        ServiceId web = web(1);
        leader.runAgents();
        leader.setStatus(n1, Node.State.DOWN);
        List<TaskId> before = ids(web);
        leader.elect();
        assertEquals(before, ids(web));
        leader.node("n2");
        leader.runAgents();
        assertEquals(1, leader.desired(web).size());
        assertEquals(before.getLast(), ids(web).getFirst());
    }

    @Test void lostNodeAndLostReplacementLeadToAThirdTask() {
        NodeId n1 = leader.node("n1");
        ServiceId web = web(1);
        leader.runAgents();
        NodeId n2 = leader.node("n2");
        leader.setStatus(n1, Node.State.DOWN);
        leader.setStatus(n2, Node.State.DOWN);
        leader.node("n3");
        leader.runAgents();
        assertEquals(1, leader.desired(web).size());
        leader.setStatus(n1, Node.State.READY);
        leader.setStatus(n2, Node.State.READY);
        leader.runAgents();
        leader.pass(10_000);
        assertEquals(1, leader.tasks(web).stream()
                .filter(task -> task.state() == TaskState.RUNNING).count());
    }

    /// Until a new task is reported running, the old one keeps running on a reachable node.
    @Test void silentNodeOfANewTaskHoldsUpNoUpdateThatStartsFirst() {
        String startFirst = "'UpdateConfig':{'Order':'start-first'}";
        NodeId n1 = leader.node("n1");
        ServiceId web = leader.service("web",
                LeaderFixture.replicated("web", 1, LeaderFixtures.template("i", ""),
                        startFirst));
        leader.runAgents();
        Task old = leader.tasks(web).getFirst();
        leader.setStatus(n1, Node.Availability.PAUSE);
        NodeId n2 = leader.node("n2");
        leader.update(web,
                LeaderFixture.replicated("web", 1, LeaderFixtures.template("j", ""), startFirst));
        leader.report(leader.desired(web).getLast(), TaskState.STARTING);
        leader.setStatus(n2, Node.State.DOWN);
        assertEquals(2, leader.desired(web).size());
        assertEquals(TaskState.RUNNING, leader.current(old).desiredState());
        TaskId next = leader.desired(web).getLast().id();
        leader.node("n3");
        leader.runAgents();
        assertEquals(List.of(next), ids(web));
    }

    @Test void updatesInQuickSuccessionThatStartFirstLeaveOneOldTask() {
        String startFirst = "'UpdateConfig':{'Order':'start-first'}";
        leader.node("n1");
        ServiceId web = leader.service("web",
                LeaderFixture.replicated("web", 1, LeaderFixtures.template("i", ""), startFirst));
        leader.runAgents();
        for (String image : List.of("j", "k", "l")) {
            leader.update(web, LeaderFixture.replicated("web", 1,
                    LeaderFixtures.template(image, ""), startFirst));
        }
        assertEquals(List.of("i", "l"), leader.desired(web).stream()
                .map(task -> task.spec().container().image()).toList());
    }

    @Test void drainedUnreachableNodeLosesItsTask() {
        NodeId n1 = leader.node("n1");
        ServiceId web = web(1);
        leader.runAgents();
        Task old = leader.tasks(web).getFirst();
        leader.setStatus(n1, Node.State.DOWN);
        leader.setStatus(n1, Node.Availability.DRAIN);
        assertEquals(TaskState.SHUTDOWN, leader.current(old).desiredState());
        assertEquals(1, leader.desired(web).size());
    }

    @Test void removalOfAnUnreachableNodeLeavesTheReplacementAlone() {
        NodeId n1 = leader.node("n1");
        ServiceId web = web(1);
        leader.runAgents();
        Task old = leader.tasks(web).getFirst();
        leader.setStatus(n1, Node.State.DOWN);
        List<TaskId> replacement = List.of(leader.tasks(web).getLast().id());
        leader.write(Change.Delete.of(leader.view.node(n1).orElseThrow()), new Change.Update(
                old.withStatus(old.status()
                .withState(leader.wallClock(), TaskState.ORPHANED, ""))));
        assertEquals(replacement, ids(web));
        assertEquals(2, leader.tasks(web).size());
    }

    @Test void tasksInAnUnusedSlotAreRemoved() {
        ServiceId web = web(1);
        Task task = leader.tasks(web).getFirst();
        Task other =
                new Task(new TaskId("leftover"), Version.NONE, leader.wallClock(),
                leader.wallClock(),
                new TreeMap<>(), task.spec(), web, 9, Optional.of(new NodeId("gone")),
                task.status().withState(leader.wallClock(), TaskState.FAILED, ""),
                TaskState.SHUTDOWN, Optional.empty(), "web", new TreeMap<>(), task.endpoint(),
                task.specVersion(), Version.NONE);
        leader.write(new Change.Create(other));
        leader.pass(1_000);
        assertEquals(List.of(task), leader.tasks(web));
    }

    @Test void newLeaderTouchesNoHealthyTask() {
        leader.node("n1");
        leader.node("n2");
        ServiceId web = web(5);
        leader.runAgents();
        List<Task> before = leader.tasks(web);
        leader.elect();
        leader.pass(100_000);
        assertEquals(before, leader.tasks(web));
    }

    private List<TaskId> ids(ServiceId service) {
        return leader.desired(service).stream().map(Task::id).toList();
    }

    @Test void newTasksCarryTheServicesLabels() {
        TreeMap<String, String> labels = new TreeMap<>();
        labels.put("a", "b");
        ServiceId web = leader.service("web", LeaderFixture.spec("web", "'Labels':{'a':'b'}"));
        assertEquals(labels, leader.tasks(web).getFirst().serviceLabels());
    }
}
