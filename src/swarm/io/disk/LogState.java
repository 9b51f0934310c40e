package swarm.io.disk;

import java.util.Optional;
import java.util.TreeMap;
import swarm.core.raft.HardState;

/// The state of the log without its entries: term and vote, the indexes that the log holds, and the
/// segments that it needs for them. Writing and reading use the same checks.
///
/// A segment is obsolete if all its entries were removed or are in a snapshot, because the next
/// segment's head repeats term and vote. Only the oldest segment may be deleted, so that the
/// remaining ones have no gap. Records are applied here just before the flush, so no segment
/// becomes obsolete because of a record that is not durable. `Wal` deletes the files.
///
/// Invariants: first <= next. The term never decreases, and a vote does not change within its term.
/// Source: Raft Figure 2, persistent state; §7, log compaction.
final class LogState {
    /// Term and vote. Replaced by each Head and State.
    private HardState hardState;
    /// The lowest index in the log since it was started or last reset. Entries below
    /// it are only in a snapshot.
    private long first;
    /// The index that the next entry must have.
    private long next;
    /// The segments that are kept, with the highest index that each is needed for, 0 for none. The
    /// last one is being written. Added entries raise the index; cuts and resets lower it.
    private final TreeMap<Long, Long> segments = new TreeMap<>();

    LogState(HardState hardState, long next) {
        this.hardState = hardState;
        this.first = next;
        this.next = next;
    }

    HardState hardState() {
        return hardState;
    }

    long first() {
        return first;
    }

    long next() {
        return next;
    }

    /// Adds a new segment.
    void begin(long number) {
        segments.put(number, 0L);
    }

    /// Returns to the start of the newest segment, whose records will be copied into the next one.
    void abandonNewest(LogRecord.Head head) {
        segments.pollLastEntry();
        hardState = head.state();
        next = head.next();
    }

    boolean needs(long number) {
        return segments.containsKey(number);
    }

    /// Returns the oldest segment if it has no entry from `index` on and is
    /// not the one being written.
    Optional<Long> obsoleteBefore(long index) {
        return segments.size() > 1 && segments.firstEntry().getValue() < index
                ? Optional.of(segments.firstKey()) : Optional.empty();
    }

    /// Removes the oldest segment, whose file was deleted.
    void dropOldest() {
        segments.pollFirstEntry();
    }

    private void lower(long last) {
        segments.replaceAll((_, index) -> Math.min(index, last));
    }

    /// Applies one more record. Returns the reason if the record cannot follow the previous ones.
    Optional<String> apply(LogRecord unit) {
        return switch (unit) {
            case LogRecord.Head head when head.next() != next -> Optional.of(
                    "a segment that begins before entry " + head.next() + " follows entry "
                    + (next - 1));
            case LogRecord.Head head -> replace(head.state());
            case LogRecord.State state -> replace(state.state());
            case LogRecord.Added added when added.entry().index() != next -> Optional.of(
                    "entry " + added.entry().index() + " follows entry " + (next - 1));
            case LogRecord.Added added -> {
                segments.put(segments.lastKey(), next);
                next++;
                yield Optional.empty();
            }
            case LogRecord.Cut cut when cut.from() > next -> Optional.of(
                    "a cut at entry " + cut.from() + " follows entry " + (next - 1));
            case LogRecord.Cut cut -> {
                next = cut.from();
                first = Math.min(first, next);
                lower(next - 1);
                yield Optional.empty();
            }
            case LogRecord.Reset reset -> {
                first = reset.next();
                next = reset.next();
                lower(0);
                yield Optional.empty();
            }
        };
    }

    private Optional<String> replace(HardState state) {
        boolean otherVote = state.term() == hardState.term() && hardState.votedFor().isPresent()
                && !hardState.votedFor().equals(state.votedFor()) && state.mayVote();
        if (state.term() < hardState.term() || otherVote) {
            return Optional.of("term " + state.term() + " with vote " + state.votedFor()
                    + " follows term " + hardState.term() + " with vote " + hardState.votedFor());
        }
        hardState = state;
        return Optional.empty();
    }
}
