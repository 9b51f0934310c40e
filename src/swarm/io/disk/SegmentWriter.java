package swarm.io.disk;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// The segment that is being written. Records are buffered, and a flush makes all of
/// them durable with one write and one sync. `PreparedSegment` prepares the file; `Wal` decides
/// about records and flushes.
///
/// Invariants: the first flush writes the head.
/// Source: swarm-state(5).
final class SegmentWriter {
    private final Disk.DiskFile file;
    private final Seal.FileKey key;
    private final RecordWriter out;
    private final LogRecord.Head head;
    /// Records since the last flush, in the form that will be sealed.
    private final List<byte[]> placed = new ArrayList<>();
    /// Entries after those records. They will be sealed together.
    private final List<byte[]> entries = new ArrayList<>();
    /// Size of `entries` in bytes.
    private int entryBytes;
    /// Number of bytes that the next flush will write.
    private int placedBytes;
    /// Whether the disk has got records, or has refused them, since the last sync.
    private boolean unsynced;

    /// Starts a segment. The first flush writes `head`, with the number of records in that flush.
    SegmentWriter(Disk.DiskFile file, Seal.FileKey key, LogRecord.Head head) {
        this.file = file;
        this.key = key;
        this.out = new RecordWriter(file, key);
        this.head = head;
        this.placedBytes = overheadBytes();
    }

    /// Returns the size of the file's header and the head.
    static int overheadBytes() {
        return FileHeader.BYTES + RecordHeader.bytesOf(LogRecord.HEAD_BYTES);
    }

    boolean fits(LogRecord unit) {
        return used() + growth(unit) <= key.header().fileBytes();
    }

    /// Whether records wait for a flush.
    boolean dirty() {
        return unsynced || !placed.isEmpty() || !entries.isEmpty();
    }

    void place(LogRecord unit) {
        placedBytes += growth(unit);
        if (unit instanceof LogRecord.Added) {
            entries.add(unit.encode());
            entryBytes += unit.bytes();
        } else {
            joinEntries();
            placed.add(unit.encode());
        }
    }

    private void joinEntries() {
        if (!entries.isEmpty()) {
            placed.add(LogRecord.joined(entries));
            entries.clear();
            entryBytes = 0;
        }
    }

    /// Returns the number of bytes that a record adds to the next write. The number is exact,
    /// because the records of a segment must fit into its copy.
    private int growth(LogRecord unit) {
        int count = entries.size();
        return count == 0 || !(unit instanceof LogRecord.Added) ? RecordHeader.bytesOf(unit.bytes())
                : RecordHeader.bytesOf(LogRecord.joinedBytes(count + 1, entryBytes + unit.bytes()))
                        - RecordHeader.bytesOf(LogRecord.joinedBytes(count, entryBytes));
    }

    /// Returns the number of used bytes in the segment, including buffered records.
    long used() {
        return out.offset() + placedBytes;
    }

    FileHeader header() {
        return key.header();
    }

    long number() {
        return key.header().number();
    }

    /// Returns the number of durable records in this segment.
    int records() {
        return out.records();
    }

    /// Writes all buffered records. If the disk refuses some, the next call continues with them.
    void write() throws IOException {
        unsynced |= out.repeat();
        joinEntries();
        if (records() == 0) {
            placed.addFirst(new LogRecord.Head(head.previous(), head.previousRecords(),
                    placed.size() + 1, head.state(), head.next()).encode());
        }
        if (!placed.isEmpty()) {
            List<byte[]> batch = List.copyOf(placed);
            placed.clear();
            placedBytes = 0;
            unsynced = true;
            out.write(batch);
        }
    }

    /// Makes all written records durable.
    void sync() throws IOException {
        if (unsynced) {
            file.sync();
            unsynced = false;
        }
    }

    void close() throws IOException {
        file.close();
    }
}
