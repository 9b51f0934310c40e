package swarm.core.manager;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import swarm.core.model.NodeId;
import swarm.core.protocol.AgentMessage;
import swarm.core.store.View;

/// Finds the nodes whose clocks differ from the others', from the times in their heartbeats. The
/// result is only shown to users. It is kept in the leader's memory, and never stored.
final class NodeClocks {
    /// Far more than NTP leaves, and than a heartbeat is on its way.
    private static final long TOLERANCE_S = 10;

    /// How far each node's clock was ahead of this manager's at its last heartbeat, in seconds.
    private final TreeMap<NodeId, Long> offsets = new TreeMap<>();

    void onLeading() {
        offsets.clear();
    }

    void onAgent(ManagerInput.FromAgent input, Instant wallClock) {
        if (input.message() instanceof AgentMessage.Heartbeat heartbeat) {
            heartbeat.wallClock().ifPresent(there -> offsets.put(input.agent().node(),
                    Duration.between(wallClock, there).plusMillis(500).toSeconds()));
        }
    }

    /// Returns how many seconds each wrong clock is ahead. The median counts as right, because the
    /// leader's clock may be the wrong one. Of two medians, the one closer to the leader's counts.
    SortedMap<NodeId, Long> wrong(View view) {
        TreeMap<NodeId, Long> wrong = new TreeMap<>();
        offsets.keySet().removeIf(id -> view.node(id).filter(node -> !node.down()).isEmpty());
        if (!offsets.isEmpty()) {
            List<Long> sorted = offsets.values().stream().sorted().toList();
            long low = sorted.get((sorted.size() - 1) / 2);
            long high = sorted.get(sorted.size() / 2);
            long median = Math.abs(low) < Math.abs(high) ? low : high;
            offsets.forEach((node, offset) -> {
                if (Math.abs(offset - median) > TOLERANCE_S) {
                    wrong.put(node, offset - median);
                }
            });
        }
        return wrong;
    }
}
