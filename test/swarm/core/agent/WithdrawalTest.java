package swarm.core.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import sim.SimContainer;
import sim.SimEngine;
import sim.TestObjects;
import sim.worlds.AgentWorld;
import swarm.core.engine.Container;
import swarm.core.model.Service;
import swarm.core.model.ServiceId;
import swarm.core.model.Task;
import swarm.core.model.TaskNetwork;
import swarm.core.model.TaskState;
import swarm.core.model.Version;
import swarm.core.protocol.AgentMessage;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.store.Change;

/// When a task on n1 stops that node n2 leads clients to.
class WithdrawalTest {
    private final AgentWorld world = new AgentWorld(new Random(1), List.of("n1", "n2"));
    private final AgentWorld.Host other = world.host("n2");

    @BeforeEach
    void tasksRunOnOneNetwork() {
        world.run(1_000);
        Service service = new Service(new ServiceId("service"), Version.NONE, Instant.EPOCH,
                Instant.EPOCH, LeaderFixture.spec("service", ""), Optional.empty(),
                Service.Endpoint.NONE, Optional.empty(), Optional.empty(), Version.NONE);
        world.change(List.of(new Change.Create(service), create("t1", "n1", "10.0.1.11/24"),
                create("t2", "n2", "10.0.1.12/24")));
        world.run(3_000);
        assertEquals(TaskState.RUNNING, world.task("t1").state());
    }

    private static Change create(String task, String node, String address) {
        return create(TestObjects.task(task, node, "run"), address);
    }

    private static Change create(Task task, String address) {
        return new Change.Create(task.withNetworks(List.of(
                new TaskNetwork(TestObjects.network("front", 1, false), List.of(address)))));
    }

    private void shutDown() {
        world.change(List.of(new Change.Update(world.task("t1").withDesired(TaskState.SHUTDOWN))));
    }

    private void assertStopsBetween(long earliestMs, long latestMs) {
        world.run(earliestMs);
        assertEquals(1, AgentWorld.runningContainers(world.host("n1")).size(), "too early");
        world.run(latestMs - earliestMs);
        assertTrue(AgentWorld.runningContainers(world.host("n1")).isEmpty(), "too late");
    }

    /// Returns whether n2 was last told to send clients to the task.
    private boolean isRouted(String task) {
        return other.received().stream().filter(AgentMessage.Networks.class::isInstance)
                .flatMap(message -> ((AgentMessage.Networks) message).networks().stream())
                .flatMap(network -> network.endpoints().stream())
                .filter(endpoint -> endpoint.task().text().equals(task)).toList().getLast()
                .running();
    }

    /// Starts a task that ignores its stop signal, and has its next probe fail.
    private SimContainer becomeUnhealthy() {
        world.change(List.of(
                create(TestObjects.task("t3", "n1", "well", "100", "stubborn"), "10.0.1.13/24")));
        world.run(3_000);
        assertTrue(isRouted("t3"));
        SimEngine engine = world.host("n1").engine();
        SimContainer container = engine.byNameOrId("web.1.t3").orElseThrow();
        container.health = Optional.of(Container.Health.UNHEALTHY);
        engine.pause("web.1.t3", false);
        return container;
    }

    @Test
    void unhealthyTaskLosesItsClientsBeforeItHasStopped() {
        SimContainer container = becomeUnhealthy();
        world.run(500);
        assertTrue(container.stopping);
        assertFalse(isRouted("t3"));
        assertEquals(TaskState.RUNNING, world.task("t3").state(), "no second writer starts");
    }

    @Test
    void taskWithoutClientsEndsAsUnhealthyThoughItRecoversWhileItsDaemonRestarts() {
        SimContainer container = becomeUnhealthy();
        world.run(500);
        world.killAgent(world.host("n1"));
        container.health = Optional.of(Container.Health.HEALTHY);
        world.startAgent(world.host("n1"));
        world.run(15_000);
        assertEquals("task: non-zero exit (137): dockerexec: unhealthy container",
                world.task("t3").status().err());
    }

    @Test
    void taskStopsASecondAfterAllNodesHaveAppliedTheirTables() {
        shutDown();
        assertStopsBetween(1_000, 1_500);
    }

    @Test
    void taskWaitsForANodeWhoseKernelIsLate() {
        world.delayKernel(other, 4_000);
        long index = world.view().index();
        shutDown();
        assertStopsBetween(5_000, 5_500);
        assertTrue(world.view().index() <= index + 2, "only the task's changes are in the log");
    }

    @Test
    void taskWaitsForANodeWhoseMessagesAreLost() {
        world.cut(other, true);
        shutDown();
        world.run(1_500);
        world.cut(other, false);
        assertStopsBetween(1_000, 4_000);
    }

    @Test
    void taskWaitsTenSecondsAtMost() {
        world.delayKernel(other, 60_000);
        shutDown();
        assertStopsBetween(10_000, 10_500);
    }

    @Test
    void nodeThatIsDownIsNotAwaited() {
        world.killAgent(other);
        shutDown();
        assertStopsBetween(3_000, 5_000);
    }

    @Test
    void newLeaderWaitsForTheLateNodeToo() {
        world.delayKernel(other, 4_000);
        shutDown();
        world.run(500);
        world.replaceLeader();
        assertStopsBetween(5_000, 7_000);
    }

    @Test
    void newLeaderWaitsForANodeThatItHasNotHeardYet() {
        shutDown();
        world.cut(other, true);
        world.run(100);
        world.replaceLeader();
        assertStopsBetween(3_000, 6_000);
    }
}
