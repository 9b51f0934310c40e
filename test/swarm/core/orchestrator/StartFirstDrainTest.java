package swarm.core.orchestrator;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.ServiceId;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.scheduler.LeaderFixture;

/// The drain of a node with tasks of a service whose update order is start-first.
final class StartFirstDrainTest {
    private static final String START_FIRST = "'UpdateConfig':{'Order':'start-first'}";

    private final LeaderFixture leader = LeaderFixtures.all();
    private final NodeId n1 = leader.node("n1");
    private ServiceId web;
    /// The tasks that ran on n1.
    private List<Task> old;

    private void runOnN1(long replicas, String template) {
        web = leader.service("web", LeaderFixture.replicated("web", replicas, template,
                START_FIRST));
        leader.runAgents();
        old = leader.tasks(web);
    }

    /// Drains n1 while a second node can take its task. Returns that node.
    private NodeId drain(String template) {
        runOnN1(1, template);
        NodeId n2 = leader.node("n2");
        leader.setStatus(n1, Node.Availability.DRAIN);
        return n2;
    }

    private NodeId drain() {
        return drain(LeaderFixtures.template("i", "'Delay':1000000000"));
    }

    private void assertOld(TaskState... desired) {
        assertEquals(List.of(desired),
                old.stream().map(task -> leader.current(task).desiredState()).toList());
    }

    private Task replacement(Task of) {
        List<Task> newer = leader.desired(web).stream()
                .filter(task -> task.slot() == of.slot() && !task.id().equals(of.id())).toList();
        assertEquals(1, newer.size(), newer.toString());
        return newer.getFirst();
    }

    @Test void eachTaskStopsOnceItsReplacementRuns() {
        runOnN1(2, LeaderFixtures.template("i", ""));
        leader.node("n2");
        leader.setStatus(n1, Node.Availability.DRAIN);
        leader.pass(30_000);
        assertOld(TaskState.RUNNING, TaskState.RUNNING);
        assertEquals(TaskState.RUNNING, replacement(old.getFirst()).desiredState());
        leader.report(replacement(old.getFirst()), TaskState.RUNNING);
        assertOld(TaskState.SHUTDOWN, TaskState.RUNNING);
        leader.elect();
        leader.report(replacement(old.getLast()), TaskState.RUNNING);
        assertOld(TaskState.SHUTDOWN, TaskState.SHUTDOWN);
        assertEquals(4, leader.tasks(web).size());
    }

    @Test void replacementOfAnEarlierDrainDoesNotShortenTheNext() {
        NodeId n2 = drain();
        leader.setStatus(n2, Node.Availability.DRAIN);
        leader.setStatus(n1, Node.Availability.ACTIVE);
        leader.setStatus(n2, Node.Availability.ACTIVE);
        leader.runAgents();
        leader.setStatus(n1, Node.Availability.DRAIN);
        assertOld(TaskState.RUNNING);
    }

    @Test void drainEndsAfterTenSecondsIfNoNodeCanTakeTheReplacement() {
        runOnN1(1, LeaderFixtures.template("i", ""));
        leader.setStatus(n1, Node.Availability.DRAIN);
        leader.pass(9_900);
        assertOld(TaskState.RUNNING);
        leader.pass(200);
        assertOld(TaskState.SHUTDOWN);
        assertEquals(TaskState.PENDING, replacement(old.getFirst()).state());
    }

    @Test void drainEndsAfterAMinuteIfReplacementsFail() {
        drain();
        leader.report(replacement(old.getFirst()), TaskState.FAILED);
        leader.pass(59_000);
        assertOld(TaskState.RUNNING);
        leader.pass(1_100);
        assertOld(TaskState.SHUTDOWN);
        replacement(old.getFirst());
    }

    @Test void taskStaysIfTheDrainIsTakenBackAndWaitsAgainInTheNext() {
        drain();
        leader.setStatus(n1, Node.Availability.ACTIVE);
        assertEquals(List.of(leader.current(old.getFirst())), leader.desired(web));
        leader.pass(120_000);
        leader.setStatus(n1, Node.Availability.DRAIN);
        assertOld(TaskState.RUNNING);
    }

    @Test void replacementMovesOnIfItsNodeIsDrainedToo() {
        NodeId n2 = drain();
        leader.node("n3");
        leader.setStatus(n2, Node.Availability.DRAIN);
        assertOld(TaskState.RUNNING);
        leader.runAgents();
        assertOld(TaskState.SHUTDOWN);
        assertEquals(TaskState.RUNNING, replacement(old.getFirst()).state());
    }

    @Test void taskOfANodeThatGoesDownIsNotKept() {
        drain();
        leader.setStatus(n1, Node.State.DOWN);
        assertOld(TaskState.SHUTDOWN);
    }

    @Test void taskThatGetsNoReplacementStopsAtOnce() {
        drain(LeaderFixtures.template("i", "'Condition':'none'"));
        assertEquals(List.of(), leader.desired(web));
    }

    @Test void taskWithDataStopsFirst() {
        drain("'ContainerSpec':{'Image':'i','Mounts':[{'Type':'volume','Source':'rows',"
                + "'Target':'/d'}]}");
        assertOld(TaskState.SHUTDOWN);
        leader.report(replacement(old.getFirst()), TaskState.READY);
        assertEquals(TaskState.READY, replacement(old.getFirst()).desiredState());
    }
}
