package swarm.core.orchestrator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.ServiceId;
import swarm.core.model.ServiceSpec;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.scheduler.LeaderFixture;

/// With stop-first, a task starts when the old tasks of its slot have ended, or a minute after
/// their grace period.
final class StopFirstTest {
    private static final ServiceId WEB = new ServiceId("web");
    private static final long GRACE_MS = 600_000;

    private final LeaderFixture leader = LeaderFixtures.all();
    private final NodeId node = leader.node("n1");

    private static ServiceSpec spec(String image, String more) {
        return LeaderFixture.replicated("web", 1, "'ContainerSpec':{'Image':'" + image
                + "','StopGracePeriod':" + GRACE_MS * 1_000_000 + "},'RestartPolicy':{'Delay':0}",
                more);
    }

    private Task running(String more) {
        leader.service("web", spec("i", more));
        leader.runAgents();
        leader.node("n2");
        return leader.desired(WEB).getFirst();
    }

    /// Updates the service, and lets the node prepare the new task.
    private void prepare(String image) {
        leader.update(WEB, spec(image, ""));
        leader.report(leader.desired(WEB).stream().max(Task.BY_AGE).orElseThrow(), TaskState.READY);
    }

    private void assertDesired(TaskState state) {
        assertEquals(List.of(state), leader.desired(WEB).stream().map(Task::desiredState).toList());
    }

    private void assertStartsAMinuteAfterTheGracePeriod() {
        leader.pass(GRACE_MS + 59_999);
        assertDesired(TaskState.READY);
        leader.pass(1);
        assertDesired(TaskState.RUNNING);
    }

    @Test void inAnUpdate() {
        running("");
        prepare("j");
        assertStartsAMinuteAfterTheGracePeriod();
    }

    @Test void inADrain() {
        running("");
        leader.setStatus(node, Node.Availability.DRAIN);
        assertStartsAMinuteAfterTheGracePeriod();
    }

    /// The fixture fails if the store refuses the second start.
    @Test void onlyOnceIfTheOldTaskEndsWhenTheWaitIsOver() {
        Task old = running("");
        prepare("j");
        leader.pass(GRACE_MS + 59_999);
        leader.report(old, TaskState.SHUTDOWN);
        assertDesired(TaskState.RUNNING);
    }

    @Test void underANewLeader() {
        running("");
        prepare("j");
        leader.elect();
        assertStartsAMinuteAfterTheGracePeriod();
    }

    @Test void whenASecondUpdateReplacesTheWaitingTask() {
        Task old = running("");
        prepare("j");
        Task waiting = leader.desired(WEB).getFirst();
        prepare("k");
        leader.report(waiting, TaskState.SHUTDOWN);
        assertDesired(TaskState.READY);
        leader.report(old, TaskState.SHUTDOWN);
        assertDesired(TaskState.RUNNING);
    }

    /// Lets the node return after the replacement of its task was allowed to start, and then fails
    /// that task. Returns the replacement, which was dropped and runs.
    private Task failAfterADroppedReplacement() {
        Task old = running("");
        leader.setStatus(node, Node.State.DOWN);
        Task replacement = leader.tasks(WEB).stream().max(Task.BY_AGE).orElseThrow();
        leader.setStatus(node, Node.State.READY);
        assertTrue(leader.current(replacement).shouldStop());
        leader.report(replacement, TaskState.RUNNING);
        leader.report(old, TaskState.FAILED);
        return replacement;
    }

    @Test void afterADroppedReplacementHasEnded() {
        Task replacement = failAfterADroppedReplacement();
        assertDesired(TaskState.READY);
        leader.report(replacement, TaskState.SHUTDOWN);
        assertDesired(TaskState.RUNNING);
    }

    @Test void afterADroppedReplacementHasLostItsNode() {
        Task replacement = failAfterADroppedReplacement();
        leader.setStatus(replacement.nodeId().orElseThrow(), Node.State.DOWN);
        assertDesired(TaskState.RUNNING);
    }

    @Test void afterADroppedReplacementIsOverdue() {
        failAfterADroppedReplacement();
        leader.pass(GRACE_MS);
        assertDesired(TaskState.READY);
        leader.pass(60_000);
        assertDesired(TaskState.RUNNING);
    }

    /// Its node may be silent, and the service would be down until that node is given up.
    @Test void aDroppedTaskThatCannotHaveStartedIsNotAwaited() {
        Task old = running("");
        leader.update(WEB, spec("j", ""));
        Task dropped = leader.tasks(WEB).stream().max(Task.BY_AGE).orElseThrow();
        leader.update(WEB, spec("i", ""));
        assertTrue(leader.current(dropped).shouldStop() && leader.current(dropped).occupiesNode());
        leader.report(old, TaskState.FAILED);
        assertDesired(TaskState.RUNNING);
    }

    @Test void withStartFirstARestartDoesNotWait() {
        String config = "'UpdateConfig':{'Order':'start-first'}";
        running(config);
        leader.update(WEB, spec("j", config));
        Task next = leader.desired(WEB).stream().max(Task.BY_AGE).orElseThrow();
        leader.report(next, TaskState.RUNNING);
        leader.report(next, TaskState.FAILED);
        assertDesired(TaskState.RUNNING);
    }
}
