package swarm.io.transport;

import java.io.IOException;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import swarm.core.manager.ManagerInput;
import swarm.core.manager.ManagerOutput;
import swarm.core.model.StoredObject;
import swarm.core.raft.MemberId;
import swarm.core.raft.Message;
import swarm.core.raft.RaftOutput;
import swarm.core.raft.SnapshotMeta;
import swarm.core.store.Snapshot;
import swarm.core.store.View;
import swarm.io.disk.Snapshots;
import swarm.json.JsonException;

/// The work with snapshots that a manager's thread does not wait for. It writes a snapshot of a
/// view, sends the pieces of a snapshot to a follower that needs entries which the log no longer
/// has, and assembles and installs another member's snapshot. (Raft §7)
///
/// Invariants: the bytes of a snapshot are never in memory as a whole.
///
/// Threads: one thread does all of this, in order.
public final class SnapshotTransfer {
    private final Snapshots snapshots;
    private final Consumer<ManagerInput> manager;
    private final BiConsumer<MemberId, Message> send;
    /// The snapshots that are being sent, by follower, until the last piece or a newer snapshot.
    private final TreeMap<MemberId, SnapshotPieces> sending = new TreeMap<>();
    /// Has read the pieces received from another member.
    private Snapshot.Reader arrived = reader();
    /// Why these pieces are not a snapshot; empty if they may be one.
    private Optional<JsonException> unreadable = Optional.empty();
    /// The number of bytes received. Raft sends the next piece from there.
    private long arrivedBytes;

    /// `manager` receives the results; `send` sends a message to a member of raft.
    public SnapshotTransfer(Snapshots snapshots, Consumer<ManagerInput> manager,
            BiConsumer<MemberId, Message> send) {
        this.snapshots = snapshots;
        this.manager = manager;
        this.send = send;
    }

    /// Returns the view in a snapshot.
    ///
    /// @throws IOException if the snapshot is damaged or has another format
    public static View view(Snapshots.Loaded loaded) throws IOException {
        Snapshot.Reader reader = reader();
        try {
            for (Optional<byte[]> part = loaded.next(); part.isPresent(); part = loaded.next()) {
                reader.add(part.get());
            }
            return reader.finish();
        } catch (JsonException e) {
            throw failure(loaded.meta(), e);
        }
    }

    private static Snapshot.Reader reader() {
        return new Snapshot.Reader(FileContents::intern);
    }

    private static IOException failure(SnapshotMeta meta, JsonException cause) {
        return new IOException("the snapshot at index " + meta.index() + ": " + cause.getMessage(),
                cause);
    }

    /// Makes a view a durable snapshot.
    public void save(ManagerOutput.TakeSnapshot cut) throws IOException {
        write(cut.meta(), cut.view());
        manager.accept(cut.taken());
    }

    private void write(SnapshotMeta meta, View view) throws IOException {
        sending.clear();
        view.dependencies(StoredObject.Kind.SECRET).forEach(FileContents::intern);
        view.dependencies(StoredObject.Kind.CONFIG).forEach(FileContents::intern);
        snapshots.write(meta, Snapshot.write(view));
    }

    /// Sends one piece. Does nothing if a newer snapshot has replaced this one: raft asks again.
    public void sendPiece(RaftOutput.SendSnapshotChunk wanted) throws IOException {
        SnapshotMeta meta = wanted.header().meta();
        long from = wanted.header().offset();
        Optional<SnapshotPieces> pieces = Optional.ofNullable(sending.remove(wanted.to()))
                .filter(begun -> begun.has(meta, from));
        if (pieces.isEmpty()) {
            pieces = snapshots.read(meta).map(SnapshotPieces::new);
        }
        if (pieces.isPresent()) {
            SnapshotPieces.Piece piece = pieces.get().cut(from, wanted.bytesMax());
            send.accept(wanted.to(), wanted.header().withData(piece.bytes(), piece.last()));
            if (!piece.last()) {
                sending.put(wanted.to(), pieces.get());
            }
        }
    }

    /// Stores one piece. The piece at offset 0 starts a new snapshot.
    public void storePiece(RaftOutput.StoreSnapshotChunk piece) {
        if (piece.offset() == 0) {
            forgetArrived();
        }
        if (piece.offset() == arrivedBytes && unreadable.isEmpty()) {
            arrivedBytes += piece.bytes().length;
            try {
                arrived.add(piece.bytes());
            } catch (JsonException e) {
                unreadable = Optional.of(e);
            }
        }
    }

    private void forgetArrived() {
        arrived = reader();
        unreadable = Optional.empty();
        arrivedBytes = 0;
    }

    /// Installs the received snapshot, and reports to the manager whether it was valid.
    public void install(SnapshotMeta meta) throws IOException {
        Optional<View> installed = Optional.empty();
        try {
            if (unreadable.isPresent()) {
                throw unreadable.get();
            }
            View view = arrived.finish();
            if (view.index() != meta.index()) {
                throw new IOException("the snapshot at index " + meta.index() + " did not arrive "
                        + "whole");
            }
            write(meta, view);
            installed = Optional.of(view);
        } catch (JsonException e) {
            throw failure(meta, e);
        } finally {
            forgetArrived();
            manager.accept(new ManagerInput.Installed(meta, installed));
        }
    }
}
