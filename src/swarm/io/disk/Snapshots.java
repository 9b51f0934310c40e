package swarm.io.disk;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import swarm.core.raft.SnapshotMeta;
import swarm.runtime.IoSupplier;

/// The snapshots of one log. A file with a snapshot's name is always complete.
///
/// A snapshot is written to a temporary file, synced and renamed, and then the directory is
/// synced. Only after that are older snapshots deleted, and only then may the log drop the
/// entries that the snapshot covers. The name has the snapshot's index, so the newest is
/// found without opening a file.
///
/// The file has a FileHeader, followed by records. Record 0 is META (1, index 8, term 8,
/// configuration). Then come PARTs (2, content) and END (3).
///
/// The store defines the content; the manager decides when to take a snapshot.
///
/// Threads: used by one thread at a time.
/// Source: Raft §7; rename(2).
public final class Snapshots {
    private static final byte META = 1;
    private static final byte PART = 2;
    private static final byte END = 3;
    /// The record after the last part.
    static final byte[] LAST = {END};
    private static final String PREFIX = "snapshot-";
    private static final String ASIDE = ".tmp";
    private static final int NAME_DIGITS = 16;
    private static final int BLOCK_BYTES = 256 << 10;

    private final Disk disk;
    /// Replaced by `renew`.
    private Seal seal;

    /// A snapshot whose first record was read from the disk. Its parts can be read once, as long as
    /// no newer snapshot and no renewal has replaced the file.
    public record Loaded(SnapshotMeta meta, IoSupplier<Optional<byte[]>> parts) {
        /// Returns the next part; empty after the last one.
        ///
        /// @throws CorruptLogException if the snapshot is damaged
        public Optional<byte[]> next() throws IOException {
            return parts.get();
        }
    }

    /// Reads a file in blocks, and keeps it open only for each.
    private final class Blocks {
        private final String name;
        /// The offset of the next block.
        private long offset;

        Blocks(String name) {
            this.name = name;
        }

        byte[] next() throws IOException {
            try (Disk.DiskFile file = disk.open(name)) {
                byte[] block = file.read(offset, BLOCK_BYTES);
                offset += block.length;
                return block;
            }
        }
    }

    public Snapshots(Disk disk, Seal seal) {
        this.disk = disk;
        this.seal = seal;
    }

    /// Returns the newest snapshot, or an empty one if there is none. Call it only at the start,
    /// because it deletes unfinished snapshots.
    ///
    /// @throws CorruptLogException if the snapshot's beginning is damaged
    public Loaded newest() throws IOException {
        for (String name : disk.list()) {
            if (name.startsWith(PREFIX) && name.endsWith(ASIDE)) {
                disk.delete(name);
            }
        }
        List<String> names = names();
        return names.isEmpty() ? new Loaded(SnapshotMeta.NONE, Optional::empty)
                : read(names.getLast());
    }

    /// Returns the snapshot with this index and term, if it exists.
    public Optional<Loaded> read(SnapshotMeta meta) throws IOException {
        String name = name(meta.index());
        return disk.list().contains(name)
                ? Optional.of(read(name)).filter(found -> found.meta().term() == meta.term())
                : Optional.empty();
    }

    /// Makes a snapshot durable, then visible, and deletes older ones.
    public void write(SnapshotMeta meta, List<byte[]> parts) throws IOException {
        Seal.FileKey key = seal.begin(FileHeader.Kind.SNAPSHOT, 0, meta.index());
        String aside = name(meta.index()) + "." + Long.toHexString(key.header().tag()) + ASIDE;
        byte[] first = ByteBuffer.allocate(17 + meta.configuration().length).put(META)
                .putLong(meta.index()).putLong(meta.term()).put(meta.configuration()).array();
        RecordWriter.replace(disk, aside, name(meta.index()), key, Stream.concat(Stream.of(first),
                Stream.concat(parts.stream().map(Snapshots::part), Stream.of(LAST))).iterator());
        List<String> names = names();
        for (String old : names.subList(0, names.size() - 1)) {
            disk.delete(old);
        }
    }

    /// Seals the snapshots, and all later ones, with the first key of `newer`.
    public void renew(Seal newer) throws IOException {
        seal = newer;
        for (String name : names()) {
            seal.renew(disk, FileHeader.Kind.SNAPSHOT, name, name + ASIDE);
        }
    }

    /// Returns the record with a part of the content.
    static byte[] part(byte[] part) {
        return ByteBuffer.allocate(1 + part.length).put(PART).put(part).array();
    }

    private List<String> names() throws IOException {
        return disk.list().stream().filter(name -> name.startsWith(PREFIX)
                && name.length() == PREFIX.length() + NAME_DIGITS).toList();
    }

    private static String name(long index) {
        return PREFIX + HexFormat.of().toHexDigits(index);
    }

    private Loaded read(String name) throws IOException {
        String place = disk.pathOf(name);
        InputStream file = new PartStream(new Blocks(name)::next);
        Seal.FileKey key =
                seal.open(FileHeader.Kind.SNAPSHOT, place, file.readNBytes(FileHeader.BYTES));
        if (!name(key.header().number()).equals(name)) {
            throw new CorruptLogException(place, "it was written as the snapshot of entry "
                    + key.header().number());
        }
        SealedRecords records = new SealedRecords(place, key, file);
        ByteBuffer first = ByteBuffer.wrap(records.next().orElseThrow());
        SnapshotMeta meta = new SnapshotMeta(first.getLong(), first.getLong(),
                Arrays.copyOfRange(first.array(), first.position(), first.limit()));
        return new Loaded(meta, records::next);
    }
}
