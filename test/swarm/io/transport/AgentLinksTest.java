package swarm.io.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import swarm.core.dispatcher.AgentId;
import swarm.core.manager.ManagerInput;
import swarm.core.model.NodeId;
import swarm.core.protocol.AgentMessage;
import swarm.core.protocol.TestMessages;
import swarm.io.wire.FrameChannel;
import swarm.json.Since;
import swarm.runtime.IoAction;

/// The order in which a manager learns of an agent's messages and of the ends of its links.
class AgentLinksTest {
    private static final AgentId AGENT = new AgentId(new NodeId("w1"), "boot");
    private static final AgentMessage.ToManager HEARTBEAT = TestMessages.heartbeat("s");

    /// A link with one heartbeat, whose reader waits for `delay` before it gets that.
    private static final class SlowLink implements FrameChannel {
        private final ArrayDeque<byte[]> frames = new ArrayDeque<>(List.of(
                AGENT.incarnation().getBytes(StandardCharsets.US_ASCII),
                HEARTBEAT.toBytes(Since.RELEASE), new byte[0]));
        private final IoAction delay;

        SlowLink(IoAction delay) {
            this.delay = delay;
        }

        @Override public byte[] receive() throws IOException {
            if (frames.size() == 2) {
                delay.run();
            }
            return frames.removeFirst();
        }

        @Override public void send(byte[] frame) { }

        @Override public void goodbye() { }

        @Override public String remoteAddress() {
            return "10.0.0.1";
        }

        @Override public void close() { }
    }

    @Test void killedAgentIsDisconnectedAlthoughItsOlderLinkIsReadLast() throws IOException {
        List<ManagerInput> inputs = new ArrayList<>();
        AgentLinks links = new AgentLinks(inputs::add);
        links.serve(AGENT.node(),
                new SlowLink(() -> links.serve(AGENT.node(), new SlowLink(() -> { }))));
        assertEquals(new ManagerInput.AgentDisconnected(AGENT), inputs.getLast(), "" + inputs);
    }
}
