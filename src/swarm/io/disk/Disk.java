package swarm.io.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/// One directory of files, with all operations that this program performs on it.
///
/// The interface is so narrow that a simulated disk can be stricter than any real one. Written
/// bytes are durable only after `sync`, a name only after `syncDirectory`. Until then a crash may
/// keep them, drop them, or tear them at sectors of 512 bytes.
///
/// `StateDir` checks owners and locks the directory. `Wal` and `Snapshots` define the contents.
///
/// Invariants: names have no separator. After a failed sync it is unknown which bytes are durable.
/// Source: the contract of fdatasync(2), rename(2) and fsync(2) of a directory.
public interface Disk {
    /// Size of a sector, the smallest unit of a torn write. After a crash a sector has either its
    /// old bytes or its new ones.
    int SECTOR_BYTES = 512;

    /// Returns the names of all files, sorted.
    List<String> list() throws IOException;

    /// Creates an empty file for reading and writing. An existing file of this name is emptied.
    DiskFile create(String name) throws IOException;

    /// Opens an existing file for reading and writing.
    DiskFile open(String name) throws IOException;

    /// Returns all bytes of an existing file.
    default byte[] read(String name) throws IOException {
        try (DiskFile file = open(name)) {
            return file.read(0, Math.toIntExact(file.size()));
        }
    }

    /// Renames a file and replaces any file with the new name, as one atomic step.
    void rename(String from, String to) throws IOException;

    /// Deletes an existing file.
    void delete(String name) throws IOException;

    /// Makes all previous creations, renames and deletions durable.
    void syncDirectory() throws IOException;

    /// Returns the path of a file, for messages.
    String pathOf(String name);

    /// An open file. Used by one thread at a time.
    interface DiskFile extends AutoCloseable {
        /// Writes all remaining bytes of `bytes` at `offset`. The file grows as needed.
        void write(long offset, ByteBuffer bytes) throws IOException;

        /// Returns `length` bytes from `offset` on, or fewer at the end of the file.
        byte[] read(long offset, int length) throws IOException;

        /// Makes all previous writes durable (fdatasync).
        void sync() throws IOException;

        /// Returns the size of the file in bytes.
        long size() throws IOException;

        @Override void close() throws IOException;
    }
}
