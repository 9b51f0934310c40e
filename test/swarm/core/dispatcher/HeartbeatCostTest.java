package swarm.core.dispatcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import org.junit.jupiter.api.Test;
import sim.TestObjects;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.protocol.AgentMessage;
import swarm.core.protocol.TestMessages;
import swarm.core.store.Change;

/// The cost of a heartbeat for the leader: thousands of nodes send one every second.
class HeartbeatCostTest extends DispatcherFixture {
    @Test
    void doesNotGrowWithTheSwarm() {
        String session = register();
        settle();
        long few = bytesOfAHeartbeat(session);
        for (int i = 0; i < 1_000; i++) {
            NodeId node = new NodeId("more" + i);
            change(new Change.Create(TestObjects.node(node.text(), Node.State.READY)));
            receive(node, new AgentMessage.Register(DESCRIPTION));
        }
        round();
        commit();
        do {
            dispatcher.nextMessages(committed, moment()).forEach(outgoing -> {
                if (outgoing.message() instanceof AgentMessage.AssignAll all) {
                    receive(outgoing.to().node(),
                            new AgentMessage.AssignmentsAck(all.session(), all.number()));
                }
            });
        } while (dispatcher.deadline() <= now);
        settle();
        long many = bytesOfAHeartbeat(session);
        assertTrue(many < 2 * few, many + " bytes, and " + few + " in a small swarm");
    }

    /// Returns the allocated memory, as the minimum of several tries.
    private long bytesOfAHeartbeat(String session) {
        ThreadMXBean memory = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long least = Long.MAX_VALUE;
        for (int i = 0; i < 20; i++) {
            long before = memory.getCurrentThreadAllocatedBytes();
            receive(N1, TestMessages.heartbeat(session));
            assertEquals(1, settle().size());
            least = Math.min(least, memory.getCurrentThreadAllocatedBytes() - before);
        }
        return least;
    }
}
