package swarm.io.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import swarm.core.raft.SnapshotMeta;
import swarm.io.disk.Snapshots;

/// A follower gets the bytes that it asks for, however the snapshot's parts are cut.
class SnapshotPiecesTest {
    private final Queue<String> unread = new ArrayDeque<>(List.of("ab", "cdefghi", "j", "kl"));
    private final SnapshotPieces pieces = new SnapshotPieces(new Snapshots.Loaded(
            SnapshotMeta.NONE, () -> Optional.ofNullable(unread.poll())
            .map(part -> part.getBytes(StandardCharsets.UTF_8))));

    private String cut(long from) throws IOException {
        SnapshotPieces.Piece piece = pieces.cut(from, 3);
        return new String(piece.bytes(), StandardCharsets.UTF_8) + (piece.last() ? "." : "");
    }

    @Test void pieceMayBeAskedForAgain() throws IOException {
        assertEquals(List.of("abc", "abc", "def", "def"), List.of(cut(0), cut(0), cut(3), cut(3)));
        assertEquals(List.of("j", "kl"), List.copyOf(unread));
        assertFalse(pieces.has(SnapshotMeta.NONE, 0));
        assertEquals(List.of("ghi", "jkl."), List.of(cut(6), cut(9)));
    }

    @Test void firstPieceMayBeAnywhere() throws IOException {
        assertEquals(List.of("kl.", "."), List.of(cut(10), cut(12)));
    }
}
