package swarm.core.raft;

import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import swarm.runtime.Invariant;
import swarm.runtime.NodeTimeouts;

/// Consensus among a few servers, seen from one of them. This class has Figure 2's rules
/// for all servers and is the entry point of the package. (Ongaro and Ousterhout, In
/// Search of an Understandable Consensus Algorithm, 2014; Ongaro's dissertation, 2014, for
/// what the paper leaves open)
///
/// A state machine: `step` takes an input and returns the actions to perform, and `deadline`
/// returns the time of the next Tick. It has no clock, thread, file or connection. Its outputs are
/// safe only if the shell keeps to the round described in RaftOutput: durable before visible.
///
/// Threads: owned by one thread (F12).
///
/// See RaftState for the state, Follower, Candidate and Leader for the rules by role, Message for
/// the protocol and RaftInvariants for the invariants.
public final class Raft {
    /// After the leader's process has ended, the followers start their elections this many ms
    /// apart. Giving way settles a tie of two followers, but four could still split the vote.
    private static final long TURN_MS = 100;

    private final RaftState state;
    private final RaftInvariants invariants;

    /// A leader's view of another member: the last index known to be on its disk, and the time of
    /// its last message, in ms.
    public record Peer(MemberId member, long match, long heardMs) {}

    /// Restores a server from its disk, or creates a new one.
    public Raft(RaftConfig config, MemberId self, RecoveredState found, RandomGenerator random,
                long now) {
        state = new RaftState(config, self, found, random, now);
        invariants = new RaftInvariants(state);
    }

    /// Handles one input. Throws Invariant.Violation if there is a bug; the server must then stop.
    public List<RaftOutput> step(long now, RaftInput input) {
        state.begin(now);
        switch (input) {
            case RaftInput.Tick _ -> state.role().onTick();
            case RaftInput.Received(MemberId from, Message message) -> onMessage(from, message);
            case RaftInput.Replicate _ -> {
                if (state.role() instanceof Leader leader) {
                    leader.replicate();
                }
            }
            case RaftInput.Persisted(long index, long term) -> {
                state.log.persisted(new Position(index, term));
                state.role().onPersisted();
            }
            case RaftInput.SnapshotTaken(SnapshotMeta meta, long kept) ->
                state.onSnapshotTaken(meta, kept);
            case RaftInput.SnapshotInstalled(SnapshotMeta meta, boolean installed) ->
                state.onSnapshotInstalled(meta, installed);
            case RaftInput.ConnectionClosed(MemberId peer) -> onConnectionClosed(peer);
            case RaftInput.ConnectionRefused(MemberId peer) -> onConnectionRefused(peer);
            case RaftInput.SetTimeouts set -> setTimeouts(set);
            case RaftInput.Request request -> state.role().onRequest(request);
        }
        List<RaftOutput> outputs = state.finish();
        invariants.afterStep();
        return outputs;
    }

    /// Returns the time at which a Tick is due, or Long.MAX_VALUE for never.
    public long deadline() {
        return state.role().deadline();
    }

    private void onMessage(MemberId from, Message message) {
        if (hasDiverged()) {
            return;
        }
        switch (message) {
            case Message.PreVoteRequest m -> onPreVoteRequest(from, m);
            case Message.VoteRequest m -> onVoteRequest(from, m);
            case Message.FromLeader m -> onLeader(from, m);
            case Message.PreVoteReply m -> {
                // The sender's term may be lower and its vote still counts:
                // `asked` identifies the request.
                advanceTo(m.term());
                state.role().onReply(from, m);
            }
            case Message.Reply m -> {
                advanceTo(m.term());
                if (m.term() == state.term()) {
                    state.role().onReply(from, m);
                }
            }
            case Message.StaleTerm m -> advanceTo(m.term());
            case Message.NotAMember m -> onRemoved(m);
        }
    }

    /// "If RPC request or response contains term T > currentTerm: set currentTerm = T, convert
    /// to follower". (Raft §5.1)
    private void advanceTo(long term) {
        if (term > state.term()) {
            state.advanceTerm(term);
        }
    }

    /// Replies whether this server would vote for the sender in the next term. Changes neither term
    /// nor vote. A refusal carries this server's term. A candidate with the better log but an old
    /// term thereby learns the term and can win the next election (F13). (Ongaro §9.6)
    private void onPreVoteRequest(MemberId from, Message.PreVoteRequest request) {
        boolean granted = !state.role().hasRecentLeader() && request.term() >= state.term()
                && request.last().upToDate(state.log.last());
        granted &= state.hardState().mayVote();
        state.send(from, new Message.PreVoteReply(state.term(), request.term(), granted));
        if (granted && state.role() instanceof Candidate candidate) {
            candidate.onPreVoteGranted(from);
        }
        if (granted && state.role() instanceof Follower follower) {
            follower.deferElection(TURN_MS);
        }
        if (state.role() instanceof Leader leader) {
            leader.onNonMember(from);
        }
    }

    /// RequestVote, receiver's rules: one vote per term, for a log at least as up to date as this
    /// one. The request's term is ignored while there is a recent leader, unless that leader asked
    /// for the election (leadership transfer). (Figure 2, Raft §5.4.1, §6; Ongaro §3.10)
    private void onVoteRequest(MemberId from, Message.VoteRequest request) {
        if (!state.role().hasRecentLeader() || request.transfer()) {
            advanceTo(request.term());
        }
        boolean granted = request.term() == state.term() && state.hardState().mayVote()
                && state.hardState().votedFor().map(from::equals).orElse(true)
                && request.last().upToDate(state.log.last());
        if (granted) {
            // If this server was requesting pre-votes it stops, which gives
            // the candidate time to win.
            state.vote(from);
            state.tell(new RaftEvent.Voted(state.term(), from));
            state.become(
                    new Follower(state, Optional.empty(), state.electionDeadline()), "voted");
        }
        state.send(from, new Message.VoteReply(state.term(), granted));
    }

    /// "If AppendEntries RPC received from new leader: convert to follower". (Figure 2, candidates)
    private void onLeader(MemberId from, Message.FromLeader message) {
        if (message.term() < state.term()) {
            state.send(from, new Message.StaleTerm(state.term()));
            return;
        }
        advanceTo(message.term());
        switch (state.role()) {
            case Follower follower -> follower.onLeader(from, message);
            case Candidate _ -> {
                Follower follower = new Follower(state, Optional.empty(), state.now());
                state.become(follower, "another one leads");
                follower.onLeader(from, message);
            }
            case Leader _ -> throw new Invariant.Violation(
                    "two leaders in one term: {} and {} in term {}",
                    state.self, from, state.term());
        }
    }

    private void onRemoved(Message.NotAMember message) {
        advanceTo(message.term());
        if (message.term() == state.term() && !(state.role() instanceof Leader)) {
            Follower follower = new Follower(state, Optional.empty(), state.electionDeadline());
            state.become(follower, "was removed");
            follower.onRemoved();
        }
    }

    /// The connection to the leader was closed. Requests a dial to find out
    /// whether its process has ended.
    private void onConnectionClosed(MemberId peer) {
        if (isLostLeader(peer)) {
            state.out(new RaftOutput.ProbeConnection(peer));
        }
    }

    /// No process listens at the leader's address, so an election starts without waiting for
    /// the timeout. Happens at most once per term, so that a leader behind a faulty network
    /// path is not deposed repeatedly. A leader only notes that the follower cannot take over.
    private void onConnectionRefused(MemberId peer) {
        if (state.role() instanceof Leader leader) {
            leader.followers().stream().filter(f -> f.member.equals(peer))
                    .forEach(Progress::onStopped);
        }
        if (isLostLeader(peer) && state.onLeaderHint()
                && state.role() instanceof Follower follower) {
            follower.onLeaderProcessGone(TURN_MS);
        }
    }

    private boolean isLostLeader(MemberId peer) {
        return state.role() instanceof Follower follower && !state.leaderHint()
                && follower.leader().equals(Optional.of(peer));
    }

    private void setTimeouts(RaftInput.SetTimeouts set) {
        state.timeouts = set.timeouts();
        if (state.role() instanceof Follower follower) {
            follower.onTimeoutsChanged();
        }
    }

    public NodeTimeouts timeouts() {
        return state.timeouts;
    }

    /// Returns the present election timeout. After failed elections it exceeds that of `timeouts`.
    public long electionTimeoutMs() {
        return state.electionTimeoutMs();
    }

    public long term() {
        return state.term();
    }

    /// This term's leader, if this server knows it.
    public Optional<MemberId> leader() {
        return state.role().leader();
    }

    public boolean isLeader() {
        return state.role() instanceof Leader;
    }

    /// Whether this server is the leader and has committed an entry of its term. Only then does it
    /// know every committed entry.
    public boolean hasCommittedInTerm() {
        return state.role() instanceof Leader leader && leader.hasCommittedInTerm();
    }

    /// Whether this server is not a member, by its own log or by a leader's notice.
    public boolean isOutside() {
        return !configuration().contains(state.self)
                || state.role() instanceof Follower follower && follower.isRemoved();
    }

    /// Whether this server has stopped, because a leader lacks entries that are committed here.
    public boolean hasDiverged() {
        return state.hardState().diverged();
    }

    public long commitIndex() {
        return state.commitIndex();
    }

    public long lastIndex() {
        return state.log.lastIndex();
    }

    /// The term of the last entry. Together with `lastIndex` it is the content of a Persisted.
    public long lastTerm() {
        return state.log.termAt(state.log.lastIndex());
    }

    /// Returns the entries after `index`, committed or not. `index` must not be compacted.
    public List<Entry> after(long index) {
        return state.log.between(index + 1, lastIndex());
    }

    /// Returns the entries from `index` on that the log still has, up to about `bytesMax` of data.
    public List<Entry> entries(long index, int bytesMax) {
        return state.log.from(Math.max(index, state.log.base().index() + 1), bytesMax);
    }

    public RaftStatus status(long now) {
        return RaftStatus.of(state, now);
    }

    /// The latest configuration in the log, which is in force whether
    /// committed or not. (Ongaro §4.1)
    public Configuration configuration() {
        return state.configuration();
    }

    /// Returns the metadata for a snapshot of the state at `index`. That entry must be
    /// applied and not compacted.
    public SnapshotMeta snapshotMetaAt(long index) {
        Invariant.check(index <= state.commitIndex(),
                "a snapshot of committed state: index {}, committed {}",
                index, state.commitIndex());
        return new SnapshotMeta(index, state.log.termAt(index),
                state.log.configurationAt(index).encode());
    }

    /// Returns the other members if this server is the leader, otherwise an empty list.
    public List<Peer> peers() {
        return state.role() instanceof Leader leader
                ? leader.followers().stream().map(f -> new Peer(f.member, f.match(), f.heardMs()))
                        .toList()
                : List.of();
    }
}
