package swarm.core.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import sim.TestObjects;
import sim.SimVolumes;
import sim.worlds.AgentWorld;
import swarm.core.engine.Container;
import swarm.core.engine.EngineCall;
import swarm.core.model.GenericResource;
import swarm.core.model.HostSettings;
import swarm.core.model.Problem;
import swarm.core.model.RestartPolicy;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskState;
import swarm.core.model.TaskStatus;
import swarm.core.store.Change;

/// An agent and its tasks, as seen from the store and from the engine. The cases are those of
/// swarmkit's agent tests (TestResolve, TestAcceptPrepare, TestReadyRunning, TestShutdown,
/// TestDesiredState*, TestWorker*, TestReporter). States and messages are those of dockerd 20.10.
class AgentTest {
    private final AgentWorld world = new AgentWorld(new Random(1), List.of("n1"));
    private final AgentWorld.Host host = world.host("n1");

    @Test
    void taskGoesThroughEveryStateInOrder() {
        begin(TestObjects.task("t1", "n1", "exit", "0", "3000"));
        world.run(5_000);
        assertEquals(List.of("ACCEPTED accepted", "PREPARING preparing", "READY prepared",
                "STARTING starting", "RUNNING started", "COMPLETE finished"), reportedStates("t1"));
        assertEquals("COMPLETE finished ", reportedStatus("t1"));
    }

    @Test
    void taskWaitsReadyUntilMoreIsDesired() {
        begin(TestObjects.task("t1", "n1", "run").withDesired(TaskState.READY));
        assertEquals("READY prepared ", reportedStatus("t1"));
        assertEquals(0, host.engine().starts("web.1.t1"));
        desire("t1", TaskState.RUNNING);
        assertEquals("RUNNING started ", reportedStatus("t1"));
        assertEquals(100, world.task("t1").status().containerStatus().orElseThrow().pid());
    }

    @Test
    void agentThatHasMissedTheCreationStillReportsTheVolumesOfTheImage() {
        world.run(1_000);
        world.change(List.of(new Change.Create(TestObjects.task("t1", "n1",
                TestObjects.container(SimVolumes.IMAGE_WITH_VOLUME, "run"),
                RestartPolicy.DEFAULTS))));
        for (int ms = 0; ms < 5_000 && host.engine().containers().isEmpty(); ms++) {
            world.run(1);
        }
        world.killAgent(host);
        assertTrue(world.task("t1").state().before(TaskState.READY));
        world.startAgent(host);
        world.run(5_000);
        assertEquals("RUNNING started ", reportedStatus("t1"));
        assertTrue(world.task("t1").status().keepsVolume());
    }

    @Test
    void jobRunsToItsDesiredCompletion() {
        begin(TestObjects.task("t1", "n1", "exit", "0", "10").withDesired(TaskState.COMPLETE));
        assertEquals("COMPLETE finished ", reportedStatus("t1"));
    }

    @Test
    void missingImageRejects() {
        begin(TestObjects.task("t1", "n1", TestObjects.container("missing", "run"),
                RestartPolicy.DEFAULTS));
        assertEquals("REJECTED preparing No such image: missing", reportedStatus("t1"));
        assertTrue(host.engine().containers().isEmpty());
        assertTrue(world.task("t1").problem().isEmpty());
    }

    @Test
    void imageThatNeedsALoginNamesItsRegistry() {
        begin(TestObjects.task("t1", "n1", TestObjects.container("r.example:5000/private", "run"),
                RestartPolicy.DEFAULTS));
        String remedy = world.task("t1").problem().orElseThrow().remedy();
        assertTrue(remedy.contains("`docker login r.example:5000`")
                && remedy.contains("--with-registry-auth"), remedy);
    }

    @Test
    void wrongTemplateRejects() {
        begin(TestObjects.task("t1", "n1", TestObjects.container("busybox", "run")
                .expanded("{{.Nope}}", List.of(), List.of()), RestartPolicy.DEFAULTS));
        assertTrue(reportedStatus("t1")
                .startsWith("REJECTED preparing expanding hostname \"{{.Nope}}\" "));
    }

    @Test
    void startThatFailsIsFailedInStarting() {
        begin(TestObjects.task("t1", "n1", "broken"));
        assertEquals("FAILED starting starting container failed: no such file",
                reportedStatus("t1"));
        assertEquals(127, exitCode("t1"));
        assertTrue(world.task("t1").status().problem().orElseThrow().is(Problem.Kind.START_FAILED));
    }

    @Test
    void nonZeroExitFailsWithItsCode() {
        begin(TestObjects.task("t1", "n1", "exit", "3", "10"));
        assertEquals("FAILED started task: non-zero exit (3)", reportedStatus("t1"));
        assertEquals(3, exitCode("t1"));
    }

    @Test
    void shutdownStopsGentlyAndKeepsTheContainer() {
        begin(TestObjects.task("t1", "n1", "run"));
        desire("t1", TaskState.SHUTDOWN);
        assertEquals("SHUTDOWN shutdown ", reportedStatus("t1"));
        assertEquals(143, exitCode("t1"));
        assertFalse(host.engine().find("web.1.t1").orElseThrow().alive());
    }

    @Test
    void stubbornContainerIsKilledAfterItsGrace() {
        begin(TestObjects.task("t1", "n1", "stubborn"));
        desire("t1", TaskState.REMOVE);
        assertEquals("RUNNING started ", reportedStatus("t1"));
        world.run(10_000);
        assertEquals("SHUTDOWN shutdown ", reportedStatus("t1"));
        assertEquals(137, exitCode("t1"));
    }

    @Test
    void taskThatEndedIsNotTouchedByAStop() {
        begin(TestObjects.task("t1", "n1", "exit", "1", "10"));
        int before = host.engine().calls().size();
        desire("t1", TaskState.SHUTDOWN);
        assertEquals("FAILED started task: non-zero exit (1)", reportedStatus("t1"));
        assertTrue(host.engine().calls().stream().skip(before)
                .noneMatch(call -> call instanceof EngineCall.Stop));
    }

    @Test
    void taskNotYetStartedShutsDownWithoutStarting() {
        begin(TestObjects.task("t1", "n1", "run").withDesired(TaskState.READY));
        desire("t1", TaskState.REMOVE);
        assertEquals("SHUTDOWN shutdown ", reportedStatus("t1"));
        assertEquals(0, host.engine().starts("web.1.t1"));
    }

    @Test
    void desiredStateNeverGoesBack() {
        begin(TestObjects.task("t1", "n1", "stubborn"));
        desire("t1", TaskState.SHUTDOWN);
        desire("t1", TaskState.RUNNING);
        world.run(11_000);
        assertEquals("SHUTDOWN shutdown ", reportedStatus("t1"));
    }

    @Test
    void forgottenTaskTakesItsContainerWithIt() {
        begin(TestObjects.task("t1", "n1", "run"), TestObjects.task("t2", "n1", "exit", "0", "10"));
        world.change(List.of(Change.Delete.of(world.task("t1"))));
        world.run(1_000);
        assertTrue(host.engine().find("web.1.t1").isEmpty());
        assertTrue(host.engine().find("web.1.t2").isPresent());
        world.change(List.of(Change.Delete.of(world.task("t2"))));
        world.run(1_000);
        assertTrue(host.engine().containers().isEmpty());
    }

    @Test
    void containerCarriesDockersLabelsAndOurs() {
        Task task = TestObjects.task("t1", "n1", TestObjects.container("busybox", "run").expanded(
                "{{.Task.Slot}}-{{.Node.Hostname}}", List.of("A={{.Service.Name}}"), List.of()),
                RestartPolicy.DEFAULTS).withGenericResources(List.of(GenericResource.of("gpu", 2)));
        begin(task);
        EngineCall.ContainerRequest made = host.engine().calls().stream()
                .filter(call -> call instanceof EngineCall.Create)
                .map(call -> ((EngineCall.Create) call).request()).findFirst().orElseThrow();
        TreeMap<String, String> labels = new TreeMap<>();
        labels.put("com.docker.swarm.node.id", "n1");
        labels.put("com.docker.swarm.service.id", "service");
        labels.put("com.docker.swarm.service.name", "web");
        labels.put("com.docker.swarm.task", "");
        labels.put("com.docker.swarm.task.id", "t1");
        labels.put("com.docker.swarm.task.name", "web.1.t1");
        labels.put("io.swarm.owner", "cluster/n1");
        labels.put("io.swarm.run", "0");
        labels.put("io.swarm.home", "/state");
        labels.put("io.swarm.host", "n1.host");
        assertEquals(labels, made.labels());
        assertEquals("web.1.t1", made.name());
        assertEquals("1-n1.host", made.spec().hostname());
        assertEquals(List.of("A=web", "DOCKER_RESOURCE_GPU=2"), made.spec().env());
    }

    @Test
    void healthCheckHoldsTheTaskInStarting() {
        begin(TestObjects.task("t1", "n1", "well", "4000"));
        assertEquals("STARTING starting ", reportedStatus("t1"));
        assertEquals(host.engine().find("web.1.t1").map(Container::id), world.task("t1").status()
                .containerStatus().map(TaskStatus.ContainerStatus::containerId));
        world.run(5_000);
        assertEquals("RUNNING started ", reportedStatus("t1"));
    }

    @Test
    void unhealthyContainerIsStoppedAndFails() {
        begin(TestObjects.task("t1", "n1", "sick", "4000"));
        world.run(5_000);
        assertEquals("FAILED starting task: non-zero exit (143): dockerexec: unhealthy container",
                reportedStatus("t1"));
        assertFalse(host.engine().find("web.1.t1").orElseThrow().alive());
    }

    @Test
    void engineErrorsDelayButChangeNothing() {
        world.run(1_000);
        host.engine().down(world.now(), 3_000, false, false);
        begin(TestObjects.task("t1", "n1", "run"));
        assertEquals("PREPARING preparing ", reportedStatus("t1"));
        assertFalse(engineError().isEmpty());
        world.run(4_000);
        assertEquals("RUNNING started ", reportedStatus("t1"));
        assertEquals("", engineError());
    }

    @Test
    void hangingEngineIsReportedUntilItAnswers() {
        begin(TestObjects.task("t1", "n1", "run"));
        host.engine().down(world.now(), 12_000, true, false);
        desire("t1", TaskState.SHUTDOWN);
        world.run(10_000);
        assertFalse(engineError().isEmpty());
        world.run(14_000);
        assertEquals("SHUTDOWN shutdown ", reportedStatus("t1"));
        assertEquals("", engineError());
    }

    @Test
    void killedContainerIsFailedAtOnce() {
        begin(TestObjects.task("t1", "n1", "run"));
        host.engine().kill("web.1.t1");
        world.run(100);
        assertEquals("FAILED started task: non-zero exit (137)", reportedStatus("t1"));
    }

    @Test
    void removedContainerIsFailedAtOnce() {
        begin(TestObjects.task("t1", "n1", "run"));
        host.engine().removeByHand("web.1.t1");
        world.run(100);
        assertEquals("FAILED started task: non-zero exit (137)", reportedStatus("t1"));
    }

    @Test
    void containerKilledUnseenIsFoundWithinSeconds() {
        begin(TestObjects.task("t1", "n1", "run"));
        host.engine().muteEvents(true);
        host.engine().kill("web.1.t1");
        world.run(10_500);
        assertEquals("FAILED started task: non-zero exit (137)", reportedStatus("t1"));
    }

    @Test
    void pausedContainerStaysRunningAndCanBeStopped() {
        begin(TestObjects.task("t1", "n1", "run"));
        host.engine().pause("web.1.t1", true);
        world.run(20_000);
        assertEquals("RUNNING started ", reportedStatus("t1"));
        desire("t1", TaskState.SHUTDOWN);
        assertEquals("SHUTDOWN shutdown ", reportedStatus("t1"));
    }

    @Test
    void engineRestartThatKilledContainersIsSeen() {
        begin(TestObjects.task("t1", "n1", "run"));
        host.engine().down(world.now(), 1_000, false, true);
        world.run(1_500);
        assertEquals("FAILED started task: non-zero exit (137)", reportedStatus("t1"));
    }

    @Test
    void containerStartedByHandAfterItsTaskEndedIsStopped() {
        begin(TestObjects.task("t1", "n1", "exit", "1", "10"));
        host.engine().startByHand("web.1.t1");
        world.run(1_000);
        assertFalse(host.engine().find("web.1.t1").orElseThrow().alive());
        assertEquals("FAILED started task: non-zero exit (1)", reportedStatus("t1"));
    }

    /// F54.
    @Test
    void restartedAgentAdoptsWhatRuns() {
        begin(TestObjects.task("t1", "n1", "run"));
        String container = host.engine().find("web.1.t1").orElseThrow().id();
        world.killAgent(host);
        world.run(500);
        world.startAgent(host);
        world.run(2_000);
        assertEquals(container, host.engine().find("web.1.t1").orElseThrow().id());
        assertEquals(1, host.engine().starts("web.1.t1"));
        assertEquals("RUNNING started ", reportedStatus("t1"));
    }

    @Test
    void containerThatExitedWithoutTheAgentIsReported() {
        begin(TestObjects.task("t1", "n1", "run"));
        world.killAgent(host);
        host.engine().kill("web.1.t1");
        world.startAgent(host);
        world.run(500);
        assertEquals("FAILED started task: non-zero exit (137)", reportedStatus("t1"));
        assertEquals(1, host.engine().starts("web.1.t1"));
    }

    /// F55.
    @Test
    void taskRemovedWhileTheNodeWasAwayIsReaped() {
        begin(TestObjects.task("t1", "n1", "run"));
        world.killAgent(host);
        world.wipeDisk(host);
        world.change(List.of(Change.Delete.of(world.task("t1"))));
        world.run(500);
        world.startAgent(host);
        world.run(3_000);
        assertTrue(host.engine().containers().isEmpty());
    }

    /// F56.
    @Test
    void manyRebootsLeaveOneContainer() {
        begin(TestObjects.task("t1", "n1", "run"));
        for (int boot = 0; boot < 100; boot++) {
            world.killAgent(host);
            world.startAgent(host);
            world.run(3_000);
        }
        assertEquals(1, host.engine().containers().size());
        assertEquals(1, host.engine().starts("web.1.t1"));
        assertEquals("RUNNING started ", reportedStatus("t1"));
    }

    @Test
    void foreignContainersAreNeverTouched() {
        TreeMap<String, String> labels = new TreeMap<>();
        labels.put("io.swarm.owner", "cluster/other");
        labels.put("com.docker.swarm.task.id", "t1");
        String planted = host.engine().addContainer(new EngineCall.ContainerRequest("web.1.t1",
                TestObjects.container("busybox", "run"), labels, Optional.empty(), Optional.empty(),
                List.of(), "", "default", List.of(), List.of(), HostSettings.NONE), true);
        begin(TestObjects.task("t1", "n1", "run"));
        world.run(30_000);
        assertTrue(reportedStatus("t1")
                .startsWith("REJECTED preparing the container name \"web.1.t1\""));
        world.change(List.of(Change.Delete.of(world.task("t1"))));
        world.run(30_000);
        assertEquals(planted, host.engine().find("web.1.t1").orElseThrow().id());
        assertTrue(host.engine().find("web.1.t1").orElseThrow().alive());
    }

    @Test
    void atMostEightCallsWorkAtATime() {
        world.run(1_000);
        Task[] tasks = new Task[50];
        for (int i = 0; i < tasks.length; i++) {
            tasks[i] = TestObjects.task("t" + i, "n1", "run");
        }
        host.engine().resetInProgressMax();
        begin(tasks);
        world.run(5_000);
        assertEquals(50, AgentWorld.runningContainers(host).size());
        assertEquals(8, host.engine().inProgressMax());
    }

    @Test
    void stopsDoNotWaitForEachOther() {
        Task[] tasks = new Task[50];
        for (int i = 0; i < tasks.length; i++) {
            tasks[i] = TestObjects.task("t" + i, "n1", "stubborn");
        }
        begin(tasks);
        world.run(5_000);
        for (Task task : tasks) {
            desire(task.id().text(), TaskState.REMOVE);
        }
        world.run(11_000);
        assertEquals(0, AgentWorld.runningContainers(host).size());
    }

    private void begin(Task... tasks) {
        world.run(1_000);
        for (Task task : tasks) {
            world.change(List.of(new Change.Create(task)));
        }
        world.run(1_000);
    }

    private void desire(String id, TaskState state) {
        Task task = world.latestView().task(new TaskId(id)).orElseThrow();
        world.change(List.of(new Change.Update(task.withDesired(state))));
        world.run(500);
    }

    private String reportedStatus(String id) {
        TaskStatus status = world.task(id).status();
        return status.state() + " " + status.message() + " " + status.err();
    }

    private long exitCode(String id) {
        return world.task(id).status().containerStatus().orElseThrow().exitCode();
    }

    private String engineError() {
        return world.view().node(host.id()).orElseThrow().engineError();
    }

    private List<String> reportedStates(String id) {
        return host.events().stream().filter(event -> event instanceof AgentEvent.TaskMoved)
                .map(event -> (AgentEvent.TaskMoved) event)
                .filter(moved -> moved.task().text().equals(id))
                .map(moved -> moved.status().state() + " " + moved.status().message()).toList();
    }
}
