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
import sim.TestObjects;
import sim.worlds.AgentWorld;
import swarm.core.model.RestartPolicy;
import swarm.core.model.Storage;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.store.Change;

/// A task with data starts only after the given-up containers on that data have ended.
class OneWriterTest {
    private final AgentWorld world = new AgentWorld(new Random(1), List.of("n1"));
    private final AgentWorld.Host host = world.host("n1");

    private static Task task(String id) {
        return task(id, "/srv");
    }

    private static Task task(String id, String path) {
        return TestObjects.task(id, "n1", LeaderFixture.replicated("web", 1, "'ContainerSpec':"
                + "{'Image':'busybox','Args':['stubborn'],'Mounts':[{'Source':'" + path + "'}]}",
                "").taskTemplate().container(), RestartPolicy.DEFAULTS);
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

    @ParameterizedTest
    @ValueSource(strings = {"/srv", "/srv/", "/srv/db", "/{{.Service.Name}}"})
    void alsoIfTheOldTaskWasOfAnotherService(String path) {
        world.change(List.of(Change.Delete.of(world.task("t1")),
                new Change.Create(of("srv", task("t2", path)))));
        awaitOneWriter();
    }

    @Test
    void alsoIfOnlyTheEngineKnowsTheVolumesOfTheOtherService() {
        replaceBy(of("other", task("t2")));
        world.wipeDisk(host);
        restartAndAwaitOneWriter();
    }

    @Test
    void butNotOnAnotherVolume() {
        remove("t1");
        create(of("other", task("t2", "/srv2")));
        assertEquals(TaskState.RUNNING, world.task("t2").state());
    }

    @Test
    void butNotIfItsSlotHasGotAnotherVolume() {
        remove("t1");
        create(task("t2", "/srv2"));
        assertEquals(TaskState.RUNNING, world.task("t2").state());
    }

    @Test
    void butNotIfItsSlotHasSharedTheVolumeWithTheOldTask() {
        create(of("other", task("t2")));
        remove("t2");
        world.run(5_000);
        remove("t1");
        create(of("other", task("t3")));
        assertEquals(TaskState.STARTING, world.task("t3").state());
        world.run(5_000);
        assertEquals(List.of("web.1.t1", "other.1.t3"), host.engine().running(""));
    }

    @Test
    void tasksThatAreGivenUpLaterDoNotProlongTheWait() {
        create(of("second", task("t2")));
        remove("t1");
        create(of("third", task("t3")));
        world.run(5_000);
        remove("t2");
        world.run(5_000);
        assertEquals(List.of("second.1.t2", "third.1.t3"), host.engine().running(""));
    }

    @Test
    void startFirstUpdateOverlaps() {
        create(task("t2"));
        assertEquals(2, host.engine().volumes().writing("/srv").size());
    }

    private void create(Task task) {
        world.change(List.of(new Change.Create(task)));
        world.run(1_000);
    }

    private void remove(String id) {
        world.change(List.of(Change.Delete.of(world.task(id))));
    }

    private void replaceBy(Task next) {
        world.killAgent(host);
        world.change(List.of(Change.Delete.of(world.task("t1")), new Change.Create(next)));
    }

    private static Task labelled(Task task, String storage) {
        return copy(task, task.serviceName(), Map.of(Storage.LABEL, storage));
    }

    private static Task of(String service, Task task) {
        return copy(task, service, Map.of());
    }

    private static Task copy(Task task, String service, Map<String, String> labels) {
        return new Task(task.id(), task.version(), task.createdAt(), task.updatedAt(),
                task.labels(), task.spec(), task.serviceId(), task.slot(), task.nodeId(),
                task.status(), task.desiredState(), task.jobIteration(), service,
                new TreeMap<>(labels), task.endpoint(), task.specVersion(),
                task.firstVersion());
    }

    private void restartAndAwaitOneWriter() {
        world.startAgent(host);
        awaitOneWriter();
    }

    private void awaitOneWriter() {
        for (int i = 0; i < 120; i++) {
            world.run(100);
            assertTrue(AgentWorld.runningContainers(host).size() <= 1);
        }
        assertEquals(TaskState.RUNNING, world.task("t2").state());
    }
}
