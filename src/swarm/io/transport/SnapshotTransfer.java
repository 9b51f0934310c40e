package swarm.io.transport;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import swarm.core.manager.ManagerInput;
import swarm.core.manager.ManagerOutput;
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
/// Threads: one thread does all of this, in order.
public final class SnapshotTransfer {
    private final Snapshots snapshots;
    private final Consumer<ManagerInput> manager;
    private final BiConsumer<MemberId, Message> send;
    /// The snapshot whose pieces are being sent; empty after its last piece, or a newer snapshot.
    private Optional<Snapshots.Loaded> sending = Optional.empty();
    /// The pieces received from another member.
    private final List<byte[]> arrived = new ArrayList<>();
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
    /// @throws IOException if the snapshot has another format
    public static View view(Snapshots.Loaded loaded) throws IOException {
        try {
            return Snapshot.read(loaded.parts());
        } catch (JsonException e) {
            throw new IOException("the snapshot at index " + loaded.meta().index() + ": "
                    + e.getMessage(), e);
        }
    }

    /// Makes a view a durable snapshot.
    public void save(ManagerOutput.TakeSnapshot cut) throws IOException {
        sending = Optional.empty();
        snapshots.write(cut.meta(), Snapshot.lines(cut.view()));
        manager.accept(cut.taken());
    }

    /// Sends one piece. Does nothing if a newer snapshot has replaced this one: raft asks again.
    public void sendPiece(RaftOutput.SendSnapshotChunk wanted) throws IOException {
        SnapshotMeta meta = wanted.header().meta();
        if (sending.filter(loaded -> loaded.meta().index() == meta.index()).isEmpty()) {
            sending = snapshots.read(meta);
        }
        if (sending.isPresent()) {
            ByteArrayOutputStream piece = new ByteArrayOutputStream();
            long from = wanted.header().offset();
            long at = 0;
            for (byte[] part : sending.get().parts()) {
                int begin = Math.clamp(from - at, 0, part.length);
                int end = Math.clamp(from + wanted.bytesMax() - at, 0, part.length);
                piece.write(part, begin, end - begin);
                at += part.length;
            }
            boolean last = from + piece.size() >= at;
            send.accept(wanted.to(), wanted.header().withData(piece.toByteArray(), last));
            sending = last ? Optional.empty() : sending;
        }
    }

    /// Stores one piece. The piece at offset 0 starts a new snapshot.
    public void storePiece(RaftOutput.StoreSnapshotChunk piece) {
        if (piece.offset() == 0) {
            arrived.clear();
            arrivedBytes = 0;
        }
        if (piece.offset() == arrivedBytes) {
            arrived.add(piece.bytes());
            arrivedBytes += piece.bytes().length;
        }
    }

    /// Installs the received snapshot, and reports to the manager whether it was valid.
    public void install(SnapshotMeta meta) throws IOException {
        Snapshots.Loaded whole = new Snapshots.Loaded(meta, List.copyOf(arrived));
        arrived.clear();
        Optional<View> installed = Optional.empty();
        try {
            View view = view(whole);
            if (view.index() != meta.index()) {
                throw new IOException("the snapshot at index " + meta.index() + " did not arrive "
                        + "whole");
            }
            snapshots.write(meta, whole.parts());
            installed = Optional.of(view);
        } finally {
            manager.accept(new ManagerInput.Installed(meta, installed));
        }
    }
}
