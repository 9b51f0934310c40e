package swarm.core.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sim.TestObjects;
import sim.worlds.AgentWorld;
import swarm.core.model.TaskState;
import swarm.core.store.Change;

/// The tasks of a node whose host or engine has stopped with its containers.
class BootTest {
    private static final String NAME = "web.1.t1";

    private final AgentWorld world = new AgentWorld(new Random(1), List.of("n1"));
    private final AgentWorld.Host host = world.host("n1");

    @Test
    void taskDoesNotRunAgainAfterABootWithoutAManagerHoweverOftenTheDaemonStarts() {
        begin("run", 2_000);
        world.cut(host, true);
        reboot();
        world.run(30_000);
        restartDaemon();
        world.run(30_000);
        assertEquals(1, host.engine().starts(NAME));
    }

    @Test
    void taskWhoseNodeHasLeftAndJoinedIsInterrupted() {
        begin("run", 2_000);
        world.killAgent(host);
        world.wipeDisk(host);
        host.engine().removeByHand(NAME);
        world.startAgent(host);
        world.run(3_000);
        assertEquals(TaskState.FAILED, world.task("t1").state());
        assertFalse(world.task("t1").endedByItself());
    }

    @Test
    void nodeWithoutAManagerSaysWhyItsTasksWait() {
        begin("run", 2_000);
        world.cut(host, true);
        world.run(10_000);
        assertEquals("no leader answers this node", host.problems(world.now()));
        reboot();
        world.run(10_000);
        assertEquals("no leader answers this node, and after a boot its tasks wait "
                + "until one assigns them again", host.problems(world.now()));
        world.cut(host, false);
        world.run(3_000);
        assertEquals("", host.problems(world.now()));
    }

    /// The task is saved when the host stops, and has no container yet.
    @Test
    void taskThatWasAboutToStartWaitsForAManagerAfterABoot() {
        world.run(1_000);
        world.change(List.of(new Change.Create(TestObjects.task("t1", "n1", "run"))));
        world.run(10);
        world.cut(host, true);
        reboot();
        world.run(30_000);
        assertEquals(0, host.engine().starts(NAME));
        world.cut(host, false);
        world.run(3_000);
        assertEquals(TaskState.RUNNING, world.task("t1").state());
    }

    @Test
    void confirmationLastsForTheRestOfTheBoot() {
        begin("run", 2_000);
        reboot();
        world.run(3_000);
        world.cut(host, true);
        restartDaemon();
        world.run(15_000);
        assertEquals(2, host.engine().starts(NAME));
    }

    @Test
    void runningDaemonRestartsTasksWithoutAManagerAfterItsEngineHasStopped() {
        begin("run", 2_000);
        world.cut(host, true);
        host.engine().down(world.now(), 3_000, false, true);
        world.run(15_000);
        assertEquals(2, host.engine().starts(NAME));
    }

    /// After 200 ms the task runs, and that status is not saved yet.
    @ParameterizedTest
    @ValueSource(longs = {200, 2_000})
    void exitWithZeroAtARebootIsAFailure(long afterMs) {
        begin("run polite", afterMs);
        reboot();
        world.run(3_000);
        assertInterrupted();
    }

    /// The engine is back before the agent has asked the kernel, or it has held the agent's calls.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void exitWithZeroAtAQuickRestartOfTheEngineIsAFailure(boolean hangs) {
        begin("run polite", 2_000);
        host.engine().down(world.now(), 500, hangs, true);
        world.run(3_000);
        assertInterrupted();
    }

    @Test
    void jobThatARebootHasEndedStaysFailedUntilThatIsReported() {
        begin("run polite", 2_000);
        world.change(List.of(new Change.Update(world.task("t1").withDesired(TaskState.COMPLETE))));
        world.run(1_000);
        world.cut(host, true);
        reboot();
        world.run(3_000);
        restartDaemon();
        world.cut(host, false);
        world.run(3_000);
        assertInterrupted();
    }

    @Test
    void taskThatEndsWhileOnlyTheDaemonIsAwayHasCompleted() {
        begin("exit 0 1000", 200);
        world.killAgent(host);
        world.run(2_000);
        world.startAgent(host);
        world.run(2_000);
        assertEquals(TaskState.COMPLETE, world.task("t1").state());
    }

    @Test
    void taskThatCompletedJustBeforeARebootStaysComplete() {
        begin("exit 0 1200", 1_500);
        assertEquals(TaskState.COMPLETE, world.task("t1").state());
        reboot();
        world.run(3_000);
        assertEquals(TaskState.COMPLETE, world.task("t1").state());
    }

    private void assertInterrupted() {
        assertEquals(TaskState.FAILED, world.task("t1").state());
        assertTrue(world.task("t1").status().err().contains("its host or engine was stopped"));
    }

    private void begin(String args, long ms) {
        world.run(1_000);
        world.change(List.of(new Change.Create(TestObjects.task("t1", "n1", args.split(" ")))));
        world.run(ms);
    }

    private void reboot() {
        world.killAgent(host);
        host.engine().down(world.now(), 1, false, true);
        host.engine().powerOff(world.now());
        world.run(1_000);
        world.startAgent(host);
    }

    private void restartDaemon() {
        world.killAgent(host);
        world.startAgent(host);
    }
}
