package swarm.core.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import sim.TestObjects;
import sim.worlds.AgentWorld;
import swarm.core.model.Node;
import swarm.core.model.TaskState;
import swarm.core.store.Change;

/// A node whose daemon announces its stop keeps its tasks for 30 s.
class OrderlyStopTest {
    private final AgentWorld world = new AgentWorld(new Random(1), List.of("n1"));
    private final AgentWorld.Host host = world.host("n1");

    @BeforeEach
    void taskRuns() {
        world.run(1_000);
        world.change(List.of(new Change.Create(TestObjects.task("t1", "n1", "run"))));
        world.run(2_000);
    }

    @Test
    void nodeKeepsItsTasksForThirtySecondsAndGetsNoNewOnes() {
        long begun = world.now();
        world.stopAgent(host);
        assertTrue(world.now() - begun < 200);
        assertFalse(node().schedulable());
        world.run(29_500);
        assertFalse(node().invalid());
        world.run(1_000);
        assertEquals(new Node.Status(Node.State.DOWN, "its daemon was stopped", "10.0.0.1"),
                node().status());
    }

    @Test
    void nextLeaderKnowsOfTheStop() {
        world.stopAgent(host);
        world.replaceLeader();
        world.run(29_500);
        assertFalse(node().invalid());
        world.run(1_000);
        assertTrue(node().invalid());
    }

    @Test
    void stopDuringAnElectionIsAnnouncedToTheNextLeader() {
        world.holdElection(1_000);
        world.stopAgent(host);
        world.run(29_000);
        assertFalse(node().invalid());
    }

    @Test
    void restartedNodeHasTheUsualDeadlineAgain() {
        world.stopAgent(host);
        world.run(5_000);
        world.startAgent(host);
        world.run(500);
        assertEquals(new Node.Status(Node.State.READY, "", "10.0.0.1"), node().status());
        world.killAgent(host);
        world.run(4_000);
        assertTrue(node().invalid());
    }

    @Test
    void nodeWhoseEngineStoppedFirstGetsNoTime() {
        host.engine().muteEvents(true);
        host.engine().down(world.now(), 60_000, false, true);
        world.stopAgent(host);
        world.run(4_000);
        assertTrue(node().invalid());
    }

    @Test
    void containerThatEndedUnseenIsReportedBeforeTheStop() {
        host.engine().muteEvents(true);
        host.engine().kill("web.1.t1");
        world.stopAgent(host);
        assertEquals(TaskState.FAILED, world.task("t1").state());
    }

    @Test
    void nodeWithoutManagersStopsAtOnce() {
        world.cut(host, true);
        world.run(5_000);
        long begun = world.now();
        world.stopAgent(host);
        assertEquals(begun, world.now());
    }

    private Node node() {
        return world.view().node(host.id()).orElseThrow();
    }
}
