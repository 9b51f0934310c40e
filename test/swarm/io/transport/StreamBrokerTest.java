package swarm.io.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import e2e.Lab;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import swarm.core.model.NodeId;
import swarm.core.protocol.AgentMessage;
import swarm.io.wire.FrameChannel;

/// The manager's wait for a node that delivers a stream. Each test begins when two nodes were
/// asked: one has received the request, and the other has no link.
@Timeout(60)
class StreamBrokerTest {
    private static final NodeId NODE = new NodeId("n1");
    private static final NodeId AWAY = new NodeId("away");

    private final AgentLinks agents = new AgentLinks(_ -> { });
    /// The broker's look at the nodes waits until a test completes this.
    private final CompletableFuture<Boolean> isDown = new CompletableFuture<>();
    private final StreamBroker broker =
            new StreamBroker(() -> "", agents, _ -> isDown.join(), new Random(1));
    private final FutureTask<Boolean> delivered = new FutureTask<>(() ->
            broker.receive(List.of(AWAY, NODE),
                    (stream, addr) -> new AgentMessage.SendImage(stream, addr, "app", false),
                    Long.MAX_VALUE, _ -> { }));
    private FrameChannel link;
    private AgentMessage.SendImage request;

    @BeforeEach
    void ask() throws Exception {
        link = connect(NODE);
        Lab.await("the node has a link", () -> broker.reaches(NODE));
        Thread.startVirtualThread(delivered);
        request = (AgentMessage.SendImage) AgentMessage.ToAgent.fromBytes(link.receive());
    }

    @AfterEach
    void close() {
        isDown.complete(false);
        delivered.cancel(true);
        link.close();
        agents.close();
    }

    @Test
    void waitEndsWhenAllAskedNodesHaveRefused() throws Exception {
        broker.refuse(NODE, request.stream());
        broker.refuse(AWAY, request.stream());
        assertFalse(delivered.get());
    }

    @Test
    void waitEndsWhenTheNodeLosesItsLink() throws Exception {
        isDown.complete(false);
        link.close();
        assertFalse(delivered.get());
    }

    @Test
    void waitEndsWhenTheNodeIsDownThoughItsLinkIsOpen() throws Exception {
        isDown.complete(true);
        assertFalse(delivered.get());
    }

    @Test
    void requestIsRepeatedOnANewLink() throws Exception {
        assertEquals(request, AgentMessage.ToAgent.fromBytes(connect(NODE).receive()));
    }

    @Test
    void nodeThatConnectsRightAfterTheRequestGetsIt() throws Exception {
        try (FrameChannel late = connect(AWAY)) {
            assertEquals(request, AgentMessage.ToAgent.fromBytes(late.receive()));
        }
    }

    private FrameChannel connect(NodeId node) throws IOException {
        FrameChannel opened = agents.connectLocalAgent(node, "");
        opened.send("boot".getBytes(StandardCharsets.US_ASCII));
        return opened;
    }
}
