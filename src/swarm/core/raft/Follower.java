package swarm.core.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import swarm.runtime.Invariant;

/// Follower: responds to candidates and leaders, and starts an election after an election timeout
/// without messages from them (Raft §5.2, §5.3, §7). Learners, servers without a configuration, and
/// servers that were notified of their removal never start one.
///
/// `Raft` handles terms and votes. Replies describe the disk as it is when they are sent.
final class Follower implements Role {
    private final RaftState state;

    /// This term's leader. Empty until its first message arrives, after its process has ended, and
    /// after an election timeout without a message from it.
    private Optional<MemberId> leader;

    /// Time of the leader's last message, in ms. Not used without a leader.
    private long heardMs;

    /// Time of the next election, in ms. Moved by the leader's messages and by giving a vote or a
    /// pre-vote.
    private long electionDeadlineMs;

    /// Whether a pre-vote was granted since the leader's last message.
    private boolean deferred;

    /// Set when the leader reports that this server was removed; cleared by the next
    /// message to it as a member.
    private boolean removed;

    /// Progress of the snapshot that is being received. Empty if there is none.
    private Optional<Receiving> receiving = Optional.empty();

    /// The last index up to which this process has found its log equal to the leader's.
    private long compared;

    private record Receiving(long session, Position at, long nextOffset) {}

    Follower(RaftState state, Optional<MemberId> leader, long electionDeadlineMs) {
        this.state = state;
        this.leader = leader;
        this.heardMs = state.now();
        this.electionDeadlineMs = electionDeadlineMs;
    }

    @Override public long deadline() {
        return canCampaign() || leader.isPresent() ? electionDeadlineMs : Long.MAX_VALUE;
    }

    private boolean canCampaign() {
        return state.canCampaign() && !removed;
    }

    long electionDeadline() {
        return electionDeadlineMs;
    }

    /// Starts an election. A server that may not start one only drops its leader.
    @Override public void onTick() {
        if (state.now() < deadline()) {
            return;
        }
        if (canCampaign()) {
            Candidate.startPreVote(state);
        } else {
            leader = Optional.empty();
        }
    }

    @Override public void onPersisted() {
        // Replies are sent after the sync (see RaftOutput). A follower counts no votes or copies.
    }

    @Override public void onReply(MemberId from, Message.Reply reply) {
        // A reply to a request from an earlier role.
    }

    @Override public void onRequest(RaftInput.Request request) {
        state.refuse(request, new RaftOutput.NotLeader(leader));
    }

    @Override public Optional<MemberId> leader() {
        return leader;
    }

    @Override public boolean hasRecentLeader() {
        return leader.isPresent()
                && state.now() - heardMs < state.timeouts.electionMs();
    }

    /// Called when no process listens at the leader's address. The leader's lease ends and an
    /// election starts soon. All followers notice at about the same time, so each waits for its own
    /// slot of `turnMs`, the first until the others have noticed too.
    void onLeaderProcessGone(long turnMs) {
        MemberId gone = leader.orElseThrow();
        state.tell(new RaftEvent.LeaderGone(state.term(), gone));
        leader = Optional.empty();
        long before = state.configuration().voters().stream()
                .filter(voter -> !voter.equals(gone) && voter.compareTo(state.self) < 0).count();
        electionDeadlineMs = state.now() + before * turnMs + turnMs / 3;
    }

    /// Begins the wait for the leader again, with the new timeout.
    void onTimeoutsChanged() {
        if (leader.isPresent()) {
            electionDeadlineMs = state.electionDeadline();
        }
    }

    /// Gives another candidate time to save its vote and win. After the first pre-vote that is only
    /// `turnMs`, because a candidate that receives no replies asks for ever.
    void deferElection(long turnMs) {
        long untilMs = deferred ? state.now() + turnMs : state.electionDeadline();
        electionDeadlineMs = Math.max(electionDeadlineMs, untilMs);
        deferred = true;
        leader = Optional.empty();
    }

    boolean isRemoved() {
        return removed;
    }

    void onRemoved() {
        if (!removed) {
            removed = true;
            state.tell(new RaftEvent.WasRemoved(state.term()));
        }
    }

    /// Handles a message from this term's leader. There is only one (Raft §5.2).
    void onLeader(MemberId from, Message.FromLeader message) {
        Invariant.check(leader.map(from::equals).orElse(true),
                "one leader per term: {} and {} in term {}", leader, from, state.term());
        if (positions(message).anyMatch(state::contradictsCommitted)) {
            state.diverge(from);
            return;
        }
        state.checkEntriesRegained(from);
        if (leader.isEmpty()) {
            leader = Optional.of(from);
            state.tell(new RaftEvent.FollowsLeader(state.term(), from));
        }
        heardMs = state.now();
        removed = false;
        deferred = false;
        electionDeadlineMs = state.electionDeadline();
        switch (message) {
            case Message.Append append -> onAppend(from, append);
            case Message.Heartbeat heartbeat -> onHeartbeat(from, heartbeat);
            case Message.SnapshotChunk chunk -> onSnapshotChunk(from, chunk);
            case Message.TimeoutNow _ -> onTimeoutNow();
        }
    }

    /// Returns the positions of the leader's log that a message shows.
    private static Stream<Position> positions(Message.FromLeader message) {
        return switch (message) {
            case Message.Append append -> Stream.concat(Stream.of(append.previous()),
                    append.entries().stream().map(Follower::positionOf));
            case Message.SnapshotChunk chunk -> Stream.of(RaftLog.positionOf(chunk.meta()));
            case Message.Heartbeat _, Message.TimeoutNow _ -> Stream.empty();
        };
    }

    /// AppendEntries, receiver's rules 2 to 5. (Figure 2)
    private void onAppend(MemberId from, Message.Append append) {
        if (state.installing()) {
            return;
        }
        Position previous = append.previous();
        if (previous.index() < state.commitIndex()) {
            // An outdated message. The leader has every entry that is committed here (Raft §5.4),
            // so both logs agree up to the commit index.
            accept(from, append.session(), state.commitIndex());
        } else if (!state.log.holds(previous)) {
            state.send(from, new Message.AppendRefused(state.term(), append.session(),
                    previous.index(), state.log.lastPossiblyCommon(previous)));
        } else {
            store(append.entries());
            state.commitTo(Math.min(append.commit(), append.lastIndex()));
            accept(from, append.session(), append.lastIndex());
        }
    }

    /// Appends the entries that are missing here. Existing entries stay, because an old message
    /// must not remove what a newer one added (F23). Only a conflicting entry and all that follow
    /// it are removed. (Raft §5.3)
    private void store(List<Entry> entries) {
        RaftLog log = state.log;
        int known = 0;
        while (known < entries.size() && log.holds(positionOf(entries.get(known)))) {
            known++;
        }
        if (known == entries.size()) {
            return;
        }
        List<Entry> fresh = new ArrayList<>(entries.subList(known, entries.size()));
        long first = fresh.getFirst().index();
        if (first <= log.lastIndex()) {
            state.truncateFrom(first);
        }
        state.append(fresh);
    }

    private static Position positionOf(Entry entry) {
        return new Position(entry.index(), entry.term());
    }

    private void accept(MemberId from, long session, long match) {
        compared = Math.max(compared, match);
        state.send(from, new Message.AppendAccepted(state.term(), session, match));
    }

    /// Commits what the leader has committed of the entries that this server has acknowledged. If
    /// the log ends before that, the disk has lost entries. A disk that was set back may also have
    /// other entries than the leader, so an entry commits only if it was compared or is of this
    /// leader. (F04)
    private void onHeartbeat(MemberId from, Message.Heartbeat heartbeat) {
        long commit = heartbeat.commit();
        if (!state.installing() && commit > state.log.lastIndex()) {
            state.onEntriesLost(commit);
            state.send(from, new Message.AppendRefused(state.term(), Message.NO_SESSION, commit,
                    state.log.last()));
        } else if (!state.installing()
                && (commit <= compared || state.log.holds(new Position(commit, state.term())))) {
            state.commitTo(commit);
        }
        state.send(from, new Message.HeartbeatReply(state.term(), heartbeat.round()));
    }

    /// InstallSnapshot: passes chunks in order to the caller; the last chunk starts the
    /// installation. If the snapshot has nothing new, its chunks are acknowledged like the entries
    /// that they replace. (Raft §7)
    private void onSnapshotChunk(MemberId from, Message.SnapshotChunk chunk) {
        SnapshotMeta meta = chunk.meta();
        Position at = RaftLog.positionOf(meta);
        if (state.installing()) {
            return;
        }
        if (at.index() <= state.commitIndex() || state.log.holds(at)) {
            accept(from, chunk.session(), Math.max(state.commitIndex(), at.index()));
            return;
        }
        long expected = expectedOffset(chunk.session(), at);
        if (chunk.offset() == expected) {
            byte[] bytes = chunk.chunk().bytes();
            state.out(new RaftOutput.StoreSnapshotChunk(meta, expected, bytes));
            expected += bytes.length;
            receiving = Optional.of(new Receiving(chunk.session(), at, expected));
            if (chunk.chunk().last()) {
                receiving = Optional.empty();
                state.install(new RaftState.Installing(meta, from, state.term(), chunk.session()));
                return;
            }
        }
        state.send(from, new Message.SnapshotAccepted(state.term(), chunk.session(), at.index(),
                expected));
    }

    private long expectedOffset(long session, Position at) {
        return receiving.filter(r -> r.session == session && r.at.equals(at))
                .map(Receiving::nextOffset).orElse(0L);
    }

    /// Starts an election without a pre-vote. The leader has stepped down in favour of this server,
    /// but the other servers still have a recent leader and would refuse a pre-vote. (Ongaro §3.10)
    private void onTimeoutNow() {
        if (state.isVoter() && state.canCampaign()) {
            Candidate.startElection(state, true);
        }
    }
}
