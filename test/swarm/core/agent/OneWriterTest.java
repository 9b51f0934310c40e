package swarm.core.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sim.AgentWorld;
import sim.TestObjects;
import swarm.core.model.RestartPolicy;
import swarm.core.model.Storage;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.store.Change;

/// A task with data starts only after the container that it replaces has ended.
class OneWriterTest {
    private final AgentWorld world = new AgentWorld(new Random(1), List.of("n1"));
    private final AgentWorld.Host host = world.host("n1");

    private static Task task(String id) {
        return TestObjects.task(id, "n1", LeaderFixture.replicated("web", 1, "'ContainerSpec':"
                + "{'Image':'busybox','Args':['stubborn'],'Mounts':[{'Source':'/srv'}]}", "")
                .taskTemplate().container(), RestartPolicy.DEFAULTS);
    }

    @BeforeEach
    void oldTaskRuns() {
        world.run(1_000);
        world.change(List.of(new Change.Create(task("t1"))));
        world.run(2_000);
    }

    /// The managers have dropped the old task, so only the node knows that it still runs.
    @Test
    void evenIfTheOldTaskWasDeletedWhileTheNodeWasAway() {
        replaceBy(task("t2"));
        restartAndAwaitOneWriter();
    }

    /// The agent has dropped the old task too, so only the engine knows that it still runs.
    @ParameterizedTest
    @ValueSource(ints = {0, 10, 500})
    void evenIfTheDaemonRestartsWhileItStopsTheOldTask(int afterMs) {
        world.change(List.of(Change.Delete.of(world.task("t1")), new Change.Create(task("t2"))));
        world.run(afterMs);
        world.killAgent(host);
        restartAndAwaitOneWriter();
    }

    @Test
    void alsoIfOnlyTheLabelSaysThatItHasData() {
        replaceBy(labelled(TestObjects.task("t2", "n1", "run"), "local"));
        restartAndAwaitOneWriter();
    }

    @Test
    void butNotIfTheLabelSaysThatItHasNone() {
        replaceBy(labelled(task("t2"), "none"));
        world.startAgent(host);
        world.run(3_000);
        assertEquals(2, AgentWorld.runningContainers(host).size());
    }

    private void replaceBy(Task next) {
        world.killAgent(host);
        world.change(List.of(Change.Delete.of(world.task("t1")), new Change.Create(next)));
    }

    private static Task labelled(Task task, String storage) {
        return new Task(task.id(), task.version(), task.createdAt(), task.updatedAt(),
                task.labels(), task.spec(), task.serviceId(), task.slot(), task.nodeId(),
                task.status(), task.desiredState(), task.jobIteration(), task.serviceName(),
                new TreeMap<>(Map.of(Storage.LABEL, storage)), task.endpoint(), task.specVersion(),
                task.firstVersion());
    }

    private void restartAndAwaitOneWriter() {
        world.startAgent(host);
        for (int i = 0; i < 120; i++) {
            world.run(100);
            assertTrue(AgentWorld.runningContainers(host).size() <= 1);
        }
        assertEquals(TaskState.RUNNING, world.task("t2").state());
    }
}
