package swarm.io.disk;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Optional;

/// Reads the records of a snapshot or a backup one by one, so that the file is never in memory as a
/// whole. The file is complete if its records are numbered without a gap and the last one is END.
///
/// Source: swarm-state(5).
final class SealedRecords {
    private final String place;
    private final Seal.FileKey key;
    private final InputStream in;
    /// The offset of the next record in the file.
    private long offset = FileHeader.BYTES;
    /// The number of the next record.
    private int number;
    /// True once the whole file was read.
    private boolean ended;

    /// `in` has the bytes after the file's header.
    SealedRecords(String place, Seal.FileKey key, InputStream in) {
        this.place = place;
        this.key = key;
        this.in = in;
    }

    /// Returns the content of the next record, without its type; empty at the end of the file.
    ///
    /// @throws CorruptLogException if the record is damaged or missing
    Optional<byte[]> next() throws IOException {
        if (ended) {
            return Optional.empty();
        }
        byte[] record = record();
        if (!Arrays.equals(record, Snapshots.LAST)) {
            return Optional.of(Arrays.copyOfRange(record, 1, record.length));
        }
        if (in.read() >= 0) {
            throw damaged();
        }
        ended = true;
        return Optional.empty();
    }

    private byte[] record() throws IOException {
        byte[] head = in.readNBytes(RecordHeader.HEADER_BYTES);
        if (head.length == 0) {
            throw new CorruptLogException(place, "its end is missing");
        }
        RecordHeader header = RecordHeader.decode(head, 0)
                .filter(found -> found.number() == number).orElseThrow(this::damaged);
        byte[] bytes = Arrays.copyOf(head, header.bytes());
        int missing = bytes.length - head.length;
        if (in.readNBytes(bytes, head.length, missing) < missing || !header.intact(bytes, 0)) {
            throw damaged();
        }
        byte[] plain = header.plain(key, bytes, 0).orElseThrow(this::damaged);
        offset += bytes.length;
        number++;
        return plain;
    }

    private CorruptLogException damaged() {
        return new CorruptLogException(place, offset,
                "record " + number + " of the snapshot is damaged or missing");
    }
}
