package swarm.io.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/// The segment after the current one, prepared in small steps: filled with
/// zeros, synced, then named.
///
/// A full disk is thus detected while the current segment still has room, and not in the middle of
/// a record. Also, a sync after a write to existing blocks needs no journal entry. Each step writes
/// and syncs one slice, so no step blocks the log for long. `Wal` decides when to take a step.
///
/// Invariants: a file with a segment's name has its full size, and its zeros are durable before the
/// first record is written. A slice whose sync failed is written again, not only synced again.
/// Source: fdatasync(2).
final class PreparedSegment {
    static final String ASIDE = "log-next.tmp";
    /// Size of a slice: a disk writes this much in about two milliseconds.
    static final int SLICE_BYTES = 256 * 1024;

    private final Disk disk;
    private final int fileBytes;
    /// The number of the segment. Increased each time a segment is taken.
    private long number;
    /// The file that is being filled, or is ready. Empty before the first slice.
    private Optional<Disk.DiskFile> file = Optional.empty();
    /// Bytes of durable zeros in the file.
    private int filled;
    /// Whether the file is filled and has its name.
    private boolean ready;
    /// The reason why the last step failed. Empty if it succeeded.
    private Optional<String> shortage = Optional.empty();

    private PreparedSegment(Disk disk, int fileBytes, long number) {
        this.disk = disk;
        this.fileBytes = fileBytes;
        this.number = number;
    }

    /// Returns the first segment to write after a start. Reuses the one that the previous run
    /// prepared if it has the required size.
    static PreparedSegment after(Disk disk, int segmentBytes, LogReader.PlannedSegment planned)
            throws IOException {
        int fileBytes = Math.max(segmentBytes, planned.fileBytesMin());
        PreparedSegment next = new PreparedSegment(disk, fileBytes, planned.number());
        if (planned.prepared() && fileBytes == planned.fileBytesMin()) {
            next.file = Optional.of(disk.open(LogReader.name(planned.number())));
            next.filled = fileBytes;
            next.ready = true;
            disk.syncDirectory();
        }
        return next;
    }

    int fileBytes() {
        return fileBytes;
    }

    boolean ready() {
        return ready;
    }

    long number() {
        return number;
    }

    Optional<String> shortage() {
        return shortage;
    }

    /// Writes one more slice of `sliceBytes`, or names the file if it is full. Returns false if the
    /// step failed. The reason is then in `shortage`, and the next call repeats the step.
    boolean step(int sliceBytes) {
        try {
            if (filled < fileBytes) {
                fill(Math.min(sliceBytes, fileBytes - filled));
            } else {
                if (disk.list().contains(ASIDE)) {
                    disk.rename(ASIDE, LogReader.name(number));
                }
                disk.syncDirectory();
                ready = true;
            }
            shortage = Optional.empty();
        } catch (IOException failure) {
            shortage = Optional.of("cannot prepare the next log segment of " + fileBytes
                    + " bytes: " + failure.getMessage());
        }
        return shortage.isEmpty();
    }

    private void fill(int slice) throws IOException {
        if (file.isEmpty()) {
            file = Optional.of(openAside());
        }
        file.get().write(filled, ByteBuffer.allocate(slice));
        file.get().sync();
        filled += slice;
    }

    /// Opens the file to fill. An existing one keeps its blocks, unless it is too large.
    private Disk.DiskFile openAside() throws IOException {
        if (disk.list().contains(ASIDE)) {
            Disk.DiskFile there = disk.open(ASIDE);
            if (there.size() <= fileBytes) {
                return there;
            }
            there.close();
        }
        return disk.create(ASIDE);
    }

    /// Makes a file that the log no longer needs the one to fill. Call it before the first step.
    /// Its old name is gone for good before it is overwritten.
    void reuse(String name) throws IOException {
        disk.rename(name, ASIDE);
        disk.syncDirectory();
    }

    /// Returns the prepared file, and continues with the next segment.
    Disk.DiskFile take() {
        Disk.DiskFile taken = file.orElseThrow();
        forget();
        number++;
        return taken;
    }

    /// Closes the file. The next start uses it if it is ready, and fills it again otherwise.
    void close() throws IOException {
        Optional<Disk.DiskFile> open = file;
        forget();
        if (open.isPresent()) {
            open.get().close();
        }
    }

    private void forget() {
        file = Optional.empty();
        filled = 0;
        ready = false;
    }
}
