package swarm.core.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sim.TestObjects;
import sim.worlds.AgentWorld;
import swarm.core.model.RestartPolicy;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.store.Change;

/// The tasks of a node whose engine is gone or hangs.
class EngineLossTest {
    private static final long LONG_MS = 60_000;

    private final AgentWorld world = new AgentWorld(new Random(1), List.of("n1"));
    private final AgentWorld.Host host = world.host("n1");

    @Test
    void taskThatEndedWithItsEngineFailsAfterTheEngineIsReported() {
        begin(TestObjects.task("t1", "n1", "run"));
        host.engine().down(world.now(), LONG_MS, false, true);
        world.run(500);
        assertFalse(engineError().isEmpty());
        world.run(1_000);
        assertEquals(TaskState.FAILED, state("t1"));
        assertTrue(world.task("t1").status().err().contains("its engine is lost"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void containerThatGoesOnIsLeftAloneUntilItEnds(boolean hangs) {
        begin(TestObjects.task("t1", "n1", "run"), TestObjects.task("t2", "n1", "run"));
        host.engine().down(world.now(), LONG_MS, hangs, false);
        world.run(30_000);
        assertFalse(engineError().isEmpty());
        assertEquals(TaskState.RUNNING, state("t2"));
        host.engine().kill("web.1.t2");
        world.run(1_500);
        assertEquals(TaskState.FAILED, state("t2"));
        world.run(LONG_MS);
        assertEquals("", engineError());
        assertEquals(TaskState.RUNNING, state("t1"));
        assertEquals(1, host.engine().starts("web.1.t1"));
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1_000, 2_000, 3_000, 4_000})
    void containerThatEndsAsItsEngineHangsIsFoundInTime(long phaseMs) {
        begin(TestObjects.task("t1", "n1", "run"));
        world.run(phaseMs);
        host.engine().down(world.now(), LONG_MS, true, true);
        world.run(11_500);
        assertEquals(TaskState.FAILED, state("t1"));
    }

    @Test
    void agentThatStartsWithoutItsEngineTellsEndedFromRunning() {
        begin(TestObjects.task("t1", "n1", "run"), TestObjects.task("t2", "n1", "run"));
        world.killAgent(host);
        world.wipeDisk(host);
        host.engine().down(world.now(), LONG_MS, false, false);
        host.engine().kill("web.1.t2");
        world.startAgent(host);
        world.run(2_000);
        assertEquals(TaskState.FAILED, state("t2"));
        world.run(20_000);
        assertEquals(TaskState.RUNNING, state("t1"));
    }

    @Test
    void taskThatHasNotStartedIsRejectedUnlessItWouldNotBeReplaced() {
        host.engine().down(world.now(), 20_000, false, false);
        begin(TestObjects.task("t1", "n1", "run"), TestObjects.task("t2", "n1",
                TestObjects.container("busybox", "run"), new RestartPolicy(
                        Optional.of(RestartPolicy.Condition.NONE), Optional.empty(),
                        Optional.empty(), Optional.empty())));
        assertEquals(TaskState.PREPARING, state("t1"));
        world.run(4_000);
        assertEquals(TaskState.REJECTED, state("t1"));
        world.run(20_000);
        assertEquals(TaskState.RUNNING, state("t2"));
        assertEquals(0, host.engine().starts("web.1.t1"));
    }

    @Test
    void taskThatShouldStopIsShutDownOnceItsContainerHasEnded() {
        begin(TestObjects.task("t1", "n1", "run"));
        host.engine().down(world.now(), LONG_MS, false, false);
        world.change(List.of(new Change.Update(world.task("t1").withDesired(TaskState.SHUTDOWN))));
        world.run(10_000);
        assertEquals(TaskState.RUNNING, state("t1"));
        host.engine().kill("web.1.t1");
        world.run(1_500);
        assertEquals(TaskState.SHUTDOWN, state("t1"));
    }

    @Test
    void successDuringARestartWithLiveRestoreIsNoFailure() {
        begin(TestObjects.task("t1", "n1", TestObjects.container("busybox", "exit", "0", "3000"),
                new RestartPolicy(Optional.of(RestartPolicy.Condition.ON_FAILURE),
                        Optional.empty(), Optional.empty(), Optional.empty())));
        host.engine().down(world.now(), 6_000, false, false);
        world.run(8_000);
        assertEquals(TaskState.COMPLETE, state("t1"));
    }

    private void begin(Task... tasks) {
        world.run(1_000);
        for (Task task : tasks) {
            world.change(List.of(new Change.Create(task)));
        }
        world.run(2_000);
    }

    private TaskState state(String task) {
        return world.task(task).state();
    }

    private String engineError() {
        return world.view().node(host.id()).orElseThrow().engineError();
    }
}
