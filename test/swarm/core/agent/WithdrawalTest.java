package swarm.core.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import sim.TestObjects;
import sim.worlds.AgentWorld;
import swarm.core.model.Service;
import swarm.core.model.ServiceId;
import swarm.core.model.TaskNetwork;
import swarm.core.model.TaskState;
import swarm.core.model.Version;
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
        return new Change.Create(TestObjects.task(task, node, "run").withNetworks(List.of(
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
