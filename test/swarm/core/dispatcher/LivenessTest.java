package swarm.core.dispatcher;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;
import swarm.core.model.NodeId;

/// A new leader and the nodes that have not contacted it yet.
class LivenessTest {
    private static final NodeId LOST = new NodeId("lost");
    private final Liveness liveness = new Liveness();

    /// A thousand nodes need some seconds after all managers have restarted.
    @Test
    void nodeHasMoreTimeWhileOthersRegister() {
        come(8);
        assertEquals(List.of(), liveness.silent(8_000 + 1_999));
        assertEquals(List.of(LOST), liveness.silent(8_000 + 2_000));
    }

    @Test
    void butNotForEver() {
        come(40);
        assertEquals(List.of(LOST), liveness.silent(40_000));
    }

    /// A single node that arrives within a second does not delay the loss of the others.
    @Test
    void nodeOfASmallSwarmIsDownAfterThreeHeartbeats() {
        come(1);
        assertEquals(List.of(), liveness.silent(3_499));
        assertEquals(List.of(LOST), liveness.silent(3_500));
    }

    /// The node's record may change while it is down, and it may leave.
    @Test
    void orphanTimeoutBeginsOnce() {
        liveness.down(LOST, 0);
        liveness.down(LOST, 3_600_000);
        assertEquals(List.of(LOST), liveness.downForADay(24 * 3_600_000L));
    }

    /// Lets one node per second arrive and stay, while another one never does.
    private void come(int nodes) {
        liveness.unheard(LOST, 0, 1_000);
        for (int i = 1; i <= nodes; i++) {
            liveness.unheard(new NodeId("n" + i), 0, 1_000);
        }
        for (int second = 1; second <= nodes; second++) {
            for (int i = 1; i <= second; i++) {
                liveness.heard(new NodeId("n" + i), second * 1_000L, 1_000);
            }
        }
    }
}
