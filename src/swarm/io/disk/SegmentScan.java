package swarm.io.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// Reads one segment, and distinguishes a torn tail from damage.
///
/// A segment is filled with zeros and synced before its first record, and every sync covers one
/// write. So the effect of a crash on the last, unsynced write is known: each sector has either its
/// new bytes or its old ones, which are zeros from the start of the write on. An unreadable record
/// is the result of a crash only if
/// (1) no readable header after it belongs to a later write, because a later write
/// starts only after a sync; and
/// (2) a sector of the record is still zero: the one with its header, or a whole one of its body.
/// Everything else was durable and is damaged: CorruptLogException.
///
/// Two kinds of damage look like a crash and are accepted as one: the last write is missing
/// completely, or whole sectors of it are missing. Only a disk that reports a sync without
/// performing it causes them.
///
/// `LogReader` joins the segments.
/// Source: TigerBeetle's and Alagappan's distinction of crash and corruption;
/// F05 in test/FAULTS.md.
record SegmentScan(Seal seal, String place, long number, byte[] bytes) {
    private static final int FIRST_RECORD_AT = FileHeader.BYTES;

    /// The result of reading a segment.
    sealed interface Found {}

    /// The segment was prepared but never written to.
    record Unused(int fileBytes) implements Found {}

    /// The segment's first write was torn, so nothing in it was ever acknowledged.
    record TornAtStart() implements Found {}

    /// A segment in use. `records` are the ones after `head`; `sealed` is the number of sealed
    /// records, including the one with `head`.
    record Segment(long number, LogRecord.Head head, List<LogRecord> records, int sealed,
                   int fileBytes) implements Found {}

    /// Reads the newest segment, which ends with its last valid record.
    static Found newest(Disk disk, Seal seal, long number) throws IOException {
        return of(disk, seal, number).scan(Integer.MAX_VALUE);
    }

    /// Reads an older segment, of which exactly `records` are known to be synced.
    static Segment older(Disk disk, Seal seal, long number, int records) throws IOException {
        SegmentScan scan = of(disk, seal, number);
        return switch (scan.scan(records)) {
            case Segment segment when segment.sealed() == records -> segment;
            case Segment segment -> throw new CorruptLogException(scan.place, "only "
                    + segment.sealed() + " of its " + records + " records are there");
            case Unused unused ->
                throw new CorruptLogException(scan.place, "it holds nothing but zeros");
            case TornAtStart torn ->
                throw new CorruptLogException(scan.place, "its beginning is missing");
        };
    }

    private static SegmentScan of(Disk disk, Seal seal, long number) throws IOException {
        String name = LogReader.name(number);
        return new SegmentScan(seal, disk.pathOf(name), number, disk.read(name));
    }

    private Found scan(int recordsMax) throws CorruptLogException {
        if (bytes.length < Disk.SECTOR_BYTES) {
            throw new CorruptLogException(place, "only " + bytes.length + " bytes of it are left");
        }
        if (zeros(0, Disk.SECTOR_BYTES)) {
            refuseLaterWrites(0, 0, Optional.empty());
            return zeros(0, bytes.length) ? new Unused(bytes.length) : new TornAtStart();
        }
        Seal.FileKey key = key();
        List<LogRecord> records = new ArrayList<>();
        int offset = FIRST_RECORD_AT;
        int sealed = 0;
        for (; sealed < recordsMax; sealed++) {
            int record = sealed;
            Optional<RecordHeader> header = RecordHeader.at(bytes, offset)
                    .filter(found -> found.tag() == tag() && found.number() == record);
            if (header.isEmpty() || !header.get().intact(bytes, offset)) {
                judgeEnd(offset, record, header);
                break;
            }
            records.addAll(decode(header.get(), key, offset));
            offset += header.get().bytes();
        }
        return begun(records, sealed);
    }

    private Seal.FileKey key() throws CorruptLogException {
        Seal.FileKey key = seal.open(FileHeader.Kind.LOG, place, bytes);
        FileHeader header = key.header();
        if (header.fileBytes() != bytes.length || header.number() != number) {
            throw new CorruptLogException(place, "it was written as segment " + header.number()
                    + " of " + header.fileBytes() + " bytes, and is segment " + number + " of "
                    + bytes.length);
        }
        return key;
    }

    private List<LogRecord> decode(RecordHeader header, Seal.FileKey key, int offset)
            throws CorruptLogException {
        return header.plain(key, bytes, offset).map(LogRecord::unpacked)
                .filter(found -> !found.isEmpty()
                        && found.getFirst() instanceof LogRecord.Head == (header.number() == 0))
                .orElseThrow(() -> new CorruptLogException(place, offset, "record "
                        + header.number() + " has a valid checksum but cannot be decoded: the file "
                        + "was tampered with"));
    }

    /// Returns the segment, or TornAtStart if its first write is incomplete. In that case the
    /// previous segment is still valid, and the incomplete copy may have fewer records.
    private Found begun(List<LogRecord> records, int sealed) {
        Optional<LogRecord.Head> head = records.stream().limit(1)
                .map(LogRecord.Head.class::cast).findFirst();
        if (head.isEmpty() || sealed < head.get().batchRecords()) {
            return new TornAtStart();
        }
        return new Segment(number, head.get(), records.subList(1, records.size()), sealed,
                bytes.length);
    }

    /// Returns if the log ends here or a crash tore it here. Throws in all other cases.
    private void judgeEnd(int offset, int record, Optional<RecordHeader> header)
            throws CorruptLogException {
        if (offset + RecordHeader.HEADER_BYTES > bytes.length) {
            return;
        }
        refuseLaterWrites(offset, record, header);
        int sectorEnd = offset - offset % Disk.SECTOR_BYTES + Disk.SECTOR_BYTES;
        boolean torn = header.isPresent()
                ? missesSector(sectorEnd, offset + header.get().bytes()) : zeros(offset, sectorEnd);
        if (!torn) {
            throw new CorruptLogException(place, offset, "record " + record + " does not match its"
                    + " checksum, and no crash leaves it like this");
        }
    }

    /// Throws if a record after the unreadable one belongs to a later write, or to a write that
    /// must have left more of the unreadable record.
    private void refuseLaterWrites(int offset, int record, Optional<RecordHeader> header)
            throws CorruptLogException {
        if (zeros(offset, bytes.length)) {
            return;
        }
        boolean firstOfSector = offset % Disk.SECTOR_BYTES == 0;
        for (int at = offset
                + RecordHeader.HEADER_BYTES; at < bytes.length; at += RecordHeader.HEADER_BYTES) {
            Optional<RecordHeader> later = RecordHeader.at(bytes, at)
                    .filter(found -> offset == 0 || found.tag() == tag());
            if (later.isEmpty()) {
                continue;
            }
            int batch = later.get().batch();
            boolean sameWrite = header.isPresent() ? batch == header.get().batch()
                    : batch == record || batch < record && firstOfSector;
            if (!sameWrite) {
                throw new CorruptLogException(place, offset, "record " + record
                        + " cannot be read, but"
                        + " record " + later.get().number() + " at byte " + at
                        + " could only be written after it");
            }
        }
    }

    /// Whether a whole sector between `from`, which is a sector boundary,
    /// and `to` was never written.
    private boolean missesSector(int from, int to) {
        for (int at = from; at < to; at += Disk.SECTOR_BYTES) {
            if (zeros(at, at + Disk.SECTOR_BYTES)) {
                return true;
            }
        }
        return false;
    }

    private long tag() {
        return ByteBuffer.wrap(bytes).getLong(FileHeader.TAG_AT);
    }

    /// Whether the first byte is zero and each equals the next. The JDK compares many at once.
    private boolean zeros(int from, int to) {
        int end = Math.min(to, bytes.length);
        return from >= end
                || bytes[from] == 0 && Arrays.equals(bytes, from, end - 1, bytes, from + 1, end);
    }
}
