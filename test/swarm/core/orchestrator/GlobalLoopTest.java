package swarm.core.orchestrator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.ServiceId;
import swarm.core.model.ServiceSpec;
import swarm.core.model.Slot;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.store.Change;
import swarm.core.store.Moment;

/// One task on every node that fits. (swarmkit manager/orchestrator/global)
final class GlobalLoopTest {
    private final LeaderFixture leader = LeaderFixtures.all();
    private final NodeId n1 = leader.node("n1");
    private final NodeId n2 = leader.node("n2");

    private static ServiceSpec spec(String image, String restart) {
        return LeaderFixture.spec("all", "'Mode':{'Global':{}},'TaskTemplate':{"
                + LeaderFixtures.template(image, restart) + "}");
    }

    private ServiceId all(String restart) {
        ServiceId all = leader.service("all", spec("i", restart));
        leader.runAgents();
        return all;
    }

    private List<Task> on(ServiceId service, NodeId node) {
        return leader.tasks(service).stream()
                .filter(task -> task.nodeId().equals(Optional.of(node))).toList();
    }

    private List<Task> wantedOn(ServiceId service, NodeId node) {
        return leader.desired(service).stream()
                .filter(task -> task.nodeId().equals(Optional.of(node))).toList();
    }

    @Test void taskOfAnUndoneUpdateStopsOnANodeThatIsNotReady() {
        ServiceId all = all("");
        List<Task> first = wantedOn(all, n1);
        leader.update(all, spec("j", ""));
        leader.setStatus(n1, Node.State.UNKNOWN);
        leader.update(all, spec("i", ""));
        assertEquals(first, wantedOn(all, n1));
    }

    @Test void taskThatALabelKeptFromStartingRunsLaterDespiteConditionNone() {
        ServiceId all = leader.service("all", LeaderFixture.spec("all", "'Mode':{'Global':{}},"
                + "'TaskTemplate':{" + LeaderFixtures.template("i", "'Condition':'none'")
                + ",'Placement':{'Constraints':['node.labels.a!=b']}}"));
        leader.label(n1, "a", "b");
        leader.label(n1, "a", "c");
        assertEquals(1, wantedOn(all, n1).size());
    }

    @Test void replacementDoesNotStartBesideTheOldTaskOfALostNode() {
        ServiceId all = all("");
        leader.update(all, spec("j", ""));
        leader.setStatus(n1, Node.State.DOWN);
        leader.pass(10_000);
        assertEquals(List.of(TaskState.RUNNING),
                on(all, n1).stream().map(Task::desiredState).toList());
        leader.setStatus(n1, Node.State.READY);
        leader.runAgents();
        assertEquals(List.of(TaskState.SHUTDOWN, TaskState.RUNNING),
                on(all, n1).stream().map(Task::state).toList());
    }

    @Test void everyNodeGetsATaskAlsoNewOnes() {
        ServiceId all = all("");
        NodeId n3 = leader.node("n3");
        for (NodeId node : List.of(n1, n2, n3)) {
            assertEquals(1, on(all, node).size());
            assertEquals(0, on(all, node).getFirst().slot());
        }
        assertEquals("scheduler confirmed task can run on preassigned node",
                on(all, n3).getFirst().status().message());
    }

    @Test void tasksOfADeletedServiceAreRemoved() {
        ServiceId all = all("");
        leader.remove(all);
        leader.runAgents();
        leader.pass(1_000);
        assertEquals(List.of(), leader.tasks(all));
    }

    @Test void deletedNodesTasksAreForgotten() {
        ServiceId all = all("");
        Task task = on(all, n1).getFirst();
        leader.write(Change.Delete.of(leader.view.node(n1).orElseThrow()), new Change.Update(
                task.withStatus(task.status()
                .withState(leader.wallClock(), TaskState.ORPHANED, ""))));
        leader.pass(1_000);
        assertEquals(List.of(), on(all, n1));
        assertEquals(1, leader.tasks(all).size());
    }

    @Test void drainedNodeHasNoneUntilItIsActiveAgain() {
        ServiceId all = all("");
        leader.setStatus(n1, Node.Availability.DRAIN);
        leader.runAgents();
        assertEquals(List.of(), wantedOn(all, n1));
        leader.update(all, spec("j", ""));
        leader.runAgents();
        leader.pass(10_000);
        assertEquals(List.of(), wantedOn(all, n1));
        leader.setStatus(n1, Node.Availability.ACTIVE);
        assertEquals(1, wantedOn(all, n1).size());
    }

    @Test void pausedNodeKeepsItsTaskAndGetsNoOther() {
        ServiceId all = all("");
        List<Task> before = on(all, n1);
        leader.setStatus(n1, Node.Availability.PAUSE);
        assertEquals(before, on(all, n1));
        leader.report(before.getFirst(), TaskState.FAILED);
        leader.pass(60_000);
        assertEquals(1, on(all, n1).size());
        leader.setStatus(n1, Node.Availability.ACTIVE);
        assertEquals(TaskState.RUNNING, wantedOn(all, n1).getFirst().desiredState());
    }

    @Test void silentNodeKeepsItsTask() {
        ServiceId all = all("");
        List<Task> before = on(all, n1);
        leader.setStatus(n1, Node.State.DOWN);
        leader.pass(60_000);
        leader.setStatus(n1, Node.State.READY);
        leader.runAgents();
        assertEquals(before, on(all, n1));
    }

    @Test void taskThatEndedWhileItsNodeWasSilentIsReplaced() {
        ServiceId all = all("");
        leader.setStatus(n1, Node.State.DOWN);
        leader.setStatus(n1, Node.State.READY);
        leader.report(on(all, n1).getFirst(), TaskState.FAILED);
        leader.pass(5_000);
        leader.runAgents();
        assertEquals(TaskState.RUNNING, wantedOn(all, n1).getFirst().state());
    }

    @Test void failedTaskIsReplacedOnItsNode() {
        ServiceId all = all("");
        leader.report(on(all, n1).getFirst(), TaskState.FAILED);
        assertEquals(TaskState.READY, wantedOn(all, n1).getFirst().desiredState());
        leader.pass(5_000);
        leader.runAgents();
        assertEquals(TaskState.RUNNING, wantedOn(all, n1).getFirst().state());
        assertEquals(1, on(all, n2).size());
    }

    @Test void conditionNoneReplacesNothingUntilTheSpecChanges() {
        ServiceId all = all("'Condition':'none'");
        leader.report(on(all, n1).getFirst(), TaskState.FAILED);
        leader.update(all, spec("i", "'Condition':'none'"));
        leader.pass(60_000);
        assertEquals(List.of(), wantedOn(all, n1));
        assertEquals(1, on(all, n1).size());
        leader.update(all, spec("j", "'Condition':'none'"));
        assertEquals(1, wantedOn(all, n1).size());
    }

    @Test void attemptsAreCountedPerNodeAndByANewLeaderToo() {
        String restart = "'MaxAttempts':2,'Delay':1000000";
        ServiceId all = all(restart);
        for (int i = 0; i < 3; i++) {
            leader.report(wantedOn(all, n1).getFirst(), TaskState.FAILED);
            leader.elect();
            leader.pass(200);
            leader.runAgents();
        }
        assertEquals(List.of(), wantedOn(all, n1));
        leader.report(wantedOn(all, n2).getFirst(), TaskState.FAILED);
        assertEquals(1, wantedOn(all, n2).size());
    }

    private void second(ServiceId all) {
        leader.now++;
        leader.apply(LeaderFixtures.task(Slot.on(n1, all), leader.view.service(all).orElseThrow(),
                TaskState.RUNNING,
                leader.view, new Moment(leader.now, leader.wallClock(), new Random(3))));
        leader.elect();
    }

    @Test void secondTaskOfANodeIsShutDownAtTheStart() {
        ServiceId all = all("");
        Task first = on(all, n1).getFirst();
        second(all);
        assertEquals(List.of(first.id()), wantedOn(all, n1).stream().map(Task::id).toList());
    }

    @Test void oneOfTwoStartingTasksOfANodeIsKept() {
        ServiceId all = leader.service("all", spec("i", ""));
        second(all);
        leader.runAgents();
        assertEquals(1, wantedOn(all, n1).size());
    }

    @Test void nodeThatStopsMatchingLosesItsTask() {
        leader.label(n1, "zone", "a");
        ServiceId all =
                leader.service("all",
                LeaderFixture.spec("all", "'Mode':{'Global':{}},'TaskTemplate':{"
                        + LeaderFixtures.template("i", "") + ",'Placement':{'Constraints':"
                        + "['node.labels.zone==a']}}"));
        leader.runAgents();
        assertEquals(1, leader.tasks(all).size());
        leader.label(n1, "zone", "b");
        leader.runAgents();
        leader.pass(60_000);
        assertEquals(List.of(), leader.desired(all));
        leader.label(n1, "zone", "a");
        leader.runAgents();
        assertEquals(1, leader.desired(all).size());
    }

    @Test void otherServicesTasksAreLeftAlone() {
        ServiceId all = all("");
        ServiceId two = leader.service("two", LeaderFixture.spec("two", "'Mode':{'Global':{}}"));
        leader.runAgents();
        List<Task> before = leader.tasks(two);
        leader.elect();
        leader.update(all, spec("j", ""));
        leader.runAgents();
        leader.report(leader.desired(all).getFirst(), TaskState.FAILED);
        leader.pass(60_000);
        leader.runAgents();
        assertEquals(before, leader.tasks(two));
    }

    @Test void waitingReplacementIsStartedByTheNextLeader() {
        ServiceId all = all("");
        leader.report(on(all, n1).getFirst(), TaskState.FAILED);
        leader.runAgents();
        leader.elect();
        leader.pass(5_000);
        leader.runAgents();
        assertTrue(leader.desired(all).stream()
                .allMatch(task -> task.state() == TaskState.RUNNING));
    }
}
