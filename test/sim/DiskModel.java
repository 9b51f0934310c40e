package sim;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import sim.oracles.Violation;
import swarm.core.raft.Entry;
import swarm.core.raft.HardState;
import swarm.core.raft.RaftOutput;
import swarm.core.raft.RecoveredState;
import swarm.core.raft.SnapshotMeta;

/// One node's disk as raft sees it: the durable state, and the writes that were not synced. A
/// crash keeps the unsynced writes up to a random point and loses the rest, like a log in a
/// page cache. With a [RealDisk] underneath, that disk decides what a crash leaves, and it
/// must be one of these states.
public final class DiskModel {
    private final Optional<RealDisk> real;

    /// The state as the process sees it, including unsynced writes.
    private State written = new State(HardState.START, SnapshotMeta.NONE, new byte[0], List.of());

    /// The state that survives every crash.
    private State durable = written;

    /// The state after each unsynced write, in order; the last one is `written`.
    private final List<State> unsynced = new ArrayList<>();

    /// The snapshot file that is being received; lost in a crash.
    private byte[] partialSnapshot = new byte[0];

    /// The states that the last crash may have left; empty once a start has found which one it was.
    private List<State> possibleAfterCrash = List.of();

    DiskModel(Optional<RealDisk> real) {
        this.real = real;
    }

    /// Term, vote, snapshot and log at one moment. The log is never changed in place.
    public record State(HardState hard, SnapshotMeta snapshot, byte[] bytes, List<Entry> log) {
        @Override public String toString() {
            return describe(hard, snapshot, log);
        }

        static String describe(HardState hard, SnapshotMeta snapshot, List<Entry> log) {
            String last = log.isEmpty() ? "no entries"
                    : "entries " + log.getFirst().index() + " to " + log.getLast().index();
            return hard + ", snapshot " + snapshot.index() + ", " + last;
        }

        public long lastIndex() {
            return log.isEmpty() ? snapshot.index() : log.getLast().index();
        }

        State with(SnapshotMeta otherSnapshot, byte[] otherBytes) {
            return new State(hard, otherSnapshot, otherBytes, log);
        }

        /// Whether the state equals the one found. Entries that the snapshot covers are ignored,
        /// because they may be kept longer.
        boolean matches(RecoveredState found) {
            return hard.equals(found.hardState())
                    && snapshot.index() == found.snapshot().index()
                    && positions(log).equals(positions(found.entries()));
        }

        private List<Long> positions(List<Entry> entries) {
            return entries.stream().filter(e -> e.index() > snapshot.index())
                    .flatMap(e -> Stream.of(e.index(), e.term())).toList();
        }

        public Optional<Entry> entry(long index) {
            if (log.isEmpty()) {
                return Optional.empty();
            }
            long offset = index - log.getFirst().index();
            return offset < 0 || offset >= log.size() ? Optional.empty()
                    : Optional.of(log.get((int) offset));
        }
    }

    public State written() {
        return written;
    }

    public State durable() {
        return durable;
    }

    public void write(RaftOutput.Write write) {
        State old = written;
        written = switch (write) {
            case RaftOutput.SaveHardState(HardState hard) ->
                new State(hard, old.snapshot, old.bytes, old.log);
            case RaftOutput.TruncateFrom(long index) -> withLog(before(old.log, index));
            case RaftOutput.Append(List<Entry> entries) -> appended(entries);
            case RaftOutput.ResetLog _ -> withLog(List.of());
            case RaftOutput.DropBefore(long index) -> withLog(from(old.log, index));
        };
        unsynced.add(written);
        real.ifPresent(disk -> disk.write(write));
    }

    /// Appends entries. A crash may leave only the first ones.
    private State appended(List<Entry> entries) {
        for (int count = 1; count < entries.size(); count++) {
            unsynced.add(withLog(join(written.log, entries.subList(0, count))));
        }
        return withLog(join(written.log, entries));
    }

    private State withLog(List<Entry> log) {
        return new State(written.hard, written.snapshot, written.bytes, log);
    }

    private static List<Entry> before(List<Entry> log, long index) {
        return log.stream().filter(e -> e.index() < index).toList();
    }

    private static List<Entry> from(List<Entry> log, long index) {
        return log.stream().filter(e -> e.index() >= index).toList();
    }

    private static List<Entry> join(List<Entry> log, List<Entry> more) {
        boolean gap = !log.isEmpty() && log.getLast().index() + 1 != more.getFirst().index();
        Violation.unless(!gap, "an append leaves a gap in the log on disk");
        List<Entry> all = new ArrayList<>(log);
        all.addAll(more);
        return all;
    }

    public void sync() {
        real.ifPresent(RealDisk::sync);
        allDurable();
    }

    private void allDurable() {
        durable = written;
        unsynced.clear();
    }

    /// Makes the next sync fail. Returns false if this disk cannot fail.
    boolean failSync() {
        real.ifPresent(disk -> disk.disk.failSyncAfter(0));
        return real.isPresent();
    }

    /// Cuts the power in the middle of a later disk operation; `operations` are done before it.
    public void crashAfter(int operations) {
        real.ifPresent(disk -> disk.disk.crashAfter(operations));
    }

    /// Cancels all planned failures.
    public void heal() {
        real.ifPresent(disk -> {
            disk.disk.crashAfter(-1);
            disk.disk.failSyncAfter(-1);
        });
    }

    void maintain() {
        real.ifPresent(RealDisk::maintain);
    }

    /// Ends the process, and with `power` the machine. Only the first of the unsynced writes, up to
    /// a random one, have reached the disk.
    void crash(RandomGenerator random, boolean power) {
        if (possibleAfterCrash.isEmpty()) {
            possibleAfterCrash = new ArrayList<>(unsynced);
            possibleAfterCrash.addFirst(durable);
            written = possibleAfterCrash.get(random.nextInt(possibleAfterCrash.size()));
            allDurable();
        }
        partialSnapshot = new byte[0];
        real.ifPresent(disk -> {
            if (power) {
                disk.disk.crash();
            } else {
                disk.disk.kill();
            }
        });
    }

    void storeChunk(long offset, byte[] bytes) {
        Violation.unless(offset == 0 || offset == partialSnapshot.length, "a piece leaves a gap");
        byte[] more = Arrays.copyOf(partialSnapshot, (int) offset + bytes.length);
        System.arraycopy(bytes, 0, more, (int) offset, bytes.length);
        partialSnapshot = more;
    }

    byte[] partialSnapshot() {
        return partialSnapshot;
    }

    /// Saves a snapshot: write aside, sync, rename, sync the directory. After a crash the snapshot
    /// is either complete or absent.
    void saveSnapshot(SnapshotMeta meta, byte[] bytes) {
        pendingSnapshot = Optional.of(new State(HardState.START, meta, bytes, List.of()));
        real.ifPresent(disk -> disk.saveSnapshot(meta, bytes));
        pendingSnapshot = Optional.empty();
        durable = durable.with(meta, bytes);
        unsynced.replaceAll(s -> s.with(meta, bytes));
        written = written.with(meta, bytes);
    }

    /// The snapshot that is being saved. After a crash it may be there or not.
    private Optional<State> pendingSnapshot = Optional.empty();

    /// Sets the state of a server that does not begin empty.
    public void begin(RecoveredState found) {
        written = new State(found.hardState(), found.snapshot(), new byte[0], found.entries());
        allDurable();
        real.ifPresent(disk -> disk.begin(found));
    }

    /// Returns the state that a start finds.
    public RecoveredState recover() {
        real.ifPresent(disk -> adopt(disk, disk.open()));
        possibleAfterCrash = List.of();
        allDurable();
        return new RecoveredState(durable.hard, durable.snapshot, durable.log);
    }

    /// Adopts the state that the real disk has after a crash. It must be
    /// one of the possible states.
    private void adopt(RealDisk disk, RecoveredState found) {
        List<State> all = new ArrayList<>(possibleAfterCrash);
        all.add(written);
        pendingSnapshot.ifPresent(s ->
                possibleAfterCrash.forEach(p -> all.add(p.with(s.snapshot, s.bytes))));
        pendingSnapshot = Optional.empty();
        State same = all.stream().filter(state -> state.matches(found)).findFirst().orElseThrow(
                () -> new Violation("a disk came back with " + State.describe(found.hardState(),
                        found.snapshot(), found.entries()) + ", but had one of " + all));
        byte[] bytes = found.snapshot().index() == 0 ? same.bytes
                : disk.snapshot(found.snapshot());
        Violation.unless(Arrays.equals(bytes, same.bytes), "a snapshot came back changed");
        written = new State(same.hard, same.snapshot, bytes, found.entries());
    }
}
