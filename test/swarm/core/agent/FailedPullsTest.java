package swarm.core.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import sim.TestObjects;
import sim.worlds.AgentWorld;
import swarm.core.engine.EngineCall;
import swarm.core.model.ContainerSpec;
import swarm.core.model.RestartPolicy;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.model.Version;
import swarm.core.store.Change;

/// How often a node asks for an image that the registry lacks.
class FailedPullsTest {
    private static final ContainerSpec MISSING = TestObjects.container("missing", "run");

    private final AgentWorld world = new AgentWorld(new Random(1), List.of("n1"));
    /// The number of the last task.
    private int last;

    @BeforeEach
    void firstTriesHaveFailed() {
        world.run(1_000);
        create(MISSING, 1);
        replaceFor(15);
        assertTrue(pulls() >= 3, "the first tries are quick: " + pulls());
        replaceFor(105);
    }

    private void create(ContainerSpec container, long version) {
        Task task = TestObjects.task("t" + ++last, "n1", container, RestartPolicy.DEFAULTS);
        world.change(List.of(new Change.Create(new Task(task.id(), task.version(), task.createdAt(),
                task.updatedAt(), task.labels(), task.spec(), task.serviceId(), task.slot(),
                task.nodeId(), task.status(), task.desiredState(), task.jobIteration(),
                task.serviceName(), task.serviceLabels(), task.endpoint(), new Version(version),
                task.firstVersion()))));
    }

    /// Replaces each rejected task after the default restart delay.
    private void replaceFor(int seconds) {
        for (int second = 0; second < seconds; second += 5) {
            world.run(5_000);
            if (latest().state() == TaskState.REJECTED) {
                create(MISSING, 1);
            }
        }
    }

    private Task latest() {
        return world.task("t" + last);
    }

    private long pulls() {
        return world.host("n1").engine().calls().stream()
                .filter(EngineCall.EnsureImage.class::isInstance).count();
    }

    @Test
    void imageIsRequestedOnceAMinuteAndTheTaskSaysSo() {
        assertEquals("No such image: missing; the next try is within a minute",
                latest().status().err());
        long before = pulls();
        replaceFor(600);
        assertEquals(10, pulls() - before);
    }

    @Test
    void updateAndNewLoginAreTriedAtOnce() {
        create(MISSING, 2);
        world.run(500);
        assertEquals(TaskState.REJECTED, latest().state());
        create(MISSING.withRegistryAuth("bG9naW4="), 1);
        world.run(500);
        assertEquals(TaskState.REJECTED, latest().state());
    }

    @Test
    void waitingTaskStopsAtOnce() {
        assertEquals(TaskState.PREPARING, latest().state());
        world.change(List.of(new Change.Update(latest().withDesired(TaskState.SHUTDOWN))));
        world.run(500);
        assertEquals(TaskState.SHUTDOWN, latest().state());
    }
}
