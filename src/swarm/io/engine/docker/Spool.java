package swarm.io.engine.docker;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Optional;
import swarm.runtime.Time;

/// A pipe on disk whose writer never waits, and whose reader may return to a recent position. It
/// may take half of the disk's free space.
///
/// The bytes are in the files `0`, `1`, ... of a directory, [#FILE_BYTES] in each. A file is
/// deleted when the reader has finished the next one. The file `end` has the number of all bytes,
/// or the cause of their loss. A crash leaves no `end` or a short file, and both are a loss.
final class Spool {
    /// More than the connections to a client hold, which is what a cut loses.
    static final int FILE_BYTES = 32 << 20;
    private static final int PART_BYTES = 64 << 10;

    private final Path dir;
    /// The positions of the first byte that is kept, and behind the last. Guarded by this.
    private long start;
    private long end;
    /// Empty until the writer has ended; then why bytes are lost, or "". Guarded by this.
    private Optional<String> loss = Optional.empty();

    /// Starts a spool in an empty directory.
    Spool(Path dir) {
        this.dir = dir;
    }

    /// Opens a spool whose writer is gone.
    static Spool ended(Path dir) throws IOException {
        Spool spool = new Spool(dir);
        String note = Files.exists(dir.resolve("end")) ? Files.readString(dir.resolve("end")) : "";
        boolean isWhole = note.matches("\\d{1,18}");
        spool.end = isWhole ? Long.parseLong(note) : 0;
        spool.loss = Optional.of(isWhole ? ""
                : note.isEmpty() ? "the daemon of its node was restarted" : note);
        return spool;
    }

    synchronized void put(byte[] bytes) throws IOException {
        if (end - start > dir.toFile().getUsableSpace()) {
            throw new IOException("the unread output fills half of the node's free disk space");
        }
        for (int done = 0; done < bytes.length;) {
            int count = (int) Math.min(bytes.length - done, FILE_BYTES - end % FILE_BYTES);
            Files.write(file(end), Arrays.copyOfRange(bytes, done, done + count),
                    StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            done += count;
            end += count;
        }
        notifyAll();
    }

    /// Ends the spool. `cause` tells why bytes are lost, and is "" if none is.
    synchronized void finish(String cause) {
        String first = loss.filter(earlier -> !earlier.isEmpty()).orElse(cause);
        try {
            Files.writeString(dir.resolve("end"), first.isEmpty() ? Long.toString(end) : first);
            loss = Optional.of(first);
        } catch (IOException full) {
            loss = Optional.of("its node cannot store the output: " + full.getMessage());
        }
        notifyAll();
    }

    /// Returns why a reader cannot get all bytes from this position on; "" if it can.
    synchronized String lossFrom(long position) {
        return position < start ? "its node no longer has that output" : loss.orElse("");
    }

    /// Copies the bytes from a position on, as they are added. Throws if one is lost.
    void transferTo(OutputStream out, long from) throws IOException {
        long position = from;
        for (byte[] part = take(position); part.length > 0; part = take(position)) {
            out.write(part);
            position += part.length;
        }
    }

    /// Waits for the bytes at a position. Returns none at the end.
    private synchronized byte[] take(long position) throws IOException {
        boolean isReady =
                Time.await(this, Long.MAX_VALUE, () -> position < end || loss.isPresent());
        if (!isReady || !lossFrom(position).isEmpty()) {
            throw new IOException("the output is cut off");
        }
        for (; start + 2L * FILE_BYTES <= position; start += FILE_BYTES) {
            Files.deleteIfExists(file(start));
        }
        return position < end ? read(position) : new byte[0];
    }

    private byte[] read(long position) throws IOException {
        try (InputStream in = Files.newInputStream(file(position))) {
            in.skipNBytes(position % FILE_BYTES);
            byte[] part = in.readNBytes(PART_BYTES);
            if (part.length == 0) {
                throw new IOException("a file is too short");
            }
            return part;
        } catch (IOException unreadable) {
            finish("its node cannot read the stored output: " + unreadable.getMessage());
            throw unreadable;
        }
    }

    private Path file(long position) {
        return dir.resolve(Long.toString(position / FILE_BYTES));
    }
}
