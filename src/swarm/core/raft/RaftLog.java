package swarm.core.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import swarm.runtime.Invariant;

/// One server's log in memory: the entries after `base`. A snapshot covers
/// the entries up to `base`.
///
/// The log also has the configuration at every index. The latest configuration in the
/// log is in force from the moment it is appended, committed or not, and is removed with
/// its entry. (Ongaro §4.1)
///
/// The roles decide about changes and write them to disk. Invariants: indexes have no gaps, terms
/// never decrease, `base` and `durable` are within the log, `configurations` has an entry at or
/// before `base` and one for each CONFIGURATION entry after it.
final class RaftLog {
    /// In order. Entry i has index base.index + 1 + i.
    private final List<Entry> entries = new ArrayList<>();

    /// Configurations by the index of their entry. The first one is in force at `base`.
    private final TreeMap<Long, Configuration> configurations = new TreeMap<>();

    /// Position of the last entry that is no longer in `entries`. Changed by compactTo and reset.
    private Position base;

    /// The last index known to be on this server's disk. Raised by `persisted`,
    /// lowered by a truncation.
    private long durable;

    /// Creates the log from the disk. Entries that do not continue the snapshot are left out.
    RaftLog(RecoveredState found) {
        SnapshotMeta snapshot = found.snapshot();
        base = positionOf(snapshot);
        configurations.put(base.index(), Configuration.decode(snapshot.configuration()));
        append(found.tail());
        durable = lastIndex();
    }

    /// Whether the entries continue this snapshot. They do not after a crash between the
    /// installation of a snapshot and the reset of the log (F06).
    static boolean continues(SnapshotMeta snapshot, List<Entry> found) {
        if (found.isEmpty()) {
            return true;
        }
        long first = found.getFirst().index();
        long last = found.getLast().index();
        if (first == snapshot.index() + 1) {
            return true;
        }
        Invariant.check(first <= snapshot.index(),
                "no entries are missing after a snapshot: first {}, snapshot {}",
                first, snapshot.index());
        return last >= snapshot.index()
                && found.get((int) (snapshot.index() - first)).term() == snapshot.term();
    }

    static Position positionOf(SnapshotMeta snapshot) {
        return new Position(snapshot.index(), snapshot.term());
    }

    Position base() {
        return base;
    }

    long lastIndex() {
        return base.index() + entries.size();
    }

    Position last() {
        return entries.isEmpty() ? base
                : new Position(lastIndex(), entries.getLast().term());
    }

    long durable() {
        return durable;
    }

    /// Returns the term at an index that the log holds, `base` included.
    long termAt(long index) {
        return index == base.index() ? base.term() : entry(index).term();
    }

    Entry entry(long index) {
        Invariant.check(index > base.index() && index <= lastIndex(),
                "an entry in the log: base {}, last {}, index {}", base, lastIndex(), index);
        return entries.get((int) (index - base.index() - 1));
    }

    /// Whether the log holds this position, so that both logs are equal up to it. (Raft §5.3)
    boolean holds(Position position) {
        return position.index() >= base.index() && position.index() <= lastIndex()
                && termAt(position.index()) == position.term();
    }

    /// Returns the last position at or before `position` whose term is not later than the term of
    /// `position`, but never one before `base`. No later position can be common to both logs.
    /// (Raft §5.3, faster back-up)
    Position lastPossiblyCommon(Position position) {
        long low = base.index();
        long high = Math.max(low, Math.min(position.index(), lastIndex()));
        while (low < high) {
            long middle = (low + high + 1) >>> 1;
            if (termAt(middle) <= position.term()) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return new Position(low, termAt(low));
    }

    void append(List<Entry> more) {
        for (Entry entry : more) {
            add(entry);
        }
    }

    private void add(Entry entry) {
        Invariant.check(entry.index() == lastIndex() + 1, "entries have no gaps: index {} after {}",
                entry.index(), lastIndex());
        Invariant.check(entry.term() >= last().term(),
                "terms never fall along a log: term {} after {}", entry.term(), last().term());
        entries.add(entry);
        if (entry.kind() == Entry.Kind.CONFIGURATION) {
            configurations.put(entry.index(), Configuration.decode(entry.data()));
        }
    }

    /// Removes the entries from `index` on, and their configurations (F43).
    void truncateFrom(long index) {
        Invariant.check(index > base.index(), "a snapshot is never cut: index {}, base {}",
                index, base.index());
        entries.subList((int) (index - base.index() - 1), entries.size()).clear();
        configurations.tailMap(index, true).clear();
        durable = Math.min(durable, lastIndex());
    }

    /// Records that the disk has the log up to `position`. Ignored if that entry
    /// was replaced since (F28).
    void persisted(Position position) {
        if (holds(position)) {
            durable = Math.max(durable, position.index());
        }
    }

    /// Removes the entries up to `index`, which a snapshot covers. (Raft §7)
    void compactTo(long index) {
        if (index <= base.index()) {
            return;
        }
        Position newBase = new Position(index, termAt(index));
        entries.subList(0, (int) (index - base.index())).clear();
        base = newBase;
        configurations.headMap(configurations.floorKey(index), false).clear();
    }

    /// Replaces the whole log by the leader's snapshot. (Raft §7)
    void reset(SnapshotMeta snapshot) {
        entries.clear();
        configurations.clear();
        base = positionOf(snapshot);
        configurations.put(base.index(), Configuration.decode(snapshot.configuration()));
        durable = base.index();
    }

    /// Returns entries from `from` on, up to `bytesMax` of data, but at least one if there is one.
    List<Entry> from(long from, int bytesMax) {
        List<Entry> some = new ArrayList<>();
        long bytes = 0;
        for (long index = from; index <= lastIndex(); index++) {
            Entry entry = entry(index);
            bytes += size(entry);
            if (bytes > bytesMax && !some.isEmpty()) {
                break;
            }
            some.add(entry);
        }
        return some;
    }

    /// Returns the entries from `from` to `to`, both included.
    List<Entry> between(long from, long to) {
        int first = (int) (from - base.index() - 1);
        return List.copyOf(entries.subList(first, first + (int) (to - from + 1)));
    }

    /// Size of an entry for limits: its data and its overhead in a message.
    static long size(Entry entry) {
        return entry.data().length + 24L;
    }

    /// The configuration in force: the latest in the log.
    Configuration configuration() {
        return configurations.lastEntry().getValue();
    }

    long configurationIndex() {
        return configurations.lastKey();
    }

    /// Returns the configuration at an index that the log holds.
    Configuration configurationAt(long index) {
        return configurations.floorEntry(index).getValue();
    }
}
