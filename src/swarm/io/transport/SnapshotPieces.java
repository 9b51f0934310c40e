package swarm.io.transport;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;
import swarm.core.raft.SnapshotMeta;
import swarm.io.disk.Snapshots;

/// Cuts the content of a snapshot into pieces for a follower. It reads forward, and keeps only the
/// bytes from the last piece on, which raft may ask for again.
final class SnapshotPieces {
    private final Snapshots.Loaded snapshot;
    /// The bytes that were read and may still be needed.
    private byte[] kept = new byte[0];
    /// The offset of `kept` in the content.
    private long start;

    /// `last` is true if the content ends with these bytes.
    record Piece(byte[] bytes, boolean last) { }

    SnapshotPieces(Snapshots.Loaded snapshot) {
        this.snapshot = snapshot;
    }

    /// Whether [#cut] can return the piece of this snapshot that begins at `from`.
    boolean has(SnapshotMeta meta, long from) {
        return snapshot.meta().index() == meta.index() && from >= start;
    }

    Piece cut(long from, int bytesMax) throws IOException {
        ByteArrayOutputStream ahead = new ByteArrayOutputStream();
        long end = start;
        Optional<byte[]> part = Optional.of(kept);
        while (part.isPresent()) {
            int skipped = Math.clamp(from - end, 0, part.get().length);
            ahead.write(part.get(), skipped, part.get().length - skipped);
            end += part.get().length;
            part = ahead.size() > bytesMax ? Optional.empty() : snapshot.next();
        }
        kept = ahead.toByteArray();
        start = end - kept.length;
        return new Piece(Arrays.copyOf(kept, Math.min(kept.length, bytesMax)),
                kept.length <= bytesMax);
    }
}
