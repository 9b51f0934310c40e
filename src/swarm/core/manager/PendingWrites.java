package swarm.core.manager;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;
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
        private long due(boolean leading) {
            return leading ? write.deadline() : leaderBy;
        }
    }

    /// A decided write. Its answer is valid if the entry at `index` is committed with this `term`.
    record DecidedWrite(PendingWrite writer, long index, long term, ApiResponse answer) { }

    private final TreeMap<Long, PendingWrite> parked = new TreeMap<>();
    private final Deque<DecidedWrite> waiting = new ArrayDeque<>();

    /// Adds a write that no leader has decided, or that must be decided again.
    void park(PendingWrite pending) {
        parked.put(pending.number(), pending);
    }

    /// Adds a decided write. Its term and index must not be lower than those
    /// of the writes before it.
    void await(DecidedWrite decided) {
        waiting.addLast(decided);
    }

    /// Removes and returns the next write to decide. There must be one.
    PendingWrite takeParked() {
        return parked.pollFirstEntry().getValue();
    }

    /// Removes and returns all parked writes; another manager must decide them.
    List<ManagerInput.Write> takeAllParked() {
        List<ManagerInput.Write> all = parked.values().stream().map(PendingWrite::write).toList();
        parked.clear();
        return all;
    }

    /// Removes and returns the next write that is settled once `index` of `term` is
    /// committed. Its own entry is committed then, or no longer can be, because terms
    /// never decrease along the log.
    Optional<DecidedWrite> takeSettled(long index, long term) {
        return Optional.ofNullable(waiting.peekFirst())
                .filter(first -> first.index() <= index || first.term() < term)
                .map(_ -> waiting.removeFirst());
    }

    /// Removes and returns the decided writes whose time is over.
    List<ManagerInput.Write> expiredWaiting(long now) {
        List<ManagerInput.Write> late = new ArrayList<>();
        waiting.removeIf(decided -> decided.writer().due(true) <= now
                && late.add(decided.writer().write()));
        return late;
    }

    /// Removes and returns the parked writes whose time is over. `leading` tells
    /// whether this manager leads.
    List<ManagerInput.Write> expiredParked(boolean leading, long now) {
        List<ManagerInput.Write> late = new ArrayList<>();
        parked.values().removeIf(pending -> pending.due(leading) <= now
                && late.add(pending.write()));
        return late;
    }

    boolean anyParked() {
        return !parked.isEmpty();
    }

    /// Whether there is a write to decide and room for it to wait afterwards.
    boolean anyToDecide() {
        return !parked.isEmpty() && waiting.size() < WAITING_MOST;
    }

    /// Returns when the next write expires, in monotonic ms.
    long deadline(boolean leading) {
        long earliest = Long.MAX_VALUE;
        for (PendingWrite pending : parked.values()) {
            earliest = Math.min(earliest, pending.due(leading));
        }
        for (DecidedWrite decided : waiting) {
            earliest = Math.min(earliest, decided.writer().due(true));
        }
        return earliest;
    }
}
