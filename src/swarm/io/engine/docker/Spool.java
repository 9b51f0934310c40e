package swarm.io.engine.docker;

import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import swarm.runtime.Time;

/// A pipe between two threads whose writer never waits for its reader. The unread bytes are in a
/// file without a name, which may take half of the disk's free space.
final class Spool implements Closeable {
    private static final int PART_BYTES = 64 << 10;

    private final FileStore disk;
    private final FileChannel file;
    /// The positions of the unread bytes; both 0 if there are none. Guarded by this.
    private long start;
    private long end;
    /// The bytes that follow those in the file; empty until the writer has ended. Guarded by this.
    private Optional<byte[]> last = Optional.empty();

    Spool(Path dir) throws IOException {
        this.disk = Files.getFileStore(dir);
        this.file = FileChannel.open(Files.createTempFile(dir, "spool", ""),
                StandardOpenOption.READ, StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
    }

    /// Adds all of the bytes, or throws and adds none.
    synchronized void put(byte[] bytes) throws IOException {
        if (end > disk.getUsableSpace()) {
            throw new IOException("the unread output fills half of the node's free disk space");
        }
        for (ByteBuffer rest = ByteBuffer.wrap(bytes); rest.hasRemaining();) {
            file.write(rest, end + rest.position());
        }
        end += bytes.length;
        notifyAll();
    }

    /// Adds the last bytes, which need no room on the disk.
    synchronized void finish(byte[] bytes) {
        last = Optional.of(bytes);
        notifyAll();
    }

    /// Copies the bytes as they are added, up to the last ones.
    void transferTo(OutputStream out) throws IOException {
        ByteBuffer part = ByteBuffer.allocate(PART_BYTES);
        while (take(part)) {
            out.write(part.array(), 0, part.position());
        }
        out.write(last.orElseThrow(() -> new IOException("interrupted")));
    }

    private synchronized boolean take(ByteBuffer part) throws IOException {
        Time.await(this, Long.MAX_VALUE, () -> start < end || last.isPresent());
        if (start == end) {
            return false;
        }
        start += file.read(part.clear().limit((int) Math.min(PART_BYTES, end - start)), start);
        if (start == end) {
            start = 0;
            end = 0;
        }
        return true;
    }

    @Override public void close() throws IOException {
        file.close();
    }
}
