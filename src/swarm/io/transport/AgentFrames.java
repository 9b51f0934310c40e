package swarm.io.transport;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.function.Supplier;
import swarm.core.protocol.AgentMessage;
import swarm.json.JsonView;
import swarm.json.RecordCodec;
import swarm.json.Since;

/// Encodes a manager's messages to agents. The update of a network or of the ports goes to many
/// nodes, and is encoded once. Otherwise that would be most of the leader's work when tasks move,
/// and the answers to heartbeats would wait behind it. Any thread may call it.
final class AgentFrames {
    /// The message without networks ends with these bytes. The list is inserted before them.
    private static final byte[] END = {'}', '}'};
    private static final byte[] FIELD = ",\"Networks\":".getBytes(StandardCharsets.US_ASCII);

    /// The updates that some message or the leader still has. Guarded by this.
    private final Map<Object, byte[]> updates = new WeakHashMap<>();

    /// Returns the same as [AgentMessage.ToAgent#toBytes].
    byte[] encode(AgentMessage.ToAgent message, int release) {
        return release == Since.RELEASE
                && message instanceof AgentMessage.Networks(boolean all, long port, var networks)
                && !networks.isEmpty() ? encode(all, port, networks) : whole(message, release);
    }

    private byte[] whole(AgentMessage.ToAgent message, int release) {
        return release == Since.RELEASE && message instanceof AgentMessage.PortBackends
                ? once(message, () -> message.toBytes(release)) : message.toBytes(release);
    }

    private byte[] encode(boolean all, long port, List<AgentMessage.NetworkUpdate> networks) {
        byte[] empty = new AgentMessage.Networks(all, port, List.of()).toBytes(Since.RELEASE);
        List<byte[]> items = networks.stream().map(update ->
                once(update, () -> RecordCodec.toBytes(update, JsonView.LOG))).toList();
        int listBytes = 1 + items.stream().mapToInt(item -> 1 + item.length).sum();
        ByteBuffer frame = ByteBuffer.allocate(empty.length + FIELD.length + listBytes)
                .put(empty, 0, empty.length - END.length).put(FIELD);
        byte before = '[';
        for (byte[] item : items) {
            frame.put(before).put(item);
            before = ',';
        }
        return frame.put((byte) ']').put(END).array();
    }

    private synchronized byte[] once(Object update, Supplier<byte[]> encoding) {
        return updates.computeIfAbsent(update, _ -> encoding.get());
    }
}
