package sim;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import sim.oracles.Violation;
import swarm.core.manager.Manager;
import swarm.core.manager.ManagerInput;
import swarm.core.manager.ManagerOutput;
import swarm.core.model.NodeId;
import swarm.core.protocol.ManagerAddress;
import swarm.core.raft.MemberId;
import swarm.core.raft.Message;
import swarm.core.raft.RaftOutput;
import swarm.core.store.View;
import swarm.io.disk.Snapshots;
import swarm.io.disk.Wal;
import swarm.io.transport.SnapshotTransfer;
import swarm.io.wire.AccessRules;
import swarm.node.manager.KnownNodes;
import swarm.node.manager.Round;
import swarm.runtime.IoAction;

/// The manager of a daemon: the real manager, round and log, on this host's disk and clock. The
/// outputs of a round take effect one after the other when the disk has finished. The process may
/// die between any two of them.
public final class SimManager {
    static final int SEGMENT_BYTES = 1 << 17;
    /// Inputs above this number are dropped, as by a full socket.
    private static final int MAILBOX_MAX = 2_000;

    public final SimHost host;
    final MemberId member;
    public final Manager manager;
    public final SimRaftLinks raftLinks;
    final SimAgentLinks agentLinks;
    private final Wal wal;
    private final Round round;
    private final SnapshotTransfer snapshots;
    private final long startIndex;

    private final List<ManagerInput> mailbox = new ArrayList<>();
    private List<ManagerOutput> visible = new ArrayList<>();
    private final TreeMap<Long, Consumer<ManagerOutput.Reply>> pending = new TreeMap<>();
    private long lastToken;
    /// The time of the present round's syncs before its last AppendEntries.
    private long syncedMs;
    /// Whether a round is in progress, perhaps waiting for the disk.
    private boolean busy;
    private boolean scheduled;
    private long wakesAtUs = Long.MAX_VALUE;
    /// The view that the daemon's other threads see.
    private View view;
    /// The addresses of the managers in that view.
    private List<ManagerAddress> managers = List.of();

    /// Whether the host has stopped being a manager.
    private boolean stopped;

    /// Outputs until the process dies; negative for never.
    public int outputsUntilCrash = -1;

    private SimManager(SimHost host, MemberId member, Wal.Opened opened, View snapshot) {
        this.host = host;
        this.member = member;
        wal = opened.wal();
        manager = new Manager(new Manager.Self(host.node, member), opened.recovered(), snapshot,
                host.random, host.clock.nowMs());
        startIndex = manager.lastIndex();
        view = manager.committed();
        round = new Round(manager, wal, this::onOutput);
        raftLinks = new SimRaftLinks(this);
        snapshots = new SnapshotTransfer(host.snapshots(), this::put, raftLinks::send);
        agentLinks = new SimAgentLinks(this);
    }

    static SimManager open(SimHost host, MemberId member) {
        Snapshots.Loaded newest = Io.call(host.snapshots()::newest);
        return Io.call(() -> new SimManager(host, member,
                Wal.open(host.disk(), host.seal(), SEGMENT_BYTES, newest.meta()),
                SnapshotTransfer.view(newest)));
    }

    void start() {
        round.publish(host.epochs, host.addr());
        wakeLater();
    }

    /// Stops the manager. Waiting requests stay without an answer.
    void close() {
        stopped = true;
        mailbox.clear();
        pending.clear();
    }

    public View view() {
        return view;
    }

    /// Returns the status of a node that dials, from the store.
    AccessRules.PeerStatus peerStatus(NodeId node) {
        return known().status(Optional.of(node));
    }

    KnownNodes known() {
        return new KnownNodes(view, startIndex, manager.hearsLeader());
    }

    // Inputs.

    public void put(ManagerInput input) {
        if (!stopped && mailbox.size() < MAILBOX_MAX) {
            mailbox.add(input);
            scheduleRound();
        }
    }

    public void ask(LongFunction<ManagerInput> input, Consumer<ManagerOutput.Reply> answer) {
        lastToken++;
        pending.put(lastToken, answer);
        put(input.apply(lastToken));
    }

    private void scheduleRound() {
        if (!busy && !scheduled) {
            scheduled = true;
            host.later(5 + host.random.nextLong(50), this::runRound);
        }
    }

    void wakeLater() {
        long deadline = manager.deadline(host.clock.nowMs());
        if (stopped || busy || scheduled) {
            return;
        }
        if (!mailbox.isEmpty() || deadline <= host.clock.nowMs()) {
            scheduleRound();
        } else if (deadline != Long.MAX_VALUE) {
            long at = host.world.time.nowUs() + host.clock.untilUs(deadline);
            if (at < wakesAtUs) {
                wakesAtUs = at;
                host.later(at - host.world.time.nowUs(), () -> {
                    if (wakesAtUs == at) {
                        wakesAtUs = Long.MAX_VALUE;
                        wakeLater();
                    }
                });
            }
        }
    }

    // The round.

    private void runRound() {
        scheduled = false;
        if (stopped || busy) {
            return;
        }
        busy = true;
        visible = new ArrayList<>();
        List<ManagerInput> inputs = List.copyOf(mailbox);
        mailbox.clear();
        boolean led = manager.isLeading();
        host.world.costs.checkRound(() -> round.run(host.clock.nowMs(), host.wallClock(), inputs));
        host.world.oracle.afterRound(this, led);
        long tookMs = syncedMs + host.disk().tookMs();
        syncedMs = 0;
        List<ManagerOutput> outputs = visible;
        host.later(100 + host.random.nextLong(400) + 1000 * tookMs,
                () -> perform(outputs));
    }

    /// AppendEntries do not wait for a slow disk.
    private void onOutput(ManagerOutput output) {
        if (host.disk().syncMs() > 0
                && output instanceof ManagerOutput.FromRaft(RaftOutput.Send(_, Message.Append _))) {
            syncedMs += host.disk().tookMs();
            host.later(1000 * syncedMs, () -> perform(output));
        } else {
            visible.add(output);
        }
    }

    private void perform(List<ManagerOutput> outputs) {
        for (ManagerOutput output : outputs) {
            if (stopped) {
                return;
            }
            if (outputsUntilCrash == 0) {
                host.kill("between two outputs", false);
                return;
            }
            outputsUntilCrash = Math.max(-1, outputsUntilCrash - 1);
            perform(output);
        }
        Io.run(() -> wal.maintain());
        if (stopped) {
            return;
        }
        publish();
        busy = false;
        wakeLater();
    }

    private void publish() {
        boolean changed = view != manager.committed();
        view = manager.committed();
        round.publish(host.epochs, host.addr());
        managers = changed || managers.isEmpty() ? known().managers() : managers;
        if (!managers.isEmpty()) {
            host.managerAddresses = managers;
        }
    }

    private void perform(ManagerOutput output) {
        switch (output) {
            case ManagerOutput.Reply reply -> Optional.ofNullable(pending.remove(reply.token()))
                    .ifPresent(caller -> caller.accept(reply));
            case ManagerOutput.SendToAgent sendToAgent ->
                agentLinks.send(sendToAgent.agent(), sendToAgent.message());
            case ManagerOutput.Applied(var applied) -> host.world.onApplied.accept(applied);
            case ManagerOutput.TakeSnapshot snapshot ->
                host.later(1000 + host.random.nextLong(50_000),
                        () -> runIo(() -> snapshots.save(snapshot)));
            case ManagerOutput.Event event -> {
                host.note(event.event());
                host.world.oracle.onEvent(this, event.event());
            }
            case ManagerOutput.FromRaft from -> perform(from.output());
        }
    }

    private void perform(RaftOutput output) {
        switch (output) {
            case RaftOutput.Send send -> raftLinks.send(send.to(), send.message());
            case RaftOutput.SendSnapshotChunk piece ->
                host.later(50, () -> runIo(() -> snapshots.sendPiece(piece)));
            case RaftOutput.StoreSnapshotChunk piece ->
                host.later(50, () -> runIo(() -> snapshots.storePiece(piece)));
            case RaftOutput.InstallSnapshot install ->
                host.later(60, () -> runIo(() -> snapshots.install(install.meta())));
            case RaftOutput.ProbeConnection probe -> raftLinks.probe(probe.peer());
            case RaftOutput.Event event -> {
                host.note(event.event());
                raftLinks.onEvent(event.event());
            }
            case RaftOutput.Write _, RaftOutput.Committed _, RaftOutput.Accepted _,
                    RaftOutput.ReadReady _, RaftOutput.Transferred _, RaftOutput.Refused _ ->
                throw new Violation("not for the world: " + output);
        }
    }

    // Snapshots, taken as the daemon's own thread for them does.

    private void runIo(IoAction action) {
        try {
            action.run();
        } catch (IOException e) {
            host.note("a snapshot's work failed: " + e.getMessage());
        }
    }
}
