package swarm.core.manager;

import java.util.Optional;
import swarm.core.api.ApiResponse;

/// The clients' writes that are not answered yet. A write is parked until a leader decides it. Then
/// it waits until the log is committed up to an index: that of its own entry or, for a refusal,
/// that of the last entry of the view it was decided on. A refusal waits because an uncommitted
/// entry can still be lost.
///
/// Invariant: the waiting writes are in the order of terms and indexes. The writes of an earlier
/// term are removed as soon as an entry of a later term is committed, and no write can wait in
/// the later term before that.
final class PendingWrites {
    /// The maximum of waiting writes: more than twice the capacity of the manager's mailbox.
    static final int WAITING_MOST = 10_000;

    /// A client's write. `number` gives the order of arrival. The write waits for a leader until
    /// `leaderBy`, in monotonic ms, and for its outcome until its own deadline.
    record PendingWrite(long number, ManagerInput.Write write, long leaderBy) {
        long due(boolean leading) {
            return leading ? write.deadline() : leaderBy;
        }
    }

    /// A decided write. Its answer is valid if the entry at `index` is committed with this `term`.
    record DecidedWrite(PendingWrite writer, long index, long term, ApiResponse answer) {
        long due() {
            return writer.due(true);
        }
    }

    final RequestQueue<PendingWrite> parked = new RequestQueue<>();
    final RequestQueue<DecidedWrite> waiting = new RequestQueue<>();

    /// The number of decisions so far, which orders the waiting writes.
    private long decisions;

    /// Adds a write that no leader has decided, or that must be decided again.
    void park(PendingWrite pending) {
        parked.put(pending.number(), pending);
    }

    /// Adds a decided write. Its term and index must not be lower than those
    /// of the writes before it.
    void await(DecidedWrite decided) {
        waiting.put(decisions++, decided);
    }

    /// Removes and returns the next write that is settled once `index` of `term` is
    /// committed. Its own entry is committed then, or no longer can be, because terms
    /// never decrease along the log.
    Optional<DecidedWrite> takeSettled(long index, long term) {
        return waiting.first()
                .filter(first -> first.index() <= index || first.term() < term)
                .map(_ -> waiting.takeFirst());
    }

    /// Whether there is a write to decide and room for it to wait afterwards.
    boolean anyToDecide() {
        return !parked.isEmpty() && waiting.size() < WAITING_MOST;
    }

    /// Returns when the next write expires, in monotonic ms.
    long deadline(boolean leading) {
        return Math.min(parked.deadline(pending -> pending.due(leading)),
                waiting.deadline(DecidedWrite::due));
    }
}
