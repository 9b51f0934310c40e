package swarm.core.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sim.SimEngine;
import sim.TestObjects;
import sim.worlds.AgentWorld;
import swarm.core.model.Dependency;
import swarm.core.model.Problem;
import swarm.core.model.Task;
import swarm.core.model.TaskNetwork;
import swarm.core.model.TaskState;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.store.Change;

/// Pauses and prunes on a host neither end a task nor repeat it. A task that ends says why.
class MaintenanceTest {
    private static final String NAME = "web.1.t1";

    private final AgentWorld world = new AgentWorld(new Random(1), List.of("n1"));
    private final AgentWorld.Host host = world.host("n1");
    private final SimEngine engine = host.engine();

    @ParameterizedTest
    @ValueSource(ints = {500, 5_000})
    void pausedTaskLivesWhetherItStartsOrRuns(int afterMs) {
        create(task("well", "3000"), afterMs);
        TaskState before = state();
        engine.pause(NAME, true);
        world.run(10_000);
        engine.pause(NAME, false);
        world.killAgent(host);
        world.startAgent(host);
        world.run(1_000);
        assertEquals(before, state());
        assertRanOnce(TaskState.RUNNING);
    }

    @Test
    void taskThatFailsItsProbesAfterAPauseEnds() {
        create(task("well", "100"), 1_000);
        engine.pause(NAME, true);
        engine.pause(NAME, false);
        engine.failProbes(NAME);
        assertRanOnce(TaskState.FAILED);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 6_000})
    void preparedTaskSurvivesPrunes(int waitMs) {
        create(task("run").withDesired(TaskState.READY), 1_000);
        for (int i = 0; i < 5; i++) {
            engine.prune();
            world.run(waitMs);
            assertEquals(waitMs > 0, engine.find(NAME).isPresent());
        }
        assertStartsWhenReleased();
    }

    @Test
    void preparedTaskSurvivesAPruneWithoutTheDaemon() {
        create(once("run").withDesired(TaskState.READY), 2_000);
        world.killAgent(host);
        engine.prune();
        world.startAgent(host);
        assertStartsWhenReleased();
    }

    @Test
    void preparedTaskSurvivesThePruneOfItsNetwork() {
        create(task("run").withDesired(TaskState.READY).withNetworks(List.of(new TaskNetwork(
                TestObjects.network("front", 1, false), List.of("10.0.1.5/24")))), 1_000);
        engine.pruneNetworks();
        assertStartsWhenReleased();
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 3_000})
    void containerWithASecretIsPreparedAgainAfterABoot(int afterMs) {
        Dependency key = TestObjects.secret("key", "text");
        world.change(List.of(new Change.Create(key)));
        create(TestObjects.task("t1", "n1", List.of(key)).withDesired(TaskState.READY), afterMs);
        String before = engine.find(NAME).orElseThrow().id();
        world.killAgent(host);
        engine.powerOff(world.now());
        world.run(100);
        world.startAgent(host);
        assertStartsWhenReleased();
        assertNotEquals(before, engine.find(NAME).orElseThrow().id());
    }

    @Test
    void pruneAtAnyMomentLetsAShortTaskCompleteOnce() {
        for (int ms = 0; ms < 120; ms += 2) {
            MaintenanceTest test = new MaintenanceTest();
            test.create(once("exit", "0", "10"), ms);
            test.engine.prune();
            test.assertRanOnce(TaskState.COMPLETE);
        }
    }

    @Test
    void crashAtAnyMomentAndAPruneRepeatNothingOnANodeThatIsCutOff() {
        for (int ms = 10; ms < 120; ms += 2) {
            MaintenanceTest test = new MaintenanceTest();
            test.create(once("exit", "1", "50"), ms);
            test.world.cut(test.host, true);
            test.world.killAgent(test.host);
            test.world.run(500);
            test.engine.prune();
            test.world.startAgent(test.host);
            test.world.run(20_000);
            assertTrue(test.engine.starts(NAME) <= 1, "after " + ms + " ms");
        }
    }

    @Test
    void taskWithoutMemorySaysSoAndKeepsDockersError() {
        create(task("greedy", "137", "100"), 1_000);
        assertEquals(Optional.of("out_of_memory"), problem());
        assertEquals("task: non-zero exit (137)", world.task("t1").status().err());
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 20_000})
    void taskThatEndsWithItsEngineIsInterrupted(int downMs) {
        create(task("run"), 1_000);
        engine.down(world.now(), downMs, false, true);
        assertRanOnce(TaskState.FAILED);
        assertEquals(Optional.of("interrupted"), problem());
    }

    @Test
    void taskThatCrashesAfterABootIsNotInterrupted() {
        create(task("exit", "1", "1").withDesired(TaskState.READY), 1_000);
        engine.powerOff(world.now());
        release();
        assertRanOnce(TaskState.FAILED);
        assertEquals(Optional.empty(), problem());
    }

    private static Task task(String... args) {
        return TestObjects.task("t1", "n1", args);
    }

    private static Task once(String... args) {
        return TestObjects.task("t1", "n1", TestObjects.container("busybox", args),
                LeaderFixture.replicated("web", 1, "'RestartPolicy':{'Condition':'none'}", "")
                        .taskTemplate().restart());
    }

    private void create(Task task, long runMs) {
        world.run(1_000);
        world.change(List.of(new Change.Create(task)));
        world.run(runMs);
    }

    private void release() {
        world.change(List.of(
                new Change.Update(world.task("t1").withDesired(TaskState.RUNNING))));
    }

    private void assertStartsWhenReleased() {
        assertEquals(0, engine.starts(NAME));
        release();
        world.run(1_000);
        assertEquals(TaskState.RUNNING, state());
    }

    private void assertRanOnce(TaskState expected) {
        world.run(10_000);
        assertEquals(expected, state(), world.task("t1").status().err());
        assertEquals(1, engine.starts(NAME));
    }

    private TaskState state() {
        return world.task("t1").state();
    }

    private Optional<String> problem() {
        return world.task("t1").problem().map(Problem::kind);
    }
}
