package swarm.core.dispatcher;

import static swarm.runtime.Deadline.NEVER;

import java.util.LinkedHashMap;
import java.util.Optional;
import swarm.core.model.NodeId;
import swarm.runtime.Invariant;

/// Limits the full sets of tasks and routes that are sent at a time. After an election all agents
/// need one, and on a large site each has megabytes. Sent at once, they would make a long step, and
/// be encoded so slowly that they count as lost and are sent again.
///
/// The size of a set is the number of its tasks, backends and endpoints.
final class FullSets {
    /// A step begins no further set after this many tasks, which it has to read.
    private static final int STEP_TASKS_MAX = 500;

    /// No set is begun while sets of this size are unacknowledged: about 10 MB.
    private static final int UNACKNOWLEDGED_MAX = 30_000;

    /// How long a set counts as unacknowledged at most. Its agent may be gone.
    private static final long AWAITED_MS = 1_000;

    /// The unacknowledged sets, oldest first.
    private final LinkedHashMap<NodeId, Sent> awaited = new LinkedHashMap<>();

    /// The sum of their sizes.
    private int size;

    /// The tasks in the sets of this step.
    private int tasks;

    /// Whether a set had to wait in this step.
    private boolean refused;

    private record Sent(int size, long until) { }

    /// Begins a step.
    void tick(long now) {
        tasks = 0;
        refused = false;
        while (!awaited.isEmpty() && awaited.firstEntry().getValue().until() <= now) {
            onAcknowledged(awaited.firstEntry().getKey());
        }
    }

    /// Returns whether a set may be sent now. If not, [#deadline] says when to ask again.
    boolean admit() {
        refused |= tasks >= STEP_TASKS_MAX || size >= UNACKNOWLEDGED_MAX;
        return !refused;
    }

    void onSent(NodeId node, int taskCount, int routeCount, long now) {
        onAcknowledged(node);
        awaited.put(node, new Sent(taskCount + routeCount, now + AWAITED_MS));
        size += taskCount + routeCount;
        tasks += taskCount;
    }

    void onAcknowledged(NodeId node) {
        size -= Optional.ofNullable(awaited.remove(node)).map(Sent::size).orElse(0);
        Invariant.check(awaited.isEmpty() ? size == 0 : size >= 0,
                "only awaited sets count: size {} of {} sets", size, awaited.size());
    }

    long deadline() {
        if (!refused) {
            return NEVER;
        }
        return size < UNACKNOWLEDGED_MAX ? 0 : awaited.firstEntry().getValue().until();
    }
}
