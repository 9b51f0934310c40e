package swarm.io.disk;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import swarm.core.raft.Entry;
import swarm.core.raft.HardState;
import swarm.core.raft.RecoveredState;
import swarm.core.raft.SnapshotMeta;
import swarm.runtime.Invariant;

/// The write-ahead log: raft's persistent state, in segments of a fixed size.
///
/// All records of a round are buffered and written with one write and one sync. The blocks
/// were filled with durable zeros before, so the result of a crash can be distinguished from
/// damage. A start never appends to an old file: it copies the newest segment into a new one.
/// The copy also ensures that everything it read is on the disk, and not only in the page
/// cache after a failed sync.
///
/// `LogReader` and `SegmentScan` read the log. The node's round keeps the
/// order of sync and sending.
///
/// Threads: owned by one thread.
/// Invariants: records reach the disk in the order of the calls. A failed sync is never repeated:
/// every later call reports the failure, and the node stops. A refused write is repeated as a
/// whole, before the sync. A file system that copies on write (btrfs, ZFS) needs new space even for
/// the blocks of a prepared segment, so it may refuse a write at any time.
/// Source: Raft Figure 2 and §7; Rebello et al., "Can Applications Recover from fsync Failures?".
public final class Wal implements AutoCloseable {
    /// Size of a daemon's segments. Large enough that a new segment is rarely needed, and small
    /// enough that a start reads and copies one without a noticeable delay.
    public static final int SEGMENT_BYTES = 4 << 20;

    private final Disk disk;
    private final Seal seal;
    private final PreparedSegment next;
    /// Records that are not placed in a segment yet.
    private final Deque<LogRecord> pending = new ArrayDeque<>();
    /// The state of the log after all records that were placed in a segment.
    private final LogState placed;
    /// The segment that is being written. Replaced when it is full.
    private SegmentWriter current;
    /// Entries below this index will not be read again. Never decreases.
    private long dropBefore;
    /// Why the disk has refused the last write. Empty if it has not.
    private Optional<String> refused = Optional.empty();
    /// The failed sync after which the log is unusable. Empty if there was none; never cleared.
    private Optional<String> stopped = Optional.empty();

    /// An opened log and its contents. `recovered` has all entries that are kept, and some may
    /// precede the snapshot's end.
    public record Opened(Wal wal, RecoveredState recovered) {}

    private Wal(Disk disk, Seal seal, PreparedSegment next, LogReader.ResumePoint resumePoint)
            throws IOException {
        this.disk = disk;
        this.seal = seal;
        this.next = next;
        this.placed = resumePoint.state();
        this.pending.addAll(resumePoint.copied());
        this.current = begin(resumePoint.head());
    }

    /// Creates a log in an empty directory. `segmentBytes` must be a multiple of 512.
    public static Wal create(Disk disk, Seal seal, int segmentBytes) throws IOException {
        if (LogReader.read(disk, seal, SnapshotMeta.NONE).isPresent()) {
            throw new IOException(disk.pathOf("") + " holds a log already");
        }
        return start(disk, seal, segmentBytes, LogReader.ResumePoint.empty());
    }

    /// Opens the log that belongs to `snapshot`, which must be the newest one.
    public static Opened open(Disk disk, Seal seal, int segmentBytes, SnapshotMeta snapshot)
            throws IOException {
        Optional<LogReader> chain = LogReader.read(disk, seal, snapshot);
        if (chain.isEmpty()) {
            throw new CorruptLogException(disk.pathOf(""),
                    "there should be a log and there is none");
        }
        RecoveredState recoveredState = chain.get().recovered(snapshot);
        return new Opened(start(disk, seal, segmentBytes, chain.get().start()), recoveredState);
    }

    private static Wal start(Disk disk, Seal seal, int segmentBytes,
            LogReader.ResumePoint resumePoint)
            throws IOException {
        PreparedSegment next = PreparedSegment.after(disk, segmentBytes, resumePoint.next());
        Wal wal = new Wal(disk, seal, next, resumePoint);
        wal.sync();
        wal.removeNeedless();
        return wal;
    }

    /// Deletes the unfinished files of a crash and the segment that was copied. These
    /// deletions, and those in `maintain`, are not synced: if a crash undoes one, the next
    /// start does not need the file.
    private void removeNeedless() throws IOException {
        for (String name : disk.list()) {
            Optional<Long> number = LogReader.number(name);
            if (name.equals(PreparedSegment.ASIDE)
                    || number.isPresent() && !placed.needs(number.get())) {
                disk.delete(name);
            }
        }
    }

    /// Appends entries.
    public void append(List<Entry> entries) throws IOException {
        for (Entry entry : entries) {
            buffer(new LogRecord.Added(entry));
        }
    }

    /// Replaces term and vote, as one record.
    public void saveHardState(HardState state) throws IOException {
        buffer(new LogRecord.State(state));
    }

    /// Removes the entries from `index` on.
    public void truncateFrom(long index) throws IOException {
        buffer(new LogRecord.Cut(index));
    }

    /// Removes all entries. The next one will be `nextIndex`.
    public void resetTo(long nextIndex) throws IOException {
        buffer(new LogRecord.Reset(nextIndex));
    }

    private void buffer(LogRecord unit) throws IOException {
        requireUsable();
        int room = next.fileBytes() - SegmentWriter.overheadBytes();
        Invariant.check(RecordHeader.bytesOf(unit.bytes()) <= room, "a record fits into a segment");
        pending.add(unit);
    }

    /// Records that a durable snapshot has the entries below `index`.
    /// `maintain` deletes them later.
    public void dropBefore(long index) {
        dropBefore = Math.max(dropBefore, index);
    }

    /// Whether records wait for a sync.
    public boolean dirty() {
        return !pending.isEmpty() || current.dirty();
    }

    /// Makes all buffered records durable. If the disk has no room for them, it throws an
    /// [OutOfSpaceException]: the next call continues. After any other failure the log is unusable.
    public void sync() throws IOException {
        requireUsable();
        while (!pending.isEmpty()) {
            if (current.fits(pending.getFirst())) {
                place(pending.removeFirst());
            } else {
                flush();
                roll();
            }
        }
        flush();
    }

    private void place(LogRecord unit) {
        Optional<String> problem = placed.apply(unit);
        Invariant.check(problem.isEmpty(), problem.orElse("records follow one another"));
        current.place(unit);
    }

    private void flush() throws IOException {
        try {
            current.write();
            refused = Optional.empty();
        } catch (IOException failure) {
            refused = Optional.of("cannot write to the log: " + failure.getMessage());
            throw new OutOfSpaceException(refused.get());
        }
        try {
            current.sync();
        } catch (IOException failure) {
            stopped = Optional.of("the log is unusable, because a sync failed: "
                    + failure.getMessage());
            throw failure;
        }
    }

    private void roll() throws IOException {
        SegmentWriter full = current;
        current = begin(new LogRecord.Head(full.number(), full.records(), 0,
                placed.hardState(), placed.next()));
        full.close();
    }

    private SegmentWriter begin(LogRecord.Head head) throws IOException {
        while (!next.ready()) {
            if (!next.step(next.fileBytes())) {
                throw new OutOfSpaceException(next.shortage().orElseThrow());
            }
        }
        Seal.FileKey key = seal.begin(FileHeader.Kind.LOG, next.fileBytes(), next.number());
        placed.begin(next.number());
        return new SegmentWriter(next.take(), key, head);
    }

    /// Performs one small step of maintenance: fills a part of the next segment, or deletes an old
    /// one. Call it after a round's messages are sent. Returns whether more steps are needed.
    public boolean maintain() throws IOException {
        requireUsable();
        if (preparationBehind()) {
            return next.step(PreparedSegment.SLICE_BYTES) && preparationBehind();
        }
        Optional<Long> needless = placed.obsoleteBefore(dropBefore);
        if (needless.isPresent()) {
            disk.delete(LogReader.name(needless.get()));
            placed.dropOldest();
        }
        return needless.isPresent();
    }

    /// Whether the next segment must be filled further. It is filled twice as fast as the current
    /// one, so that it is ready in time and the cost is spread.
    private boolean preparationBehind() {
        boolean full = next.filled() == next.fileBytes();
        return !next.ready() && (full || next.filled() <= 2L * current.used());
    }

    /// Returns the reason why there is no room for the log, or soon will be none. Empty if there is
    /// enough.
    public Optional<String> outOfSpace() {
        return refused.or(next::shortage);
    }

    private void requireUsable() throws IOException {
        if (stopped.isPresent()) {
            throw new IOException(stopped.get());
        }
    }

    @Override public void close() throws IOException {
        current.close();
        next.close();
    }
}
