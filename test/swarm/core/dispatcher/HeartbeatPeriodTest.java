package swarm.core.dispatcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import sim.TestObjects;
import swarm.core.model.Node;
import swarm.core.protocol.AgentMessage;
import swarm.core.protocol.TestMessages;
import swarm.core.store.Change;

/// The heartbeat period of a swarm that grows, shrinks and changes its leader.
class HeartbeatPeriodTest extends DispatcherFixture {
    private void growTo(int nodes) {
        for (int i = latestView.nodes().size(); i < nodes; i++) {
            change(new Change.Create(TestObjects.node("more" + i, Node.State.DOWN)));
        }
        settle();
    }

    /// Sends a heartbeat, and returns the period in its answer.
    private long beat(String session) {
        receive(N1, TestMessages.heartbeat(session));
        return ((AgentMessage.HeartbeatAck) settle().getFirst()).heartbeatMs();
    }

    private void assertDownAfter(long ms) {
        pass(ms - 1);
        assertFalse(node(latestView).down());
        pass(1);
        assertTrue(node(latestView).down());
    }

    @Test
    void fiftyNodesKeepThePeriodOfTheSettings() {
        growTo(50);
        assertEquals(1_000, beat(register()));
        assertDownAfter(3_500);
    }

    @Test
    void periodGrowsWithTheNodesUpToDockers() {
        String session = register();
        growTo(200);
        assertEquals(4_000, beat(session));
        growTo(300);
        assertEquals(5_000, beat(session));
        assertDownAfter(17_500);
    }

    @Test
    void newLeaderWaitsForTheLongPeriod() {
        growTo(200);
        register();
        startLeader();
        assertDownAfter(14_000);
    }

    @Test
    void shorterPeriodAppliesOnlyOnceTheAgentHasIt() {
        growTo(200);
        String session = register();
        latestView.nodes().stream().filter(Node::down).map(Change.Delete::of).forEach(this::change);
        pass(13_000);
        assertEquals(1_000, beat(session));
        assertDownAfter(3_500);
    }
}
