package sim;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import swarm.io.disk.Disk;

/// A disk in memory with the faults that a real disk may have.
///
/// The idea: every file has two contents, the one that reads see (the page
/// cache) and the durable one.
/// - `crash` is a power failure. Of the writes since a file's last sync each sector keeps a random
///   number of its versions. Each change of the directory since its last sync is kept or not.
/// - `kill` ends only the process: the cache stays.
/// - A sync that fails leaves the cache unchanged and the durable content as after a crash. The
///   difference is then no longer tracked, as on Linux.
///
/// Leaves to others: what must survive (the tests' oracles).
/// Invariants: the same seed and the same calls give the same disk. After `crash` or `kill`, files
/// that were open return only errors.
/// Source: the contract in `Disk`; Rebello et al. on failed syncs.
public final class SimDisk implements Disk {
    private static final int PAGE_BYTES = 4096;

    private final Random random;
    /// Names as programs see them.
    private TreeMap<String, Content> names = new TreeMap<>();
    /// Names after a crash that loses everything that it may lose.
    private TreeMap<String, Content> durableNames = new TreeMap<>();
    /// Changes of the directory since it was synced.
    private final List<Change> changes = new ArrayList<>();
    /// Incremented by each crash and kill. Files opened before it are invalid.
    private int life;
    /// Operations until `Crashed` is thrown; negative: never.
    private long untilCrash = -1;
    /// Syncs of files until one fails; negative: never.
    private long untilSyncFails = -1;
    /// Maximum number of bytes of all files together.
    private long capacityBytes = Long.MAX_VALUE;
    /// The duration of one sync, and that of all syncs since the last call of `tookMs`.
    private long syncMs;
    private long tookMs;
    /// The offset to which the next write is misdirected; empty if it is not.
    private Optional<Long> misdirectedTo = Optional.empty();

    /// A change of the directory: `from` is removed, `to` is added; either may be empty.
    private record Change(String from, String to, Optional<Content> file) {
        void apply(TreeMap<String, Content> names) {
            names.remove(from);
            file.ifPresent(content -> names.put(to, content));
        }
    }

    /// A write after the last sync.
    private record Write(int offset, byte[] bytes) {}

    /// Thrown at a planned power failure. Unchecked, because code under test must not expect it.
    public static final class Crashed extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    public SimDisk(long seed) {
        this.random = new Random(seed);
    }

    /// Cuts the power at a later operation; this many are done before it.
    public void crashAfter(long operations) {
        untilCrash = operations;
    }

    /// Makes a later sync of a file fail; this many succeed before it.
    public void failSyncAfter(long syncs) {
        untilSyncFails = syncs;
    }

    /// Sets the size of the disk.
    public void capacity(long bytes) {
        capacityBytes = bytes;
    }

    /// Makes each sync take this long. A simulator reads the time with `tookMs`.
    public void slowSync(long ms) {
        syncMs = ms;
    }

    long syncMs() {
        return syncMs;
    }

    /// Returns how long the syncs since the last call took.
    public long tookMs() {
        long took = tookMs;
        tookMs = 0;
        return took;
    }

    /// Writes the next write of any file to this offset instead of its own.
    public void misdirectNextWrite(long offset) {
        misdirectedTo = Optional.of(offset);
    }

    /// Returns a copy of a file as it can be read now.
    public byte[] contents(String name) {
        Content content = names.get(name);
        return Arrays.copyOf(content.cached, content.size);
    }

    /// Creates or replaces a file; it is durable at once.
    public void put(String name, byte[] bytes) {
        Content content = new Content();
        content.apply(new Write(0, bytes));
        content.sync();
        names.put(name, content);
        durableNames.put(name, content);
    }

    /// Simulates bit rot: changes one byte of a file, durably.
    public void flip(String name, int offset, int mask) {
        byte[] bytes = contents(name);
        bytes[offset] ^= (byte) mask;
        put(name, bytes);
    }

    /// Cuts the power and restores it.
    public void crash() {
        kill();
        Loss loss = Loss.values()[random.nextInt(Loss.values().length)];
        for (Change change : changes) {
            if (loss.keeps(random)) {
                change.apply(durableNames);
            }
        }
        changes.clear();
        for (Content content : durableNames.values()) {
            content.lose(loss);
            content.dropCache();
        }
        names = new TreeMap<>(durableNames);
    }

    /// Ends the process; the machine continues.
    public void kill() {
        life++;
        untilCrash = -1;
        untilSyncFails = -1;
        misdirectedTo = Optional.empty();
    }

    /// How much of the unsynced data a crash loses.
    private enum Loss {
        ALL, NONE, SOME, MOST;

        boolean keeps(Random random) {
            return switch (this) {
                case ALL -> false;
                case NONE -> true;
                case SOME -> random.nextBoolean();
                case MOST -> random.nextInt(8) == 0;
            };
        }
    }

    private void operation() {
        if (untilCrash == 0) {
            throw new Crashed();
        }
        untilCrash--;
    }

    @Override public List<String> list() {
        return List.copyOf(names.keySet());
    }

    @Override public DiskFile create(String name) {
        change(new Change("", name, Optional.of(new Content())));
        return new OpenFile(name, names.get(name));
    }

    @Override public DiskFile open(String name) throws IOException {
        return new OpenFile(name, existing(name));
    }

    @Override public void rename(String from, String to) throws IOException {
        change(new Change(from, to, Optional.of(existing(from))));
    }

    @Override public void delete(String name) throws IOException {
        existing(name);
        change(new Change(name, "", Optional.empty()));
    }

    @Override public void syncDirectory() {
        operation();
        durableNames = new TreeMap<>(names);
        changes.clear();
    }

    @Override public String pathOf(String name) {
        return "sim:/" + name;
    }

    private void change(Change change) {
        operation();
        change.apply(names);
        changes.add(change);
    }

    private Content existing(String name) throws IOException {
        if (!names.containsKey(name)) {
            throw new FileNotFoundException(pathOf(name));
        }
        return names.get(name);
    }

    private long used() {
        long used = 0;
        for (Map.Entry<String, Content> file : names.entrySet()) {
            used += file.getValue().size;
        }
        return used;
    }

    /// A file's two contents.
    private final class Content {
        byte[] cached = new byte[0];
        int size;
        private byte[] durable = new byte[0];
        private int durableSize;
        private final List<Write> unsynced = new ArrayList<>();

        void apply(Write write) {
            int end = write.offset + write.bytes.length;
            cached = roomFor(cached, end);
            System.arraycopy(write.bytes, 0, cached, write.offset, write.bytes.length);
            size = Math.max(size, end);
            unsynced.add(write);
        }

        void sync() {
            unsynced.forEach(this::keep);
            unsynced.clear();
        }

        /// Keeps, for each sector, a random number of the versions since the last sync.
        void lose(Loss loss) {
            SortedSet<Integer> sectors = new TreeSet<>();
            for (Write write : unsynced) {
                int last = write.offset + write.bytes.length - 1;
                for (int s = write.offset / SECTOR_BYTES; s <= last / SECTOR_BYTES; s++) {
                    sectors.add(s);
                }
            }
            for (int sector : sectors) {
                int from = sector * SECTOR_BYTES;
                for (Write write : unsynced) {
                    Optional<Write> part = part(write, from, from + SECTOR_BYTES);
                    if (part.isPresent() && !loss.keeps(random)) {
                        break;
                    }
                    part.ifPresent(this::keep);
                }
            }
            unsynced.clear();
        }

        private Optional<Write> part(Write write, int from, int to) {
            int begin = Math.max(from, write.offset);
            int end = Math.min(to, write.offset + write.bytes.length);
            return begin >= end ? Optional.empty() : Optional.of(new Write(begin,
                    Arrays.copyOfRange(write.bytes, begin - write.offset, end - write.offset)));
        }

        private void keep(Write write) {
            int end = write.offset + write.bytes.length;
            durable = roomFor(durable, end);
            System.arraycopy(write.bytes, 0, durable, write.offset, write.bytes.length);
            durableSize = Math.max(durableSize, end);
        }

        void dropCache() {
            cached = Arrays.copyOf(durable, durableSize);
            size = durableSize;
        }

        private byte[] roomFor(byte[] bytes, int end) {
            return end <= bytes.length ? bytes
                    : Arrays.copyOf(bytes, Math.max(end, Math.min(2 * bytes.length, 1 << 26)));
        }
    }

    /// An open file.
    private final class OpenFile implements DiskFile {
        private final String name;
        private final Content content;
        private final int openedInLife = life;

        OpenFile(String name, Content content) {
            this.name = name;
            this.content = content;
        }

        @Override public void write(long offset, ByteBuffer bytes) throws IOException {
            requireOpen();
            operation();
            int at = Math.toIntExact(misdirectedTo.orElse(offset));
            misdirectedTo = Optional.empty();
            byte[] all = new byte[bytes.remaining()];
            bytes.get(all);
            long growth = Math.max(0, at + all.length - content.size);
            long room = capacityBytes - used();
            if (growth == 0 || growth <= room) {
                content.apply(new Write(at, all));
                return;
            }
            long fits = Math.max(0, (content.size + room) / PAGE_BYTES * PAGE_BYTES - at);
            content.apply(new Write(at, Arrays.copyOf(all, (int) fits)));
            throw new IOException("cannot write " + pathOf(name) + ": No space left on device");
        }

        @Override public byte[] read(long offset, int length) throws IOException {
            requireOpen();
            int from = (int) Math.min(offset, content.size);
            return Arrays.copyOfRange(content.cached, from,
                    (int) Math.min((long) from + length, content.size));
        }

        @Override public void sync() throws IOException {
            requireOpen();
            operation();
            tookMs += syncMs;
            if (untilSyncFails == 0) {
                untilSyncFails = -1;
                content.lose(Loss.SOME);
                throw new IOException("cannot sync " + pathOf(name) + ": Input/output error");
            }
            untilSyncFails--;
            content.sync();
        }

        @Override public long size() throws IOException {
            requireOpen();
            return content.size;
        }

        @Override public void close() {
            // There is nothing to release.
        }

        private void requireOpen() throws IOException {
            if (openedInLife != life) {
                throw new IOException(pathOf(name) + " was opened before a crash");
            }
        }
    }
}
