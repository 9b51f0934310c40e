package swarm.core.dispatcher;

import static swarm.runtime.Deadline.NEVER;

import java.util.SortedMap;
import java.util.TreeMap;
import swarm.core.model.NodeId;
import swarm.core.model.NodeProblems;
import swarm.core.model.Problem;
import swarm.core.store.View;

/// Tracks nodes that disconnect and return repeatedly. They get new tasks only after they have been
/// connected for a while; otherwise each return would give them tasks that are lost with the next
/// disconnection. After its first loss a node gets tasks as soon as it returns. From the second
/// loss on there is a delay, and each further loss doubles it. Only the leader has this state, and
/// a new leader starts without it. (After the route flap damping of RFC 2439)
final class FlapDamping {
    /// A loss this long after the previous one counts as the first.
    private static final long MEMORY_MS = 5 * 60_000;
    /// The delay after the second loss, and its maximum: users do not wait longer than that
    /// for nodes that work again.
    private static final long HOLD_MS = 3_000;
    private static final long HOLD_MAX_MS = 30_000;

    private final SortedMap<NodeId, Losses> losses = new TreeMap<>();

    /// The number of losses, the time of the last one, and when the node returned, in monotonic ms.
    private record Losses(int count, long lostAt, long heardAt) {
        long holdMs() {
            return count < 2 ? 0 : Math.min(HOLD_MS << Math.min(count - 2, 10), HOLD_MAX_MS);
        }
    }

    /// The node missed its heartbeats.
    void lost(NodeId node, long now) {
        Losses before = losses.get(node);
        boolean again = before != null && now - before.lostAt() <= MEMORY_MS;
        losses.put(node, new Losses(again ? before.count() + 1 : 1, now, NEVER));
    }

    /// The node registers.
    void heard(NodeId node, long now) {
        losses.computeIfPresent(node, (_, lost) -> lost.heardAt() < NEVER ? lost
                : new Losses(lost.count(), lost.lostAt(), now));
    }

    /// Returns whether the node, which is connected, must stay connected for
    /// longer to get new tasks.
    boolean suppressed(NodeId node, long now) {
        Losses lost = losses.get(node);
        return lost != null && now - lost.heardAt() < lost.holdMs();
    }

    /// Returns a problem for each node that is back after repeated recent losses.
    SortedMap<NodeId, Problem> problems(View view, long now) {
        SortedMap<NodeId, Problem> problems = new TreeMap<>();
        losses.forEach((id, lost) -> {
            if (lost.count() > 1 && now - lost.lostAt() <= MEMORY_MS) {
                view.node(id).filter(node -> !node.down()).ifPresent(node -> problems.put(id,
                        NodeProblems.flapping(node, view.settings().timeouts())));
            }
        });
        return problems;
    }

    void forget(NodeId node) {
        losses.remove(node);
    }
}
