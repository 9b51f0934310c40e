package swarm.core.dispatcher;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import org.junit.jupiter.api.Test;
import swarm.core.model.NodeId;

/// The problem of a node whose stored state is that of the former leader.
class UnheardNodeTest extends DispatcherFixture {
    @Test
    void newLeaderNamesAReadyNodeUntilItHasHeardIt() {
        NodeId leader = new NodeId("n2");
        register();
        startLeader();
        round();
        assertEquals("unheard", dispatcher.problems(leader, committed, now).get(N1).kind());
        register();
        assertEquals(Map.of(), dispatcher.problems(leader, committed, now));
    }
}
