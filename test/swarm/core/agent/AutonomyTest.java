package swarm.core.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import sim.TestObjects;
import sim.worlds.AgentWorld;
import swarm.core.model.Problem;
import swarm.core.model.RestartPolicy;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskState;
import swarm.core.model.TaskStatus;
import swarm.core.model.Version;
import swarm.core.protocol.AgentMessage;
import swarm.core.store.Change;

/// An agent without an answering manager: how it looks for one, and which tasks it restarts by
/// itself. (Static stability and fencing; TestSessionReconnectsIfDispatcherErrors, TestReporter)
class AutonomyTest {
    private static final long SECOND = 1_000_000_000L;
    private final AgentWorld world = new AgentWorld(new Random(1), List.of("n1"));
    private final AgentWorld.Host host = world.host("n1");

    @Test
    void deadContainerRunsAgainAsTheNextRun() {
        begin(task(RestartPolicy.Condition.ANY, 0));
        cutOff();
        host.engine().kill("web.1.t1");
        world.run(4_000);
        assertTrue(AgentWorld.runningContainers(host).isEmpty(), "the restart delay is kept");
        world.run(2_000);
        assertEquals(List.of("web.1.t1"), List.copyOf(AgentWorld.runningContainers(host)));
        world.cut(host, false);
        world.run(3_000);
        assertEquals("1 RUNNING", reportedStatus());
    }

    @Test
    void noLocalRestartWhileAManagerAnswers() {
        begin(task(RestartPolicy.Condition.ANY, 0));
        host.engine().kill("web.1.t1");
        world.run(30_000);
        assertEquals("0 FAILED", reportedStatus());
        assertEquals(1, host.engine().starts("web.1.t1"));
    }

    @Test
    void shortSilenceCausesNoLocalRestart() {
        begin(task(RestartPolicy.Condition.ANY, 0));
        world.cut(host, true);
        world.run(1_000);
        world.cut(host, false);
        world.run(1_000);
        assertFalse(host.events().stream().anyMatch(AgentEvent.ManagersLost.class::isInstance));
    }

    /// Only one heartbeat a second tells the leader that the node is there, so the cut may begin
    /// almost a second after the last one.
    @Test
    void nodeIsNotLostInACutOfTwoSecondsWheneverItBegins() {
        int lost = 0;
        for (int phase = 0; phase < 50; phase++) {
            world.run(5_000 + 20 * phase);
            long before = sessions();
            world.cut(host, true);
            world.run(2_000);
            world.cut(host, false);
            world.run(3_000);
            lost += sessions() == before ? 0 : 1;
        }
        assertEquals(0, lost);
    }

    private long sessions() {
        return host.events().stream().filter(AgentEvent.SessionGranted.class::isInstance).count();
    }

    @Test
    void conditionNonePreventsLocalRestarts() {
        begin(task(RestartPolicy.Condition.NONE, 0));
        cutOff();
        host.engine().kill("web.1.t1");
        world.run(30_000);
        assertTrue(AgentWorld.runningContainers(host).isEmpty());
    }

    @Test
    void attemptsAreCountedOverRuns() {
        begin(task(RestartPolicy.Condition.ON_FAILURE, 2));
        cutOff();
        for (int kill = 0; kill < 4; kill++) {
            host.engine().kill("web.1.t1");
            world.run(10_000);
        }
        assertEquals(3, host.engine().starts("web.1.t1"));
        world.cut(host, false);
        world.run(3_000);
        assertEquals("2 FAILED", reportedStatus());
    }

    @Test
    void attemptsOfEarlierTasksCountAlsoAfterARestartOfTheDaemon() {
        begin(task(RestartPolicy.Condition.ANY, 3).withDesired(TaskState.READY));
        Task prepared = world.task("t1");
        world.change(List.of(new Change.Update(prepared.withDesired(TaskState.RUNNING)
                .withStatus(prepared.status().withAttempts(2)))));
        world.run(2_000);
        cutOff();
        for (int kill = 0; kill < 3; kill++) {
            world.killAgent(host);
            world.startAgent(host);
            host.engine().kill("web.1.t1");
            world.run(15_000);
        }
        assertEquals(2, host.engine().starts("web.1.t1"));
        world.cut(host, false);
        world.run(10_000);
        assertEquals(3, world.task("t1").status().attempts());
    }

    @Test
    void restartAfterAnInterruptionUsesNoAttempt() {
        Task task = task(RestartPolicy.Condition.ANY, 1);
        TaskStatus failed = task.status().ended(task.createdAt(), TaskState.FAILED, "255");
        assertEquals(1, LocalRestarts.attemptsAfter(task, failed));
        assertEquals(0, LocalRestarts.attemptsAfter(task,
                failed.withProblem(Problem.Kind.INTERRUPTED.of("255"))));
    }

    @Test
    void jobsAndStoppedTasksAreNotRestartedLocally() {
        Task job = TestObjects.task("t1", "n1", "run");
        begin(new Task(job.id(), job.version(), job.createdAt(), job.updatedAt(), job.labels(),
                job.spec(), job.serviceId(), job.slot(), job.nodeId(), job.status(),
                TaskState.RUNNING, Optional.of(new Version(1)), job.serviceName(),
                job.serviceLabels(), job.endpoint(), job.specVersion(), Version.NONE));
        Task stopped = TestObjects.task("t2", "n1", "stubborn");
        world.change(List.of(new Change.Create(stopped)));
        world.run(1_000);
        world.change(List.of(new Change.Update(world.task("t2").withDesired(
                TaskState.SHUTDOWN))));
        world.run(200);
        cutOff();
        host.engine().kill("web.1.t1");
        world.run(60_000);
        assertTrue(AgentWorld.runningContainers(host).isEmpty());
    }

    @Test
    void restartedDaemonStartsItsTasksWithoutAManager() {
        begin(task(RestartPolicy.Condition.ANY, 0));
        world.killAgent(host);
        world.cut(host, true);
        host.engine().kill("web.1.t1");
        world.run(5_000);
        world.startAgent(host);
        world.run(10_000);
        assertEquals(1, AgentWorld.runningContainers(host).size());
        world.cut(host, false);
        world.run(5_000);
        assertEquals("1 RUNNING", reportedStatus());
        assertEquals(2, host.engine().starts("web.1.t1"));
    }

    @Test
    void runIsKnownAfterARestartThatLostIt() {
        begin(task(RestartPolicy.Condition.ANY, 0));
        cutOff();
        host.engine().kill("web.1.t1");
        world.run(10_000);
        world.killAgent(host);
        world.wipeDisk(host);
        world.cut(host, false);
        world.startAgent(host);
        world.run(5_000);
        assertEquals("1 RUNNING", reportedStatus());
        assertEquals(2, host.engine().starts("web.1.t1"));
    }

    @Test
    void unansweredHeartbeatOpensANewLinkAfterHalfASecond() {
        world.run(3_000);
        long sent = heartbeats();
        world.cut(host, true);
        world.run(1_400);
        world.cut(host, false);
        world.run(600);
        assertTrue(heartbeats() >= sent + 3, "the new link is tried with a heartbeat at once");
        assertEquals(1, host.events().stream()
                .filter(AgentEvent.SessionGranted.class::isInstance).count());
    }

    @Test
    void newLeaderGetsTheSessionAndTheStatusesThatTheOldOneLost() {
        begin(task(RestartPolicy.Condition.ANY, 0));
        host.engine().kill("web.1.t1");
        world.run(15);
        world.replaceLeader();
        assertEquals("0 RUNNING", reportedStatus(), "the old leader had not committed the failure");
        world.run(2_000);
        assertEquals("0 FAILED", reportedStatus());
        assertEquals(2, host.events().stream()
                .filter(AgentEvent.SessionGranted.class::isInstance).count());
    }

    @Test
    void assignmentsMissedOnADeadLinkAreSentAgain() {
        begin(task(RestartPolicy.Condition.ANY, 0));
        world.cut(host, true);
        world.change(List.of(new Change.Create(TestObjects.task("t2", "n1", "run"))));
        world.run(1_000);
        world.cut(host, false);
        world.change(List.of(new Change.Create(TestObjects.task("t3", "n1", "run"))));
        world.run(2_000);
        assertEquals(3, AgentWorld.runningContainers(host).size());
    }

    @Test
    void descriptionThatChangedOnADeadLinkIsSentAgain() {
        begin(task(RestartPolicy.Condition.ANY, 0));
        world.cut(host, true);
        host.engine().down(world.now(), 60_000, false, false);
        world.run(1_200);
        world.cut(host, false);
        world.run(2_000);
        assertFalse(world.view().node(host.id()).orElseThrow().engineError().isEmpty());
    }

    @Test
    void finalRefusalEndsRegistration() {
        begin(task(RestartPolicy.Condition.ANY, 0));
        world.change(List.of(Change.Delete.of(world.view().node(host.id()).orElseThrow())));
        world.run(1_000);
        long registered = registrations();
        world.run(60_000);
        assertEquals(registered, registrations());
        assertTrue(host.events().stream().anyMatch(event ->
                event instanceof AgentEvent.SessionRefused refused && !refused.again()));
    }

    @Test
    void noLocalRestartOnARemovedNode() {
        begin(task(RestartPolicy.Condition.ANY, 0));
        world.change(List.of(Change.Delete.of(world.view().node(host.id()).orElseThrow())));
        world.run(1_000);
        host.engine().kill("web.1.t1");
        world.run(60_000);
        assertEquals(1, host.engine().starts("web.1.t1"));
        assertFalse(host.events().stream().anyMatch(AgentEvent.ManagersLost.class::isInstance));
    }

    @Test
    void eachStatusIsSentUntilItIsStored() {
        begin(task(RestartPolicy.Condition.ANY, 0));
        world.run(1_000);
        long sent = statuses();
        world.run(20_000);
        assertEquals(sent, statuses());
        assertEquals(TaskState.RUNNING, world.task("t1").state());
    }

    private void cutOff() {
        world.cut(host, true);
        world.run(4_000);
    }

    private long heartbeats() {
        return host.sent().stream().filter(AgentMessage.Heartbeat.class::isInstance).count();
    }

    private long registrations() {
        return host.sent().stream().filter(AgentMessage.Register.class::isInstance).count();
    }

    private long statuses() {
        return host.sent().stream().filter(AgentMessage.UpdateTaskStatus.class::isInstance).count();
    }

    private String reportedStatus() {
        Task task = world.view().task(new TaskId("t1")).orElseThrow();
        return task.status().run() + " " + task.state();
    }

    private void begin(Task task) {
        world.run(1_000);
        world.change(List.of(new Change.Create(task)));
        world.run(1_000);
    }

    private static Task task(RestartPolicy.Condition condition, long attempts) {
        return TestObjects.task("t1", "n1", TestObjects.container("busybox", "run"),
                new RestartPolicy(Optional.of(condition), Optional.of(5 * SECOND),
                        Optional.of(attempts), Optional.empty()));
    }
}
