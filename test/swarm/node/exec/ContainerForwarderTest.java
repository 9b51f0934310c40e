package swarm.node.exec;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import swarm.core.api.ApiResponse;
import swarm.core.model.NodeId;
import swarm.core.protocol.RpcRequest;
import swarm.core.scheduler.LeaderFixture;
import swarm.io.transport.AgentLinks;
import swarm.io.transport.StreamBroker;
import swarm.io.wire.AccessRules;
import swarm.io.wire.Protocol;
import swarm.node.membership.RpcDecision;

/// Why the leader does not connect a client to a task's container.
final class ContainerForwarderTest {
    private final LeaderFixture leader = new LeaderFixture(List::of);
    private final NodeId node = leader.node("n1");
    private final AgentLinks agents = new AgentLinks(_ -> { });

    private String refusal() throws IOException {
        StreamBroker broker = new StreamBroker(() -> "", agents, _ -> false, new Random(1));
        ApiResponse answer = new ContainerForwarder(broker)
                .connect(leader.view, node, node, _ -> { });
        return answer.status() + " " + answer.message();
    }

    @Test void nodeWithoutALinkIsNamed() throws IOException {
        assertEquals("503 cannot reach the task's container: node n1 is not available; see "
                + "`swarm node ls`", refusal());
    }

    @Test void onlyAManagerMayAsk() {
        for (AccessRules.PeerStatus status : AccessRules.PeerStatus.values()) {
            assertEquals(status == AccessRules.PeerStatus.MANAGER, RpcDecision.refusal(Protocol.ASK,
                    new RpcRequest.ReachContainer(node), status).isEmpty(), status.name());
        }
    }
}
