package swarm.io.transport;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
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
    /// The message without networks ends with these bytes. The lists are inserted before them.
    private static final byte[] END = {'}', '}'};

    /// The updates that some message or the leader still has. Guarded by this.
    private final Map<Object, byte[]> updates = new WeakHashMap<>();

    /// Returns the same as [AgentMessage.ToAgent#toBytes].
    byte[] encode(AgentMessage.ToAgent message, int release) {
        return release == Since.RELEASE && message instanceof AgentMessage.Networks networks
                ? encode(networks) : whole(message, release);
    }

    private byte[] whole(AgentMessage.ToAgent message, int release) {
        return release == Since.RELEASE && message instanceof AgentMessage.PortBackends
                ? once(message, () -> message.toBytes(release)) : message.toBytes(release);
    }

    private byte[] encode(AgentMessage.Networks message) {
        byte[] empty = new AgentMessage.Networks(message.all(), message.port(), List.of())
                .toBytes(Since.RELEASE);
        List<byte[]> parts = new ArrayList<>();
        addList("Networks", message.networks(), parts);
        addList("VirtualIps", message.virtualIps(), parts);
        int listBytes = parts.stream().mapToInt(part -> part.length).sum();
        ByteBuffer frame = ByteBuffer.allocate(empty.length + listBytes)
                .put(empty, 0, empty.length - END.length);
        parts.forEach(frame::put);
        return frame.put(END).array();
    }

    /// Adds the parts of a field, unless its list is empty.
    private void addList(String field, List<? extends Record> items, List<byte[]> parts) {
        if (items.isEmpty()) {
            return;
        }
        parts.add((",\"" + field + "\":[").getBytes(StandardCharsets.US_ASCII));
        for (Record item : items) {
            parts.add(once(item, () -> RecordCodec.toBytes(item, JsonView.LOG)));
            parts.add(new byte[] {','});
        }
        parts.set(parts.size() - 1, new byte[] {']'});
    }

    private synchronized byte[] once(Object update, Supplier<byte[]> encoding) {
        return updates.computeIfAbsent(update, _ -> encoding.get());
    }
}
