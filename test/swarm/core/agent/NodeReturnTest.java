package swarm.core.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import sim.TestObjects;
import sim.worlds.AgentWorld;
import swarm.core.model.Node;
import swarm.core.model.Serving;
import swarm.core.model.TaskState;
import swarm.core.store.Change;

/// A task of a node that has been down serves again once the node has reported it.
class NodeReturnTest {
    private final AgentWorld world = new AgentWorld(new Random(1), List.of("n1"));
    private final AgentWorld.Host host = world.host("n1");

    @BeforeEach
    void taskRuns() {
        world.change(List.of(new Change.Create(TestObjects.task("t1", "n1", "run"))));
        world.run(3_000);
        assertEquals(Serving.YES, serving());
    }

    private Node node() {
        return world.view().node(host.id()).orElseThrow();
    }

    private Serving serving() {
        return Serving.of(world.task("t1"), node());
    }

    private void loseDaemon() {
        world.killAgent(host);
        world.run(60_000);
        assertEquals(Serving.LAST_RESORT, serving());
    }

    private void assertNeverServes(long ms) {
        for (long passed = 0; passed < ms; passed++) {
            world.run(1);
            assertNotEquals(Serving.YES, serving(), "after " + passed + " ms");
        }
    }

    @Test
    void taskThatHasSurvivedServesAgain() {
        loseDaemon();
        world.startAgent(host);
        world.run(3_000);
        assertEquals(Serving.YES, serving());
    }

    @Test
    void taskThatHasEndedUnseenNeverServesAgain() {
        loseDaemon();
        host.engine().kill("web.1.t1");
        world.startAgent(host);
        assertNeverServes(3_000);
        assertEquals(TaskState.FAILED, world.task("t1").state());
        assertTrue(node().hasReportedTasks());
    }

    @Test
    void taskDoesNotServeWhileTheEngineOfItsReturningNodeHangs() {
        loseDaemon();
        host.engine().down(world.now(), 20_000, true, true);
        world.startAgent(host);
        assertNeverServes(60_000);
        assertTrue(node().hasReportedTasks());
    }

    @Test
    void restartOfTheDaemonAndANewLeaderWithdrawNothing() {
        for (Runnable event : List.<Runnable>of(world::replaceLeader, this::restartDaemon)) {
            event.run();
            for (int ms = 0; ms < 5_000; ms++) {
                world.run(1);
                assertEquals(Serving.YES, serving());
            }
        }
    }

    private void restartDaemon() {
        world.killAgent(host);
        world.startAgent(host);
    }
}
