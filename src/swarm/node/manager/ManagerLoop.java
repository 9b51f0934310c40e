package swarm.node.manager;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import swarm.core.api.SwarmEvent;
import swarm.core.manager.Manager;
import swarm.core.manager.ManagerInput;
import swarm.core.manager.ManagerOutput;
import swarm.core.raft.Configuration;
import swarm.core.raft.RaftEvent;
import swarm.core.raft.RaftOutput;
import swarm.core.store.View;
import swarm.io.disk.OutOfSpaceException;
import swarm.io.disk.Wal;
import swarm.io.transport.AgentLinks;
import swarm.io.transport.RaftLinks;
import swarm.io.transport.SnapshotTransfer;
import swarm.node.membership.LocalNode;
import swarm.runtime.Deadline;
import swarm.runtime.EventLog;
import swarm.runtime.Invariant;
import swarm.runtime.IoAction;
import swarm.runtime.LogLine;
import swarm.runtime.Mailbox;
import swarm.runtime.NodeTimeouts;
import swarm.runtime.RetriedWrite;
import swarm.runtime.Time;

/// The thread that owns a manager and its log. It takes the inputs from the mailbox, runs a round,
/// prepares a part of the log's next segment, and sleeps until the deadline. If the disk fails,
/// the thread stops for good. If it has no room for the log, the manager stands still until it has.
/// If only the files of the credentials cannot be written, the manager works with the old ones.
final class ManagerLoop implements AutoCloseable {
    /// How often writing is tried again while the disk has no room.
    private static final long SHORTAGE_MS = 1_000;
    /// A manager without a quorum asks for pre-votes without end. Further requests are counted.
    private static final int PRE_VOTE_LINES_MAX = 3;

    /// The environment of the loop: the node, the links to agents and to members of raft, and the
    /// snapshots.
    record Context(LocalNode node, AgentLinks agents, RaftLinks raft, SnapshotTransfer snapshots,
            DataKeyRenewal renewal) {
        EventLog log() {
            return node.host.log();
        }
    }

    private final Mailbox<ManagerInput> mailbox;
    private final PendingRequests requests;
    private final Manager manager;
    private final Wal wal;
    private final Round round;
    private final Context context;
    private final Thread thread;
    /// Runs the work with snapshots, so that the manager does not wait for it.
    private final ExecutorService inBackground =
            Executors.newSingleThreadExecutor(Thread.ofPlatform().name("snapshots").factory());
    /// The snapshot that is due and not begun yet. A newer one replaces it.
    private final AtomicReference<Optional<ManagerOutput.TakeSnapshot>> waitingSnapshot =
            new AtomicReference<>(Optional.empty());
    /// The index of the log's last entry when the manager started.
    private final long startIndex;
    private final EventBuffer events;
    private final RetriedWrite credentialFiles;
    /// The status after the last round. Written by the loop's thread, read by any.
    private volatile Status status;
    /// When the present round began, in monotonic ms; NEVER between rounds. Used like `status`.
    private volatile long roundSince = Deadline.NEVER;
    /// The number of terms whose leader this manager has known.
    private volatile long elections;

    /// The committed state, raft's members according to the log, whether a leader is known and
    /// is this manager, why the disk has no room for the log or soon will have none, whether the
    /// manager stands still for that reason, and whether the log has diverged. The last three
    /// are [Manager#ledTerm], [Manager#timeouts] and [Manager#redirect].
    record Status(View view, Configuration members, boolean hearsLeader, boolean leads,
            Optional<String> shortage, boolean stalled, boolean diverged, long ledTerm,
            NodeTimeouts timeouts, Optional<Manager.Redirect> redirect) { }

    ManagerLoop(Manager manager, Wal wal, Mailbox<ManagerInput> mailbox, Context around) {
        this.manager = manager;
        this.wal = wal;
        this.mailbox = mailbox;
        this.requests = new PendingRequests(mailbox);
        this.context = around;
        this.startIndex = manager.lastIndex();
        this.events = new EventBuffer(startIndex);
        this.credentialFiles = new RetriedWrite("cannot save the swarm's new epoch, root "
                + "certificate or unlock key, and uses the old one until the disk has room",
                context.log());
        this.status = currentStatus();
        this.round = new Round(manager, wal, this::perform);
        this.thread = Thread.ofPlatform().name("manager").unstarted(this::run);
        updateCredentials();
        publishToEpochs();
    }

    void start() {
        context.raft().setMembers(status.members());
        thread.start();
    }

    boolean running() {
        return mailbox.open();
    }

    PendingRequests clients() {
        return requests;
    }

    EventBuffer events() {
        return events;
    }

    Status now() {
        return status;
    }

    /// Returns [Manager#redirect] as of now. Empty during a round, which may have changed the term.
    Optional<Manager.Redirect> redirect() {
        return roundSince == Deadline.NEVER && running() ? status.redirect() : Optional.empty();
    }

    /// Whether the thread has long been in one round, so that its status may be out of date.
    boolean stuck() {
        return roundSince < Time.now() - status.timeouts().leaderMs();
    }

    boolean hasSnapshotWaiting() {
        return waitingSnapshot.get().isPresent();
    }

    long elections() {
        return elections;
    }

    /// Whether the credentials of the published state could not be saved.
    boolean unsaved() {
        return credentialFiles.pending();
    }

    private Status currentStatus() {
        return new Status(manager.committed(), manager.configuration(), manager.hearsLeader(),
                manager.isLeading(), wal.outOfSpace(), wal.dirty(), manager.hasDiverged(),
                manager.ledTerm(), manager.timeouts(), manager.redirect());
    }

    KnownNodes known() {
        Status now = status;
        return new KnownNodes(now.view(), startIndex, now.hearsLeader());
    }

    /// Waits for the current round, then closes the log.
    @Override public void close() throws IOException {
        mailbox.close();
        requests.close();
        events.close();
        if (thread.getState() == Thread.State.NEW) {
            wal.close();
        }
        Time.awaitEnd(thread);
        inBackground.close();
    }

    private void perform(ManagerOutput output) {
        switch (output) {
            case ManagerOutput.Reply reply -> requests.complete(reply);
            case ManagerOutput.SendToAgent sendToAgent ->
                context.agents().send(sendToAgent.agent(), sendToAgent.message());
            case ManagerOutput.Applied applied -> events.add(SwarmEvent.of(applied.applied()));
            case ManagerOutput.TakeSnapshot cut -> {
                waitingSnapshot.set(Optional.of(cut));
                inBackground(this::saveWaitingSnapshot);
            }
            case ManagerOutput.Event event -> context.log().event(event.event().line());
            case ManagerOutput.FromRaft raft -> perform(raft.output());
        }
    }

    private void saveWaitingSnapshot() throws IOException {
        Optional<ManagerOutput.TakeSnapshot> cut = waitingSnapshot.getAndSet(Optional.empty());
        if (cut.isPresent()) {
            context.snapshots().save(cut.get());
        }
    }

    private void inBackground(IoAction task) {
        inBackground.execute(() -> {
            try {
                task.run();
            } catch (IOException e) {
                context.log().warn("a snapshot could not be made, sent or used; the log grows "
                        + "until the next", e);
            }
        });
    }

    private void run() {
        try {
            wal.fillWith(new FillerThread());
            boolean untended = true;
            while (mailbox.open()) {
                List<ManagerInput> inputs = mailbox.take(nextWakeUp(Time.now(), untended));
                roundSince = Time.now();
                boolean finished = hasRoom(() -> round.run(Time.now(), Time.wall(), inputs));
                while (!finished && mailbox.open()) {
                    status = currentStatus();
                    Time.pause(SHORTAGE_MS);
                    finished = hasRoom(() -> round.finish(Time.now(), Time.wall()));
                }
                publish();
                untended = wal.maintain() || context.renewal().step(inBackground);
                roundSince = Deadline.NEVER;
            }
            wal.close();
        } catch (IOException | Error | RuntimeException e) {
            mailbox.close();
            requests.close();
            context.node().host.fail().accept(e);
        }
    }

    /// Runs a round, or its end. Returns false if the disk has no room for what it writes.
    private boolean hasRoom(IoAction part) throws IOException {
        try {
            part.run();
            return true;
        } catch (OutOfSpaceException e) {
            return false;
        }
    }

    private long nextWakeUp(long now, boolean untended) {
        long due = untended ? now : manager.deadline(now);
        return wal.outOfSpace().isPresent() || unsaved() ? Math.min(due, now + SHORTAGE_MS) : due;
    }

    /// Publishes the status to other threads and saves the managers' addresses from it. Addresses
    /// from a state older than the start are not saved, because they may be outdated.
    private void publish() {
        View before = status.view();
        elections += manager.ledTerm() > status.ledTerm() ? 1 : 0;
        status = currentStatus();
        publishToEpochs();
        if (status.view() != before) {
            context.node().addresses.replace(known().managers());
        }
        if (status.view() != before || unsaved()) {
            updateCredentials();
        }
    }

    private void publishToEpochs() {
        round.publish(context.node().credentials.epochs(), context.node().state().advertised());
    }

    /// Takes the credentials from the published state.
    private void updateCredentials() {
        credentialFiles.run(() -> {
            if (status.view().cluster().isPresent()) {
                context.node().credentials.updateFrom(status.view().cluster().get(),
                        known().current(), context.node().host.random());
            }
        });
    }

    /// Performs raft's outputs other than writes to the log.
    private void perform(RaftOutput output) {
        switch (output) {
            case RaftOutput.Send send -> context.raft().send(send.to(), send.message());
            case RaftOutput.SendSnapshotChunk piece ->
                inBackground(() -> context.snapshots().sendPiece(piece));
            case RaftOutput.StoreSnapshotChunk piece ->
                inBackground(() -> context.snapshots().storePiece(piece));
            case RaftOutput.InstallSnapshot install ->
                inBackground(() -> context.snapshots().install(install.meta()));
            case RaftOutput.ProbeConnection dial -> context.raft().dialOnce(dial.peer());
            case RaftOutput.Event event -> onEvent(event.event());
            case RaftOutput.Write _, RaftOutput.Committed _, RaftOutput.Accepted _,
                    RaftOutput.ReadReady _, RaftOutput.Transferred _, RaftOutput.Refused _ ->
                throw new Invariant.Violation("not for the world: " + output);
        }
    }

    /// An election is not an incident, because an orderly stop has one too.
    private static LogLine line(RaftEvent event) {
        return switch (event) {
            case RaftEvent.LeaderGone _, RaftEvent.LostEntries _, RaftEvent.Diverged _ ->
                LogLine.warning((Record) event);
            case RaftEvent.LostLeadership lost ->
                LogLine.warningIf(lost.why().equals(RaftEvent.LostLeadership.NO_MAJORITY), lost);
            case RaftEvent.AskedPreVotes asked ->
                LogLine.info(asked).limited("pre-votes " + asked.term(), PRE_VOTE_LINES_MAX);
            case RaftEvent _ -> LogLine.info((Record) event);
        };
    }

    private void onEvent(RaftEvent event) {
        context.log().event(line(event),
                fields -> manager.names().named(fields, context.node().addresses::of));
        if (event instanceof RaftEvent.ConfigurationChanged changed) {
            context.raft().setMembers(changed.configuration());
        }
    }
}
