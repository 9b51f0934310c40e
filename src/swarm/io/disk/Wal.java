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
/// cache after a failed sync. The old file becomes the next segment, so a start needs no room on
/// the disk. If it does lack room, the log opens nevertheless, and its first sync makes the copy.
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
    /// The texts of EIO, EROFS, EUCLEAN and ESTALE, which free space does not end.
    private static final List<String> BROKEN_DISK = List.of("Input/output error",
            "Read-only file system", "Structure needs cleaning", "Stale file handle");

    private final Disk disk;
    /// Seals new segments. Replaced by `renew`.
    private Seal seal;
    private final PreparedSegment next;
    /// Has `next` to itself while it is busy. Only its size and its shortage may be read then.
    private SegmentFiller filler = new SegmentFiller.Inline();
    /// Records that are not placed in a segment yet.
    private final Deque<LogRecord> pending = new ArrayDeque<>();
    /// The state of the log after all records that were placed in a segment.
    private final LogState placed;
    /// The head of the first segment that this run writes.
    private final LogRecord.Head firstHead;
    /// The segment that is being written. Replaced when it is full. Empty until the disk has had
    /// room for the first one.
    private Optional<SegmentWriter> current = Optional.empty();
    /// Whether the copy of the start is durable, and the files that it replaces are released.
    private boolean copied;
    /// The number of the segment that this run has last marked as the newest.
    private long marked;
    /// Entries below this index will not be read again. Never decreases.
    private long dropBefore;
    /// Why the disk has refused the last write. Empty if it has not.
    private Optional<String> refused = Optional.empty();
    /// The failed sync after which the log is unusable. Empty if there was none; never cleared.
    private Optional<String> stopped = Optional.empty();

    /// An opened log and its contents. `recovered` has all entries that are kept, and some may
    /// precede the snapshot's end.
    public record Opened(Wal wal, RecoveredState recovered) {}

    private Wal(Disk disk, Seal seal, int segmentBytes, LogReader.ResumePoint resumePoint)
            throws IOException {
        this.disk = disk;
        this.seal = seal;
        this.next = PreparedSegment.after(disk, segmentBytes, resumePoint.next());
        this.placed = resumePoint.state();
        this.pending.addAll(resumePoint.copied());
        this.firstHead = resumePoint.head();
    }

    /// Creates a log in an empty directory. `segmentBytes` must be a multiple of 512.
    public static Wal create(Disk disk, Seal seal, int segmentBytes) throws IOException {
        if (LogReader.read(disk, seal, SnapshotMeta.NONE).isPresent()) {
            throw new IOException(disk.pathOf("") + " holds a log already");
        }
        Wal wal = new Wal(disk, seal, segmentBytes, LogReader.ResumePoint.empty());
        wal.sync();
        return wal;
    }

    /// Opens the log that belongs to `snapshot`, which must be the newest one. If the disk has no
    /// room for the copy, the log is `dirty`, and `outOfSpace` has the reason. What was recovered
    /// is then durable only after the next sync, like any other record.
    public static Opened open(Disk disk, Seal seal, int segmentBytes, SnapshotMeta snapshot)
            throws IOException {
        Optional<LogReader> chain = LogReader.read(disk, seal, snapshot);
        if (chain.isEmpty()) {
            throw new CorruptLogException(disk.pathOf(""),
                    "there should be a log and there is none");
        }
        RecoveredState recoveredState = chain.get().recovered(snapshot);
        Wal wal = new Wal(disk, seal, segmentBytes, chain.get().start());
        try {
            wal.sync();
        } catch (OutOfSpaceException full) {
            wal.refused = Optional.of(full.getMessage());
        }
        return new Opened(wal, recoveredState);
    }

    /// Gives up the segment that was copied and those that a crash has left. The next segment
    /// takes over the blocks of one of them. The highest goes first, so that a crash leaves no gap
    /// above the newest segment.
    private void releaseNeedless() throws IOException {
        for (String name : disk.list().reversed()) {
            if (LogReader.number(name).filter(number -> !placed.needs(number)).isPresent()) {
                next.reuse(name);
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
        Invariant.check(RecordHeader.bytesOf(unit.bytes()) <= room,
                "a record fits into a segment: {} bytes, room for {}",
                RecordHeader.bytesOf(unit.bytes()), room);
        pending.add(unit);
    }

    /// Records that a durable snapshot has the entries below `index`.
    /// `maintain` deletes them later.
    public void dropBefore(long index) {
        dropBefore = Math.max(dropBefore, index);
    }

    /// Whether records wait for a sync.
    public boolean dirty() {
        return !copied || !pending.isEmpty() || current.orElseThrow().dirty();
    }

    /// Makes all buffered records durable. If the disk has no room for them, it throws an
    /// [OutOfSpaceException]: the next call continues. After any other failure the log is unusable.
    public void sync() throws IOException {
        requireUsable();
        if (current.isEmpty()) {
            begin(firstHead);
        }
        while (!pending.isEmpty()) {
            if (current.get().fits(pending.getFirst())) {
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
        current.orElseThrow().place(unit);
    }

    private void flush() throws IOException {
        try {
            current.orElseThrow().write();
            refused = Optional.empty();
        } catch (IOException failure) {
            refused = Optional.of("cannot write to the log: " + failure.getMessage());
            throw writeFailure(refused.get());
        }
        try {
            current.orElseThrow().sync();
        } catch (IOException failure) {
            stopped = Optional.of("the log is unusable, because a sync failed: "
                    + failure.getMessage());
            throw failure;
        }
        if (!copied) {
            copied = true;
            releaseNeedless();
        }
    }

    /// Returns the exception for a failed write, and makes the log unusable if the disk is broken.
    /// The JDK gives only the text of an error, which may be translated. An unknown text counts as
    /// a lack of room, because a repeated write does no harm.
    private IOException writeFailure(String reason) {
        if (BROKEN_DISK.stream().noneMatch(reason::endsWith)) {
            return new OutOfSpaceException(reason);
        }
        stopped = Optional.of(reason);
        return new IOException(reason);
    }

    private void roll() throws IOException {
        SegmentWriter full = current.orElseThrow();
        begin(new LogRecord.Head(full.number(), full.records(), 0, placed.hardState(),
                placed.next()));
        full.close();
    }

    private void begin(LogRecord.Head head) throws IOException {
        filler.stop();
        while (!next.ready()) {
            if (!next.step(next.fileBytes())) {
                throw writeFailure(next.shortage().orElseThrow());
            }
        }
        Seal.FileKey key = seal.begin(FileHeader.Kind.LOG, next.fileBytes(), next.number());
        placed.begin(next.number());
        current = Optional.of(new SegmentWriter(next.take(), key, head));
    }

    /// Performs one small step of maintenance: deletes an old segment, or has the next one filled.
    /// Call it after a round's messages are sent. Returns whether more calls are needed.
    /// A deletion is not synced: if a crash undoes it, the next start does not need the file.
    public boolean maintain() throws IOException {
        requireUsable();
        if (!dirty() && marked != current.orElseThrow().number()) {
            marked = current.get().number();
            markNewest();
        }
        Optional<Long> needless = placed.obsoleteBefore(dropBefore).filter(_ -> copied);
        if (needless.isPresent()) {
            disk.delete(LogReader.name(needless.get()));
            placed.dropOldest();
            return true;
        }
        boolean needsFilling = !filler.isBusy() && !next.ready();
        return needsFilling
                && filler.fill(() -> next.step(PreparedSegment.SLICE_BYTES) && !next.ready());
    }

    /// Lets a start notice that the newest segments were deleted. The segment must be durable.
    private void markNewest() {
        String name = LogReader.NEWEST + LogReader.name(marked);
        try {
            Optional<String> earlier = LogReader.mark(disk);
            if (earlier.isPresent()) {
                disk.rename(earlier.get(), name);
            } else {
                disk.create(name).close();
            }
        } catch (IOException full) {
            // A mark that lags behind does no harm, and the next segment brings it up to date.
        }
    }

    /// Replaces the filler. Call it before `maintain`.
    public void fillWith(SegmentFiller other) {
        filler = other;
    }

    /// Takes one step towards a log that only the first key of `newer` opens: begins a segment, or
    /// seals an old one again. Returns whether more steps may be needed. Call it like `maintain`.
    public boolean renew(Seal newer) throws IOException {
        seal = newer;
        sync();
        if (!seal.isCurrent(current.orElseThrow().header())) {
            roll();
            flush();
            return true;
        }
        for (String name : disk.list()) {
            if (LogReader.number(name).filter(placed::needs).isPresent()
                    && seal.renew(disk, FileHeader.Kind.LOG, name, "segment.tmp")) {
                return true;
            }
        }
        return false;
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
        filler.stop();
        if (current.isPresent()) {
            current.get().close();
        }
        next.close();
    }
}
