package swarm.core.manager;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import swarm.core.api.ApiResponse;
import swarm.core.decisions.Decisions;
import swarm.core.dispatcher.Dispatcher;
import swarm.core.model.NodeId;
import swarm.core.raft.Configuration;
import swarm.core.raft.Entry;
import swarm.core.raft.MemberId;
import swarm.core.raft.Raft;
import swarm.core.raft.RaftConfig;
import swarm.core.raft.RaftInput;
import swarm.core.raft.RaftOutput;
import swarm.core.raft.RecoveredState;
import swarm.core.raft.Witness;
import swarm.core.store.Moment;
import swarm.core.store.Outcome;
import swarm.core.store.Store;
import swarm.core.store.View;
import swarm.json.RecordCodec;
import swarm.runtime.Invariant;
import swarm.runtime.LogLine;
import swarm.runtime.NodeTimeouts;

/// A manager as a state machine: `step` takes one input and returns the outputs that follow from
/// it. It combines raft, which orders the commands, the store, which applies them, the clients'
/// requests and, while this manager leads, a leader's work.
///
/// A client's write is decided on the latest view, proposed, and answered when its entry is
/// committed. A refusal is returned only when the view that it was decided on is committed, because
/// an uncommitted entry can still be lost. If another leader's entry replaces that of a write, the
/// write is decided again under the same request id, until it succeeds or its time is over.
///
/// Invariant: `committed` has all entries committed by raft, except those in `applyQueue`.
public final class Manager {
    /// The interval of checks while raft leads and the leader's work has not begun yet.
    private static final long LEADING_CHECK_MS = 50;
    /// The token of requests to raft that no client waits for. The clients' begin at 1.
    private static final long NO_CLIENT = 0;
    /// Bounds the work for one look at the log, and that of the client's thread which decodes it.
    private static final int INSPECTED_BYTES_MAX = 64 << 10;

    /// The ids of this manager, its node and its raft member, and the memory that it may use.
    public record Self(NodeId node, MemberId member, long heapBytes) {
        public Self(NodeId node, MemberId member) {
            this(node, member, Long.MAX_VALUE);
        }
    }

    /// The leader's address, and this manager as the witness of reads that have arrived by now.
    public record Redirect(String addr, Witness witness) { }

    private final Self self;
    private final Raft raft;
    private final RandomGenerator random;
    private final QuorumMonitor quorum;
    private final Releases releases;
    private final ClientRequests clients;
    private final LoggedTimeouts logged;
    private final SnapshotSchedule snapshots;
    /// The timeouts that raft was given last; empty before the first step.
    private Optional<RaftInput.SetTimeouts> given = Optional.empty();
    private final ApplyQueue applyQueue = new ApplyQueue();
    /// The tokens of the stale reads that wait for the view of a long log ([LastKnownView]).
    private final List<Long> staleReads = new ArrayList<>();
    /// The state after every committed and applied entry.
    private View committed;
    /// The members' names as of `committed`, and those in the log at the start.
    private MemberNames names;
    /// Present while raft leads and has committed an entry in its own term.
    private Optional<Leadership> leading = Optional.empty();
    /// Collects the outputs of the current step.
    private List<ManagerOutput> outputs = new ArrayList<>();

    /// Creates a manager from its recovered state. `snapshot` is the view of the snapshot in it.
    public Manager(Self self, RecoveredState recoveredState, View snapshot, RandomGenerator random,
            long now) {
        this.self = self;
        this.raft = new Raft(RaftConfig.STANDARD, self.member(), recoveredState, random, now);
        this.logged = LoggedTimeouts.find(snapshot, recoveredState.tail());
        this.quorum = new QuorumMonitor(self, raft, snapshot, logged.timeouts(), now);
        this.releases = new Releases(self, raft, RecordCodec::release);
        this.clients = new ClientRequests(raft, quorum, releases, this::output);
        this.random = random;
        this.committed = snapshot;
        this.names = MemberNames.recovered(snapshot, recoveredState.tail());
        this.snapshots = new SnapshotSchedule(self.heapBytes(), recoveredState.snapshot().index());
    }

    /// Processes one input. `now` is in monotonic milliseconds, `wallClock` is the time of day.
    public List<ManagerOutput> step(long now, Instant wallClock, ManagerInput input) {
        outputs = new ArrayList<>();
        Moment moment = new Moment(now, wallClock, random, 0,
                raftId -> quorum.reachability(new MemberId(raftId), now), false);
        quorum.onStep(committed, now);
        applyQueue.begin(input instanceof ManagerInput.Tick || isLeading());
        updateTimeouts(moment);
        switch (input) {
            case ManagerInput.Tick _ -> onTick(moment);
            case ManagerInput.ToRaft in -> toRaft(moment, in.input());
            case ManagerInput.Linked linked -> {
                releases.onLink(linked);
                quorum.links.onRunning(linked.member(), now);
                leading.ifPresent(Leadership::onLink);
            }
            case ManagerInput.Acknowledged(MemberId member) -> quorum.links.onRunning(member, now);
            case ManagerInput.LinkFailed(MemberId member) -> quorum.links.onFailure(member, now);
            case ManagerInput.Write write -> clients.add(write, now);
            case ManagerInput.Read read -> clients.add(read, now);
            case ManagerInput.StaleRead read -> {
                staleReads.add(read.token());
                if (!quorum.replaying()) {
                    answerStaleReads(moment);
                }
            }
            case ManagerInput.InspectRaft(long token, long from) ->
                output(new ManagerOutput.RaftView(token, raft.status(now),
                        raft.entries(from, INSPECTED_BYTES_MAX), committed, names));
            case ManagerInput.TransferLeadership transfer -> transferLeadership(moment, transfer);
            case ManagerInput.Installed in -> onInstalled(moment, in);
            case ManagerInput.FromAgent received -> onAgent(moment, received);
            case ManagerInput.AgentDisconnected gone ->
                leading.ifPresent(leadership -> leadership.onAgentDisconnected(gone));
        }
        clients.afterStep(committed, moment);
        snapshots.step(committed, raft).ifPresent(this::output);
        return outputs;
    }

    private void updateTimeouts(Moment moment) {
        RaftInput.SetTimeouts wanted = new RaftInput.SetTimeouts(timeouts());
        if (!given.equals(Optional.of(wanted))) {
            given = Optional.of(wanted);
            toRaft(moment, wanted);
        }
    }

    /// Returns the timeouts that follow from the swarm's settings.
    public NodeTimeouts timeouts() {
        return logged.orNewer(committed);
    }

    /// Returns the last term whose leader this manager has known; 0 before the first.
    public long ledTerm() {
        return quorum.ledTerm();
    }

    /// Returns when the next Tick is due, in monotonic milliseconds.
    public long deadline(long now) {
        boolean backlog = !applyQueue.isEmpty() || !staleReads.isEmpty() || quorum.replaying();
        long work = backlog ? now : leadershipDeadline(now);
        return Math.min(Math.min(work, raft.deadline()), clients.deadline(isLeading(), now));
    }

    private long leadershipDeadline(long now) {
        if (leading.isPresent()) {
            return leading.get().deadline(clients.writes().anyToDecide(), now);
        }
        return raft.isLeader() ? now + LEADING_CHECK_MS : Long.MAX_VALUE;
    }

    /// Returns the state after every committed and applied entry.
    public View committed() {
        return committed;
    }

    /// Returns the state after the whole log as it is now, committed or not. The work is done by
    /// the thread that asks the supplier.
    public Supplier<View> wholeLog() {
        View before = committed;
        List<Entry> rest = raft.after(before.index());
        return () -> LastKnownView.replayed(before, rest);
    }

    /// Whether raft has stopped, because a leader lacks entries that are committed here.
    public boolean hasDiverged() {
        return raft.hasDiverged();
    }

    /// Returns the index of the log's last entry, committed or not.
    public long lastIndex() {
        return raft.lastIndex();
    }

    /// Returns the input that announces a sync. Its outputs precede the sync.
    public ManagerInput replicate() {
        return new ManagerInput.ToRaft(new RaftInput.Replicate());
    }

    /// Returns the input that reports a finished sync of everything written so far.
    public ManagerInput persisted() {
        return new ManagerInput.ToRaft(new RaftInput.Persisted(raft.lastIndex(), raft.lastTerm()));
    }

    /// Whether this manager leads and its control loops run.
    public boolean isLeading() {
        return leading.isPresent();
    }

    /// Whether this manager leads or knows the leader. Otherwise its view may be long out of date.
    public boolean hearsLeader() {
        return raft.leader().isPresent();
    }

    /// Returns where this manager redirects reads; empty unless it follows a leader that it knows.
    public Optional<Redirect> redirect() {
        String addr = raft.isLeader() ? "" : quorum.leaderAddr(committed);
        return addr.isEmpty() ? Optional.empty()
                : Optional.of(new Redirect(addr, new Witness(self.member(), raft.term())));
    }

    /// Returns raft's members as this manager knows them: the voters and the learners.
    public Configuration configuration() {
        return raft.configuration();
    }

    public MemberNames names() {
        return names;
    }

    private void onTick(Moment moment) {
        if (raft.deadline() <= moment.nowMs()) {
            toRaft(moment, new RaftInput.Tick());
        }
        applyCommitted(moment);
        leading.ifPresent(leadership -> lead(leadership, moment));
        if (!staleReads.isEmpty() || quorum.replaying()) {
            answerStaleReads(moment);
        }
        clients.expire(isLeading(), committed, moment.nowMs());
    }

    private void onAgent(Moment moment, ManagerInput.FromAgent received) {
        if (leading.isPresent()) {
            quorum.clocks.onAgent(received, moment.wallClock());
            quorum.dials.onAgent(received, committed, moment.nowMs());
            leading.get().onAgent(received, moment.nowMs());
        } else {
            output(new ManagerOutput.SendToAgent(received.agent(),
                    Dispatcher.notLeading(received.message(), quorum.leaderAddr(committed))));
        }
    }

    /// Answers the reads of this manager's own view, if that view is complete after this step.
    private void answerStaleReads(Moment moment) {
        View known = quorum.known(committed);
        if (!quorum.replaying()) {
            staleReads.forEach(token -> output(new ManagerOutput.ReadView(token, known,
                    releases.withVersions(quorum.facts(committed, moment), committed))));
            staleReads.clear();
        }
    }

    /// Applies committed entries and answers reads, then starts or ends the leadership if needed.
    private void applyCommitted(Moment moment) {
        Optional<RaftOutput> next = applyQueue.next();
        while (next.isPresent()) {
            if (next.get() instanceof RaftOutput.Committed(List<Entry> entries)) {
                entries.forEach(this::onCommitted);
            } else if (next.get() instanceof RaftOutput.ReadReady(long number, long _)) {
                clients.onReadReady(number, committed, moment);
            }
            next = applyQueue.next();
        }
        if (leading.isPresent() && !raft.isLeader()) {
            leading = Optional.empty();
            happened(new ManagerEvent.Following(raft.term()));
        }
        boolean settled = raft.hasCommittedInTerm() && raft.commitIndex() == raft.lastIndex();
        if (leading.isEmpty() && settled && committed.index() == raft.commitIndex()) {
            leading = Optional.of(
                    new Leadership(committed, raft, releases, this::output, moment));
            quorum.onLeading(leading.get().dispatcher, committed);
            happened(new ManagerEvent.Leading(raft.term(), committed.index()));
        }
    }

    private void lead(Leadership leadership, Moment moment) {
        clients.readsToAsk().forEach(read -> toRaft(moment, read));
        leadership.propose(clients.writes(), moment);
        clients.onCommitted(committed, raft.term());
        leadership.memberChange(self.member(), committed, moment.nowMs()).ifPresent(change ->
                toRaft(moment, new RaftInput.ChangeConfiguration(NO_CLIENT, change)));
        leadership.sendToAgents(committed, moment);
        log(leadership.reachability.changes(raft.configuration().voters(), committed, moment));
    }

    /// Transfers the leadership to the other voter with the most complete log. Raft ends the
    /// attempt itself if that voter does not catch up in time.
    private void transferLeadership(Moment moment, ManagerInput.TransferLeadership transfer) {
        boolean alone = raft.configuration().voters().equals(List.of(self.member()));
        if (!raft.isLeader() || alone) {
            output(new ManagerOutput.Answer(transfer.token(), ApiResponse.empty(200)));
        } else {
            toRaft(moment, new RaftInput.Transfer(clients.add(transfer), Optional.empty()));
        }
    }

    private void onInstalled(Moment moment, ManagerInput.Installed in) {
        in.view().ifPresent(view -> {
            Invariant.check(view.index() == in.meta().index(),
                    "the view is the snapshot's: view {}, snapshot {}",
                    view.index(), in.meta().index());
            Invariant.check(view.index() > committed.index(),
                    "what is committed stays so: view {}, committed {}",
                    view.index(), committed.index());
            applyQueue.clear();
            committed = view;
            names = names.with(view);
            snapshots.onSnapshot(view.index());
        });
        toRaft(moment, new RaftInput.SnapshotInstalled(in.meta(), in.view().isPresent()));
        if (in.view().isPresent()) {
            clients.onCommitted(committed, in.meta().term());
        }
    }

    private void toRaft(Moment moment, RaftInput input) {
        switch (input) {
            case RaftInput.Received received -> quorum.onMessage(received, moment);
            case RaftInput.ConnectionRefused refused -> quorum.onStopped(refused.peer());
            case RaftInput _ -> { }
        }
        raft.step(moment.nowMs(), input).forEach(output -> onRaft(moment, output));
        quorum.afterStep(moment);
        applyCommitted(moment);
        if (input instanceof RaftInput.Received) {
            leading.ifPresent(leadership -> leadership.onMember(self.member(), moment.nowMs()));
        }
    }

    private void onRaft(Moment moment, RaftOutput output) {
        switch (output) {
            case RaftOutput.Committed committed -> applyQueue.add(committed);
            case RaftOutput.ReadReady ready -> applyQueue.add(ready);
            case RaftOutput.Refused refused -> clients.onRefused(refused);
            case RaftOutput.Transferred done -> clients.onTransferred(done);
            case RaftOutput.Accepted _ -> { }
            case RaftOutput.Event event -> {
                quorum.onEvent(event.event(), moment);
                output(new ManagerOutput.FromRaft(output));
            }
            case RaftOutput.Write _, RaftOutput.Send _, RaftOutput.SendSnapshotChunk _,
                    RaftOutput.StoreSnapshotChunk _, RaftOutput.InstallSnapshot _,
                    RaftOutput.ProbeConnection _ ->
                output(new ManagerOutput.FromRaft(output));
        }
    }

    private void onCommitted(Entry entry) {
        Invariant.check(entry.index() == committed.index() + 1,
                "entries are committed in order, without a gap: index {} after {}",
                entry.index(), committed.index());
        snapshots.onApplied(entry);
        if (entry.kind() != Entry.Kind.COMMAND) {
            committed = Store.skip(committed, entry.index());
            leading.ifPresent(Leadership::onMembersChanged);
        } else {
            Optional<Store.Applied> own =
                    leading.flatMap(l -> l.committed(entry.index(), entry.term()));
            Store.Applied applied =
                    own.orElseGet(() -> Store.replay(committed, entry.index(), entry.data()));
            // Only the leader that has proposed an entry logs it, so no replay repeats a line.
            own.map(Decisions::of).ifPresent(this::log);
            committed = applied.view();
            applied.events().forEach(event -> names = names.with(event.object()));
            leading.ifPresent(leadership -> leadership.onCommitted(applied.events()));
            output(new ManagerOutput.Applied(applied));
            applied.outcomes().forEach(outcome -> reportRefusal(entry.index(), outcome));
        }
        clients.onCommitted(committed, entry.term());
    }

    private void reportRefusal(long index, Outcome outcome) {
        if (outcome instanceof Outcome.Refused refused) {
            happened(new ManagerEvent.Refused(index, refused.reason() + " " + refused.what()));
        }
    }

    private void log(List<LogLine> decisions) {
        decisions.forEach(line -> happened(new ManagerEvent.Decided(line)));
    }

    private void happened(ManagerEvent event) {
        output(new ManagerOutput.Event(event));
    }

    private void output(ManagerOutput output) {
        outputs.add(output);
    }
}
