package swarm.core.manager;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import swarm.core.raft.Entry;
import swarm.core.raft.RaftOutput;

/// The committed entries and finished read requests from raft that the manager has not processed
/// yet, in order. A manager that restarts gets thousands of committed entries at once. It
/// applies a limited amount in each step, so that it still answers the other managers in time
/// and does not count as lost.
final class ApplyQueue {
    /// The bytes of entries to apply in one step: some milliseconds of work. An entry that changes
    /// a hundred tasks is larger.
    private static final int STEP_BYTES = 32 << 10;

    private final Deque<RaftOutput> waiting = new ArrayDeque<>();
    /// The bytes that may still be applied in the current step; the last entry may exceed them.
    private int left;

    /// Starts a step of the manager with a new limit. With a backlog, a step that is not to
    /// `catchUp` applies only as much as it commits. A round has a step for each waiting message,
    /// and its replies leave at its end, so each long round would make the next one longer.
    void begin(boolean catchUp) {
        left = catchUp || waiting.isEmpty() ? STEP_BYTES : 0;
    }

    void add(RaftOutput.Committed committed) {
        for (Entry entry : committed.entries()) {
            waiting.add(new RaftOutput.Committed(List.of(entry)));
            left = Math.min(STEP_BYTES, left + entry.data().length);
        }
    }

    void add(RaftOutput.ReadReady ready) {
        waiting.add(ready);
    }

    /// Returns the next output, with at most one entry. Empty if the queue is empty or the
    /// step has reached its limit.
    Optional<RaftOutput> next() {
        Optional<RaftOutput> next =
                left > 0 ? Optional.ofNullable(waiting.pollFirst()) : Optional.empty();
        next.ifPresent(taken -> left -= taken instanceof RaftOutput.Committed(var entries)
                ? entries.getFirst().data().length : 0);
        return next;
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    /// Drops everything, because an installed snapshot replaces it.
    void clear() {
        waiting.clear();
    }
}
