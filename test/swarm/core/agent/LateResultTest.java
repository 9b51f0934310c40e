package swarm.core.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import sim.TestObjects;
import sim.worlds.AgentWorld;
import swarm.core.model.RestartPolicy;
import swarm.core.model.TaskState;
import swarm.core.store.Change;

/// An exit with 0 around the order to stop: it is a result only if the stop did not cause it.
class LateResultTest {
    private final AgentWorld world = new AgentWorld(new Random(1), List.of("n1"));
    private final AgentWorld.Host host = world.host("n1");

    @Test
    void taskHasCompletedAlthoughTheOrderToStopComesBeforeItsInspection() {
        begin("exit", "0", "3000");
        world.killAgent(host);
        world.run(2_000);
        orderStop();
        host.engine().down(world.now(), 2_000, true, false);
        world.startAgent(host);
        world.run(10_000);
        assertEquals(TaskState.COMPLETE, world.task("t1").state());
    }

    @Test
    void stoppedTaskHasNotCompletedWheneverItsDaemonRestarts() {
        for (long ms = 0; ms < 300; ms += 5) {
            assertEquals(TaskState.SHUTDOWN, new LateResultTest().stopAndRestartAfter(ms),
                    "after " + ms + " ms");
        }
    }

    private TaskState stopAndRestartAfter(long ms) {
        begin("run", "polite");
        orderStop();
        world.run(ms);
        world.killAgent(host);
        world.run(1_000);
        world.startAgent(host);
        world.run(3_000);
        return world.task("t1").state();
    }

    private void begin(String... args) {
        RestartPolicy onFailure = new RestartPolicy(Optional.of(RestartPolicy.Condition.ON_FAILURE),
                Optional.empty(), Optional.empty(), Optional.empty());
        world.run(1_000);
        world.change(List.of(new Change.Create(
                TestObjects.task("t1", "n1", TestObjects.container("busybox", args), onFailure))));
        world.run(2_000);
    }

    private void orderStop() {
        world.change(List.of(new Change.Update(world.task("t1").withDesired(TaskState.SHUTDOWN))));
    }
}
