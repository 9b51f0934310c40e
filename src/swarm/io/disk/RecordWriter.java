package swarm.io.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;

/// Writes a sealed file, record by record: a log segment or a snapshot. The caller defines the
/// records. It syncs the file, except in `replace`.
///
/// Invariants: each write begins where the previous one ended. The first write includes the file's
/// header. A batch that the disk has refused is written again byte for byte: other data with the
/// same record numbers would weaken the encryption.
/// Source: swarm-state(5).
final class RecordWriter {
    private final Disk.DiskFile file;
    private final Seal.FileKey key;
    /// The last batch, if the disk has refused it. Otherwise empty.
    private ByteBuffer refused = ByteBuffer.allocate(0);
    /// Offset after the last batch.
    private long offset;
    /// Number of records written.
    private int records;

    RecordWriter(Disk.DiskFile file, Seal.FileKey key) {
        this.file = file;
        this.key = key;
    }

    /// Writes a whole file under the name `aside`, syncs it, and renames it durably to `name`.
    static void replace(Disk disk, String aside, String name, Seal.FileKey key,
            Iterator<byte[]> records) throws IOException {
        Disk.DiskFile file = disk.create(aside);
        try (file) {
            RecordWriter out = new RecordWriter(file, key);
            while (records.hasNext()) {
                out.write(List.of(records.next()));
            }
            file.sync();
        } catch (IOException failure) {
            disk.delete(aside);
            throw failure;
        }
        disk.rename(aside, name);
        disk.syncDirectory();
    }

    long offset() {
        return offset;
    }

    int records() {
        return records;
    }

    /// Writes these records in one batch. Their headers mark the batch, which later
    /// distinguishes a crash from damage.
    void write(List<byte[]> plain) throws IOException {
        int bytes = records == 0 ? FileHeader.BYTES : 0;
        for (byte[] record : plain) {
            bytes += RecordHeader.bytesOf(record.length);
        }
        ByteBuffer out = ByteBuffer.allocate(bytes);
        if (records == 0) {
            out.put(key.header().encode());
        }
        int batch = records;
        for (byte[] record : plain) {
            RecordHeader.write(out, key, records, batch, record);
            records++;
        }
        refused = out.flip();
        offset += bytes;
        repeat();
    }

    /// Writes the batch that the disk has refused. Returns whether there was one.
    boolean repeat() throws IOException {
        boolean any = refused.hasRemaining();
        if (any) {
            file.write(offset - refused.remaining(), refused.duplicate());
            refused = ByteBuffer.allocate(0);
        }
        return any;
    }
}
