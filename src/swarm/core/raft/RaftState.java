package swarm.core.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import swarm.runtime.Invariant;
import swarm.runtime.NodeTimeouts;

/// Figure 2's State box: the state that every server has in any role, and the changes that all
/// roles share. The roles have the rest (election timers, votes, nextIndex and matchIndex).
///
/// Actions are collected in `outputs` and returned at the end of the step. Term and vote are
/// saved once per step, as one record, before everything else. Invariants: `commitIndex` and
/// term never decrease; everything up to `commitIndex` was returned in Committed outputs or is
/// in an installed snapshot.
final class RaftState {
    final RaftConfig config;
    final MemberId self;
    final RandomGenerator random;
    final RaftLog log;

    /// The timeouts of the last [RaftInput.SetTimeouts].
    NodeTimeouts timeouts = NodeTimeouts.SHORTEST;

    private final ElectionBackoff backoff = new ElectionBackoff();

    /// currentTerm and votedFor. Changed only by the methods of this class.
    private HardState hardState;

    /// The state in the last SaveHardState.
    private HardState savedState;

    /// commitIndex, which is also lastApplied: entries are returned for applying when they commit.
    private long commitIndex;

    /// The latest snapshot that the shell has. A leader sends it to followers that need it.
    private SnapshotMeta snapshot;

    /// The complete snapshot that the shell is installing. Until it is done,
    /// no entries are accepted.
    private Optional<Installing> installing = Optional.empty();

    /// The last term in which the end of the leader's process was reported, 0 for none. Limits the
    /// report to once per term.
    private long hintedTerm;

    /// The current role. Changed only by become.
    private Role role;

    /// The time of this step, in ms.
    private long now;

    /// The actions requested so far in this step.
    private List<RaftOutput> outputs = new ArrayList<>();

    /// The configuration in the last ConfigurationChanged.
    private Configuration toldConfiguration;

    /// A snapshot that is being installed, and the leader, term and session to acknowledge it to.
    record Installing(SnapshotMeta meta, MemberId from, long term, long session) {}

    RaftState(RaftConfig config, MemberId self, RecoveredState found, RandomGenerator random,
            long now) {
        this.config = config;
        this.self = self;
        this.random = random;
        this.now = now;
        log = new RaftLog(found);
        hardState = found.hardState();
        savedState = hardState;
        snapshot = found.snapshot();
        commitIndex = snapshot.index();
        toldConfiguration = log.configuration();
        Invariant.check(log.last().term() <= term(),
                "no entry is later than the saved term: entry {}, term {}", log.last(), term());
        boolean empty = found.entries().isEmpty() && snapshot.index() > 0;
        if (empty || !RaftLog.continues(snapshot, found.entries())) {
            out(new RaftOutput.ResetLog(snapshot.index() + 1));
        }
        boolean alone = log.configuration().voters().equals(List.of(self));
        role = new Follower(this, Optional.empty(), alone ? now : electionDeadline());
    }

    void begin(long stepNow) {
        Invariant.check(stepNow >= now, "time does not run backwards: from {} to {}", now, stepNow);
        now = stepNow;
    }

    /// Returns the step's outputs: first term and vote, then everything else in order.
    List<RaftOutput> finish() {
        if (!hardState.equals(savedState)) {
            outputs.addFirst(new RaftOutput.SaveHardState(hardState));
            savedState = hardState;
        }
        if (!log.configuration().equals(toldConfiguration)) {
            toldConfiguration = log.configuration();
            tell(new RaftEvent.ConfigurationChanged(log.configurationIndex(), toldConfiguration));
        }
        List<RaftOutput> done = outputs;
        outputs = new ArrayList<>();
        return done;
    }

    long now() {
        return now;
    }

    long term() {
        return hardState.term();
    }

    HardState hardState() {
        return hardState;
    }

    long commitIndex() {
        return commitIndex;
    }

    SnapshotMeta snapshot() {
        return snapshot;
    }

    Role role() {
        return role;
    }

    Configuration configuration() {
        return log.configuration();
    }

    boolean isVoter() {
        return configuration().isVoter(self);
    }

    /// Whether this server may start an election: if it is a voter, or if its removal is not known
    /// here to be committed. Until the removal is committed, the other servers may be unable to win
    /// against the log that has it. (Ongaro §4.2.2)
    boolean canCampaign() {
        long newest = log.configurationIndex();
        return !installing() && hardState.mayVote() && (isVoter()
                || newest > commitIndex && log.configurationAt(newest - 1).isVoter(self));
    }

    /// Returns the least wait for a leader or a majority, which grows while elections fail.
    long electionTimeoutMs() {
        return backoff.timeoutMs(timeouts.electionMs(), now);
    }

    long electionDeadline() {
        return randomDeadline(electionTimeoutMs());
    }

    /// Returns a time between one timeout and one and a half from now. It is drawn again each time,
    /// so that a split vote is not repeated. (Raft §5.2, F16)
    long randomDeadline(long timeoutMs) {
        return now + random.nextLong(timeoutMs, timeoutMs + timeoutMs / 2);
    }

    void out(RaftOutput output) {
        outputs.add(output);
    }

    void send(MemberId to, Message message) {
        out(new RaftOutput.Send(to, message));
    }

    void tell(RaftEvent event) {
        out(new RaftOutput.Event(event));
    }

    void refuse(RaftInput.Request request, RaftOutput.Refusal reason) {
        out(new RaftOutput.Refused(request.token(), reason));
    }

    /// "If RPC contains term T > currentTerm: set currentTerm = T, convert to follower". A follower
    /// keeps its timer, so that a candidate that cannot win does not delay the others. (Raft §5.1)
    void advanceTerm(long term) {
        Invariant.check(term > term(), "terms only grow: from {} to {}", term(), term);
        backoff.onNewTerm(now);
        long deadline = role instanceof Follower follower
                ? follower.electionDeadline() : electionDeadline();
        become(new Follower(this, Optional.empty(), deadline), "a later term");
        hardState = hardState.withVote(term, Optional.empty());
    }

    /// Starts a new term with this server's vote for itself. (Raft §5.2)
    void startElection() {
        backoff.onNewTerm(now);
        hardState = hardState.withVote(term() + 1, Optional.of(self));
    }

    /// Votes for a candidate. One vote per term, first come first served. (Raft §5.2)
    void vote(MemberId candidate) {
        Invariant.check(hardState.votedFor().map(candidate::equals).orElse(true),
                "one vote per term: {}, then {}", hardState, candidate);
        hardState = hardState.withVote(term(), Optional.of(candidate));
    }

    /// Records that the disk has lost committed entries up to `index`. Without them this server
    /// could elect a leader that lacks them too, so it stops voting. (F04)
    void onEntriesLost(long index) {
        hardState = new HardState(term(), hardState.votedFor(),
                Math.max(index, hardState.lostIndex()), false);
    }

    /// Resumes voting if the lost entries are on the disk again. The disk may have lost a vote of
    /// this term too, so the vote goes to the term's leader.
    void checkEntriesRegained(MemberId leader) {
        if (hardState.lostIndex() > 0
                && hardState.lostIndex() <= Math.min(commitIndex, log.durable())) {
            hardState = new HardState(term(), Optional.of(hardState.votedFor().orElse(leader)));
        }
    }

    /// Whether a log that has this position lacks an entry that is committed here. Only the loss of
    /// entries on a majority of the disks leads to such a leader. (Raft §5.4)
    boolean contradictsCommitted(Position position) {
        if (position.index() > commitIndex) {
            return position.term() < log.termAt(commitIndex);
        }
        return position.index() < log.base().index() ? position.term() > log.base().term()
                : !log.holds(position);
    }

    /// Stops this server for good. It keeps its log, which may be the last copy of some entries.
    void diverge(MemberId leader) {
        tell(new RaftEvent.Diverged(leader, commitIndex));
        hardState = new HardState(term(), hardState.votedFor(), 0, true);
        become(new Follower(this, Optional.empty(), now), "has diverged");
    }

    /// Changes the role. A leader first refuses its pending requests.
    void become(Role next, String why) {
        if (role instanceof Leader leader) {
            leader.onLostLeadership(why);
        }
        role = next;
    }

    /// "If commitIndex > lastApplied: apply". (Figure 2, all servers)
    void commitTo(long index) {
        if (index <= commitIndex) {
            return;
        }
        Invariant.check(index <= log.lastIndex(), "what commits is in the log: index {}, last {}",
                index, log.lastIndex());
        out(new RaftOutput.Committed(log.between(commitIndex + 1, index)));
        commitIndex = index;
        if (log.termAt(index) == term()) {
            backoff.onCommit(now);
        }
    }

    /// Removes entries of an earlier leader, but never committed ones. (Raft §5.3)
    void truncateFrom(long index) {
        Invariant.check(index > commitIndex,
                "a committed entry is never cut: index {}, committed {}", index, commitIndex);
        tell(new RaftEvent.Truncated(index, log.lastIndex()));
        log.truncateFrom(index);
        out(new RaftOutput.TruncateFrom(index));
    }

    void append(List<Entry> entries) {
        log.append(entries);
        out(new RaftOutput.Append(entries));
    }

    /// The shell made a snapshot. Compacts the log up to it, except for the last `kept` entries.
    void onSnapshotTaken(SnapshotMeta meta, long kept) {
        if (meta.index() <= snapshot.index()) {
            return;
        }
        Invariant.check(meta.index() <= commitIndex,
                "a snapshot holds committed state only: index {}, committed {}",
                meta.index(), commitIndex);
        Invariant.check(log.termAt(meta.index()) == meta.term(),
                "a snapshot of this log: index {} has term {}, not {}",
                meta.index(), log.termAt(meta.index()), meta.term());
        snapshot = meta;
        log.compactTo(meta.index() - kept);
        out(new RaftOutput.DropBefore(log.base().index() + 1));
    }

    boolean installing() {
        return installing.isPresent();
    }

    void install(Installing begun) {
        installing = Optional.of(begun);
        out(new RaftOutput.InstallSnapshot(begun.meta()));
    }

    /// The snapshot is installed and replaces the whole log, even if a conflicting entry is exactly
    /// at the snapshot's last index (F30). If the log had contained the snapshot's last entry,
    /// nothing would have been installed. (Raft §7)
    void onSnapshotInstalled(SnapshotMeta meta, boolean installed) {
        Installing begun = installing.orElseThrow(
                () -> new Invariant.Violation(
                        "a snapshot was installed that was never received: index {}",
                        meta.index()));
        Invariant.check(begun.meta().index() == meta.index(),
                "the snapshot that was received: index {}, not {}",
                begun.meta().index(), meta.index());
        installing = Optional.empty();
        if (!installed) {
            return;
        }
        log.reset(meta);
        out(new RaftOutput.ResetLog(meta.index() + 1));
        snapshot = meta;
        commitIndex = meta.index();
        tell(new RaftEvent.InstalledSnapshot(meta.index()));
        if (begun.term() == term()) {
            send(begun.from(), new Message.AppendAccepted(term(), begun.session(), meta.index()));
        }
    }

    /// Records that the end of this term's leader was reported. Returns whether
    /// it was the first report.
    boolean onLeaderHint() {
        boolean first = hintedTerm != term();
        hintedTerm = term();
        return first;
    }

    boolean leaderHint() {
        return hintedTerm == term();
    }
}
