package swarm.core.agent;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import sim.TestObjects;
import swarm.core.engine.EngineCall;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.model.Version;

/// A new agent tells the replacement of a task from an update.
final class EarlierVersionsTest extends SteppedAgent {
    private final Task old = TestObjects.task("t1", "n1", "run");
    private final Task next = TestObjects.task("t2", "n1", "run");

    private void restore(TaskState state) {
        agent = restored(new SavedTasks(List.of(
                new SavedTasks.SavedTask(old, old.status().withState(WALL, state, ""), "boot"))));
        engineIsDescribed();
    }

    private boolean isRestart(Task... assigned) {
        grant("s");
        return ((EngineCall.EnsureImage) calls(step(assignAll("s", 1, assigned)),
                EngineCall.EnsureImage.class).getFirst()).restart();
    }

    @Test void savedTaskCountsWithoutAHistory() {
        restore(TaskState.RUNNING);
        assertTrue(isRestart(next));
    }

    @Test void historyCountsWithoutASavedTask() {
        assertTrue(isRestart(next, old.withDesired(TaskState.SHUTDOWN)
                .withStatus(old.status().withState(WALL, TaskState.COMPLETE, ""))));
    }

    @Test void taskThatHadNoImageDoesNotCount() {
        restore(TaskState.PREPARING);
        assertFalse(isRestart(next));
    }

    @Test void anotherVersionIsAnUpdate() {
        restore(TaskState.RUNNING);
        assertFalse(isRestart(new Task(next.id(), next.version(), WALL, WALL, next.labels(),
                next.spec(), next.serviceId(), 1, next.nodeId(), next.status(), TaskState.RUNNING,
                next.jobIteration(), "web", next.labels(), next.endpoint(), new Version(2),
                Version.NONE)));
    }
}
