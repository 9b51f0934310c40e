package swarm.io.transport;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import swarm.core.model.NodeId;
import swarm.core.protocol.AgentMessage;

/// The manager's wait for a node that delivers a stream.
class StreamBrokerTest {
    private static final NodeId NODE = new NodeId("n1");

    @Test
    void waitEndsWhenAllAskedNodesHaveRefused() throws IOException {
        AgentLinks agents = new AgentLinks(_ -> { });
        agents.connectLocalAgent(NODE, "").send("boot".getBytes(StandardCharsets.US_ASCII));
        while (!agents.send(NODE, new AgentMessage.SendImage("", "", "", false))) {
            Thread.onSpinWait();
        }
        StreamBroker broker = new StreamBroker(() -> "", agents, new Random(1));
        assertFalse(broker.receive(List.of(NODE, new NodeId("away")), (stream, addr) -> {
            broker.refuse(NODE, stream);
            return new AgentMessage.SendImage(stream, addr, "app", false);
        }, Long.MAX_VALUE, _ -> { }));
        agents.close();
    }
}
