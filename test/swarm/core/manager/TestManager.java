package swarm.core.manager;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.BiConsumer;
import sim.Io;
import sim.SimDisk;
import swarm.core.api.ApiResponse;
import swarm.core.api.SwarmEvent;
import swarm.core.model.NodeId;
import swarm.core.raft.MemberId;
import swarm.core.raft.Message;
import swarm.core.raft.RaftEvent;
import swarm.core.raft.RaftOutput;
import swarm.core.raft.RecoveredState;
import swarm.core.raft.SnapshotMeta;
import swarm.core.store.Store;
import swarm.core.store.View;
import swarm.io.disk.Seal;
import swarm.io.disk.Snapshots;
import swarm.io.disk.Wal;
import swarm.io.transport.SnapshotTransfer;
import swarm.node.manager.Round;

/// One manager of a test cluster, with the daemon's own `Round` and `SnapshotTransfer` on a
/// simulated disk. It records the outputs that others could see.
final class TestManager {
    private static final int SEGMENT_BYTES = 1 << 18;

    final NodeId node;
    final MemberId member;
    final Manager machine;
    /// The inputs for the next round.
    final List<ManagerInput> mailbox = new ArrayList<>();
    /// The outputs that others could see, except for messages to managers.
    final List<ManagerOutput> outputs = new ArrayList<>();
    final List<RaftEvent> events = new ArrayList<>();
    /// The messages to managers that were sent while the log had records without a sync.
    final List<Message> sentBeforeSync = new ArrayList<>();
    /// Whether the snapshots that it receives arrive damaged.
    boolean damagesSnapshots;
    /// The number of received snapshots that were installed or rejected.
    int snapshotsReceived;
    /// The number of snapshots that this manager has taken itself.
    int snapshotsTaken;
    private final Round round;
    private final Wal wal;
    private final SimDisk disk;
    private final BiConsumer<MemberId, Message> network;
    private final Snapshots snapshots;
    private final SnapshotTransfer transfer;

    TestManager(NodeId node, MemberId member, RecoveredState found, long now,
            BiConsumer<MemberId, Message> network) {
        this.node = node;
        this.member = member;
        this.network = network;
        machine = new Manager(new Manager.Self(node, member), found, View.empty(),
                new Random(member.number()), now);
        disk = new SimDisk(member.number());
        try {
            wal = Wal.create(disk, seal(), SEGMENT_BYTES);
            wal.saveHardState(found.hardState());
            wal.append(found.entries());
            wal.sync();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        snapshots = new Snapshots(disk, seal());
        transfer = new SnapshotTransfer(snapshots, mailbox::add, network);
        round = new Round(machine, wal, this::perform);
    }

    private static Seal seal() {
        return new Seal(new byte[Seal.KEY_BYTES], new Random(1));
    }

    /// Returns the state that a manager recovers from this disk if it has no snapshot.
    RecoveredState recover() {
        try {
            Wal.Opened opened = Wal.open(disk, seal(), SEGMENT_BYTES, SnapshotMeta.NONE);
            opened.wal().close();
            return opened.recovered();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Returns the newest snapshot.
    SnapshotMeta snapshot() {
        return Io.call(snapshots::newest).meta();
    }

    boolean isDue(long now) {
        return !mailbox.isEmpty() || machine.deadline(now) <= now;
    }

    void runRound(long now, Instant wallClock) {
        List<ManagerInput> inputs = new ArrayList<>(mailbox);
        mailbox.clear();
        try {
            round.run(now, wallClock, inputs);
            wal.maintain();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void perform(ManagerOutput output) {
        switch (output) {
            case ManagerOutput.FromRaft raft -> perform(raft.output());
            case ManagerOutput.TakeSnapshot cut -> {
                snapshotsTaken++;
                Io.run(() -> transfer.save(cut));
            }
            case ManagerOutput.Answer _, ManagerOutput.ReadView _, ManagerOutput.NotLeader _,
                    ManagerOutput.NoLeader _, ManagerOutput.Applied _, ManagerOutput.RaftView _,
                    ManagerOutput.SendToAgent _, ManagerOutput.Event _ -> outputs.add(output);
        }
    }

    private void perform(RaftOutput output) {
        switch (output) {
            case RaftOutput.Send send -> {
                if (wal.dirty()) {
                    sentBeforeSync.add(send.message());
                }
                network.accept(send.to(), send.message());
            }
            case RaftOutput.SendSnapshotChunk chunk ->
                Io.run(() -> transfer.sendPiece(chunk));
            case RaftOutput.StoreSnapshotChunk chunk -> {
                if (damagesSnapshots) {
                    Arrays.fill(chunk.bytes(), (byte) '?');
                }
                transfer.storePiece(chunk);
            }
            case RaftOutput.InstallSnapshot install -> install(install.meta());
            case RaftOutput.Event event -> events.add(event.event());
            case RaftOutput.ProbeConnection _, RaftOutput.Write _, RaftOutput.Committed _,
                    RaftOutput.Accepted _, RaftOutput.ReadReady _, RaftOutput.Transferred _,
                    RaftOutput.Refused _ -> { }
        }
    }

    private void install(SnapshotMeta meta) {
        snapshotsReceived++;
        try {
            transfer.install(meta);
        } catch (IOException damaged) {
            assertTrue(damagesSnapshots, damaged::toString);
        }
    }

    /// Returns the events of the swarm that this manager has reported up to a log index.
    List<SwarmEvent> swarmEvents(long index) {
        List<SwarmEvent> events = new ArrayList<>();
        for (ManagerOutput output : outputs) {
            if (output instanceof ManagerOutput.Applied(Store.Applied applied)
                    && applied.view().index() <= index) {
                events.addAll(SwarmEvent.of(applied));
            }
        }
        return events;
    }

    /// Returns the output for a client's token, if there is one.
    Optional<ManagerOutput> answer(long token) {
        return outputs.stream().filter(output -> switch (output) {
            case ManagerOutput.Reply reply -> reply.token() == token;
            case ManagerOutput.FromRaft _, ManagerOutput.SendToAgent _,
                    ManagerOutput.TakeSnapshot _,
                    ManagerOutput.Applied _, ManagerOutput.Event _ -> false;
        }).findFirst();
    }

    /// Returns the status of the answer to a token; 0 while there is none.
    int status(long token) {
        return reply(token).map(ApiResponse::status).orElse(0);
    }

    /// Returns the answer that this manager itself gives to a client.
    Optional<ApiResponse> reply(long token) {
        return answer(token).flatMap(output -> switch (output) {
            case ManagerOutput.Answer answer -> Optional.of(answer.answer());
            case ManagerOutput.NoLeader none -> Optional.of(none.answer());
            case ManagerOutput _ -> Optional.empty();
        });
    }

    /// Returns how often this manager's control loops were started.
    long termsLed() {
        return outputs.stream().filter(output -> output instanceof ManagerOutput.Event(
                ManagerEvent.Leading _)).count();
    }
}
