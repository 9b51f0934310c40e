package swarm.io.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import swarm.runtime.Time;

/// The real disk: a directory of the file system.
///
/// This class has as little logic as possible, because most tests use the simulated disk instead.
/// Files are created with mode 0600. Every error names the file, unlike the JDK's own messages for
/// a failed write or sync. `StateDir` creates the directory and checks its owner.
///
/// Threads: any thread may use it.
/// Source: fdatasync(2) is `force(false)`; a directory is synced by opening it and `force(true)`.
public final class FileDisk implements Disk {
    public static final FileAttribute<Set<PosixFilePermission>> OWNER_ONLY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
    /// The JDK keeps a buffer as large as a thread's largest read or write until that thread ends.
    private static final int PART_BYTES = 1 << 18;

    private final Path directory;
    private final SyncTimes syncTimes;

    /// Uses `directory`, which must exist.
    public FileDisk(Path directory) {
        this(directory, new SyncTimes());
    }

    FileDisk(Path directory, SyncTimes syncTimes) {
        this.directory = directory;
        this.syncTimes = syncTimes;
    }

    @Override public List<String> list() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(Files::isRegularFile).map(file -> file.getFileName().toString())
                    .sorted().toList();
        }
    }

    @Override public DiskFile create(String name) throws IOException {
        return new OpenFile(name, Set.of(StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.READ,
                StandardOpenOption.WRITE));
    }

    @Override public DiskFile open(String name) throws IOException {
        return new OpenFile(name, Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE));
    }

    @Override public void rename(String from, String to) throws IOException {
        Files.move(path(from), path(to), StandardCopyOption.ATOMIC_MOVE);
    }

    @Override public void delete(String name) throws IOException {
        Files.delete(path(name));
    }

    @Override public void syncDirectory() throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            force(channel, true);
        } catch (IOException failure) {
            throw named(directory, "sync", failure);
        }
    }

    private void force(FileChannel channel, boolean metadata) throws IOException {
        long begunAt = Time.now();
        syncTimes.begin(begunAt);
        try {
            channel.force(metadata);
        } finally {
            syncTimes.end(begunAt, Time.now());
        }
    }

    @Override public String pathOf(String name) {
        return path(name).toString();
    }

    private Path path(String name) {
        return directory.resolve(name);
    }

    /// Returns the failure with the file's name and the reason in its message, each of them once.
    private static IOException named(Path file, String what, IOException failure) {
        boolean bare = failure instanceof FileSystemException said && said.getReason() == null;
        return failure instanceof FileSystemException && !bare ? failure
                : new IOException("cannot " + what + " " + file + ": "
                        + (bare ? failure.getClass().getSimpleName() : failure.getMessage()),
                        failure);
    }

    /// An open file over a channel.
    private final class OpenFile implements DiskFile {
        private final Path file;
        private final FileChannel channel;

        OpenFile(String name, Set<StandardOpenOption> options) throws IOException {
            this.file = path(name);
            try {
                this.channel = FileChannel.open(file, options, OWNER_ONLY);
            } catch (IOException failure) {
                throw named(file, "open", failure);
            }
        }

        @Override public void write(long offset, ByteBuffer bytes) throws IOException {
            try {
                long at = offset;
                int end = bytes.limit();
                while (bytes.position() < end) {
                    bytes.limit(Math.min(end, bytes.position() + PART_BYTES));
                    at += channel.write(bytes, at);
                    bytes.limit(end);
                }
            } catch (IOException failure) {
                throw named(file, "write", failure);
            }
        }

        @Override public byte[] read(long offset, int length) throws IOException {
            try {
                long there = Math.clamp(channel.size() - offset, 0L, (long) length);
                byte[] bytes = new byte[(int) there];
                int end = 0;
                int count;
                do {
                    count = channel.read(ByteBuffer.wrap(bytes, end,
                            Math.min(PART_BYTES, bytes.length - end)), offset + end);
                    end += Math.max(0, count);
                } while (count > 0);
                return Arrays.copyOf(bytes, end);
            } catch (IOException failure) {
                throw named(file, "read", failure);
            }
        }

        @Override public void sync() throws IOException {
            try {
                force(channel, false);
            } catch (IOException failure) {
                throw named(file, "sync", failure);
            }
        }

        @Override public long size() throws IOException {
            return channel.size();
        }

        @Override public void close() throws IOException {
            channel.close();
        }
    }
}
