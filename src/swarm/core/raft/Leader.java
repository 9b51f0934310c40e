package swarm.core.raft;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import swarm.runtime.Invariant;

/// Leader: appends, replicates and commits entries, sends heartbeats, and steps down if a majority
/// does not acknowledge them. (Raft §5.3, §5.4, §8; Ongaro §3.10, §4, §6.2, §6.4)
///
/// New entries are sent at Replicate, once per round of the shell, so that entries that arrived
/// together are sent together. Invariant: a leader only appends to its log (Leader Append-Only).
final class Leader implements Role {
    /// The interval of heartbeats, except at rest. It suits every election timeout, so followers
    /// learn of new timeouts before the leader relies on them.
    private static final long HEARTBEAT_MS = 100;

    /// Maximum of reads that wait for heartbeat replies. More means that clients are
    /// faster than the network.
    private static final int READS_MAX = 10_000;

    /// A learner may become a voter if it lacks at most this many entries. Otherwise it
    /// would delay commits (F35).
    private static final long CAUGHT_UP_LAG = 100;

    private final RaftState state;

    /// The other members, voters and learners.
    private final TreeMap<MemberId, Progress> followers = new TreeMap<>();

    /// Index of this term's first entry. Until it is committed, the commit index
    /// may be too low. (Raft §8)
    private final long termStartIndex;

    /// Reads in order of arrival, each with the first heartbeat round that starts after it.
    private final ArrayDeque<Read> reads = new ArrayDeque<>();

    /// The leadership transfer in progress. Until it ends, no new entries are accepted, so that the
    /// target can catch up (F46).
    private Optional<PendingTransfer> pendingTransfer = Optional.empty();

    /// Time of the next heartbeat, in ms.
    private long nextHeartbeatMs;

    /// Time of the last new entry, in ms.
    private long appendedMs;

    /// Number of the last heartbeat round.
    private long round;

    /// Number of the last session started with a follower.
    private long sessions;

    /// Size of the entries that are not committed yet, in bytes.
    private long uncommittedBytes;

    private record Read(RaftInput.ReadIndex request, long round) {}

    private record PendingTransfer(RaftInput.Transfer request, MemberId target, long deadlineMs) {}

    private Leader(RaftState state) {
        this.state = state;
        termStartIndex = state.log.lastIndex() + 1;
        for (long i = state.commitIndex() + 1; i < termStartIndex; i++) {
            uncommittedBytes += RaftLog.size(state.log.entry(i));
        }
    }

    /// "Upon election: send heartbeats to each server". Also appends one entry of the new term; its
    /// commit shows which entries were committed before. (Raft §5.2, §8)
    static void begin(RaftState state) {
        state.tell(new RaftEvent.BecameLeader(state.term(), state.log.lastIndex()));
        Leader leader = new Leader(state);
        state.become(leader, "won the election");
        leader.updateFollowers();
        leader.append(Entry.Kind.NOOP, new byte[0]);
        leader.nextHeartbeatMs = state.now() + HEARTBEAT_MS;
        leader.heartbeat();
    }

    /// Refuses all pending reads and the pending transfer, because this server
    /// is no longer the leader.
    void onLostLeadership(String why) {
        state.tell(new RaftEvent.LostLeadership(state.term(), why));
        RaftOutput.Refusal reason = new RaftOutput.NotLeader(Optional.empty());
        reads.forEach(read -> state.refuse(read.request, reason));
        pendingTransfer.ifPresent(h -> state.refuse(h.request, reason));
    }

    private void stepDown(String why) {
        state.become(new Follower(state, Optional.empty(), state.electionDeadline()), why);
    }

    @Override public Optional<MemberId> leader() {
        return Optional.of(state.self);
    }

    @Override public boolean hasRecentLeader() {
        return true;
    }

    boolean hasCommittedInTerm() {
        return state.commitIndex() >= termStartIndex;
    }

    List<Progress> followers() {
        return List.copyOf(followers.values());
    }

    // Heartbeats, and the check that a majority still follows.

    @Override public long deadline() {
        return followers.isEmpty() ? Long.MAX_VALUE : nextHeartbeatMs;
    }

    @Override public void onTick() {
        long now = state.now();
        if (now < nextHeartbeatMs) {
            return;
        }
        long restingMs = state.timeouts.restingHeartbeatMs();
        nextHeartbeatMs = now + (isAtRest() ? restingMs : HEARTBEAT_MS);
        if (heardByMajorityAt() < now - state.electionTimeoutMs()) {
            stepDown(RaftEvent.LostLeadership.NO_MAJORITY);
            return;
        }
        pendingTransfer.filter(h -> now >= h.deadlineMs).ifPresent(this::abandon);
        heartbeat();
        followers.values().forEach(this::resend);
    }

    /// Whether no entry is younger than an election timeout, and every follower has all entries and
    /// has answered the last heartbeat.
    private boolean isAtRest() {
        for (Progress f : followers.values()) {
            if (f.match() < state.log.lastIndex() || f.round() < round) {
                return false;
            }
        }
        return state.now() - appendedMs > state.timeouts.electionMs();
    }

    /// Returns the latest time after which a majority has replied, in ms. (Ongaro §6.2)
    private long heardByMajorityAt() {
        return Quorum.majorityIndex(voters(), m -> isSelf(m) ? state.now() : follower(m).heardMs());
    }

    private void heartbeat() {
        round++;
        for (Progress f : followers.values()) {
            long commit = Math.min(state.commitIndex(), f.match());
            state.send(f.member, new Message.Heartbeat(state.term(), round, commit));
        }
    }

    private void resend(Progress f) {
        if (f.overdue(state.now(), state.timeouts.resendMs())) {
            if (f.mode() == Progress.Mode.SNAPSHOT) {
                boolean same = f.snapshot().index() == state.snapshot().index();
                sendChunk(f, state.snapshot(), same ? f.offset() : 0);
                return;
            }
            f.probe(f.mode() == Progress.Mode.REPLICATE ? f.match() + 1 : f.next());
        }
        replicate(f);
    }

    // Replication.

    @Override public void onPersisted() {
        advanceCommit();
        if (state.role() == this) {
            replicate();
        }
    }

    /// Sends the new entries to all followers.
    void replicate() {
        followers.values().forEach(this::replicate);
    }

    /// "If last log index >= nextIndex for a follower: send AppendEntries starting at nextIndex".
    /// Does not wait for replies. (Figure 2, Ongaro §10.2.1)
    private void replicate(Progress f) {
        while (f.maySend(state.config.limits().appendsInFlightMax())) {
            if (f.next() <= state.log.base().index()) {
                state.tell(new RaftEvent.SendsSnapshot(f.member, state.snapshot().index()));
                sendChunk(f, state.snapshot(), 0);
                return;
            }
            List<Entry> entries =
                    state.log.from(f.next(), state.config.limits().appendBytesMax());
            if (entries.isEmpty() && f.mode() == Progress.Mode.REPLICATE) {
                return;
            }
            long previous = f.next() - 1;
            Message.Append append = new Message.Append(state.term(), f.session,
                    new Position(previous, state.log.termAt(previous)), state.commitIndex(),
                    entries);
            f.sent(append.lastIndex(), state.now(), round);
            state.send(f.member, append);
        }
    }

    private void sendChunk(Progress f, SnapshotMeta meta, long offset) {
        f.onChunkSent(meta, offset, state.now());
        Message.Chunk empty = new Message.Chunk(offset, new byte[0], false);
        state.out(new RaftOutput.SendSnapshotChunk(f.member,
                new Message.SnapshotChunk(state.term(), f.session, meta, empty),
                state.config.limits().chunkBytes()));
    }

    @Override public void onReply(MemberId from, Message.Reply reply) {
        if (!followers.containsKey(from)) {
            return;
        }
        Progress f = follower(from);
        f.heard(state.now());
        switch (reply) {
            case Message.HeartbeatReply r -> {
                f.onHeartbeatReply(r.round());
                if (f.onProbeLost()) {
                    f.probe(f.next());
                    replicate(f);
                }
                answerReads();
            }
            case Message.AppendAccepted r when r.session() == f.session -> onAccepted(f, r);
            case Message.AppendRefused r when r.session() == f.session -> onRefused(f, r);
            case Message.AppendRefused r when r.session() == Message.NO_SESSION
                    && r.previousIndex() <= f.match() -> restart(f, r.hint());
            case Message.SnapshotAccepted r when r.session() == f.session -> onChunkAccepted(f, r);
            case Message.AppendAccepted _, Message.AppendRefused _, Message.SnapshotAccepted _,
                    Message.PreVoteReply _, Message.VoteReply _ -> {
                // A reply to an earlier session or role: it only shows that its sender is alive.
            }
        }
    }

    private void onAccepted(Progress f, Message.AppendAccepted reply) {
        Invariant.check(reply.match() <= state.log.lastIndex(),
                "nobody holds more than the leader: member {} has {}, last {}",
                f.member, reply.match(), state.log.lastIndex());
        if (f.accepted(reply.match(), state.now())) {
            advanceCommit();
        }
        if (state.role() == this) {
            replicate(f);
            pendingTransfer.ifPresent(this::startTransfer);
        }
    }

    /// "If AppendEntries fails because of log inconsistency: decrement nextIndex and retry". Goes
    /// back by whole terms: each refusal skips at least one term of either log. (Raft §5.3, F26)
    private void onRefused(Progress f, Message.AppendRefused reply) {
        if (f.isCurrentRejection(reply.previousIndex())) {
            long common = state.log.lastPossiblyCommon(reply.hint()).index();
            f.probe(Math.min(reply.previousIndex(), common + 1));
            replicate(f);
        } else if (f.isLoss(reply.previousIndex())) {
            restart(f, reply.hint());
        }
    }

    /// Starts a new session with a follower that has lost entries which it had acknowledged, for
    /// example because its disk was set back. Its copies no longer count, and the log is
    /// sent again. Replies from before the loss belong to the old session. (F04)
    private void restart(Progress f, Position hint) {
        state.tell(new RaftEvent.LostEntries(f.member, hint.index(), f.match()));
        sessions++;
        Progress again = new Progress(f.member, sessions,
                state.log.lastPossiblyCommon(hint).index() + 1, state.now());
        followers.put(f.member, again);
        replicate(again);
    }

    private void onChunkAccepted(Progress f, Message.SnapshotAccepted reply) {
        boolean current = f.mode() == Progress.Mode.SNAPSHOT
                && reply.index() == f.snapshot().index();
        if (current && reply.nextOffset() != f.offset()) {
            sendChunk(f, f.snapshot(), reply.nextOffset());
        }
    }

    // Commitment.

    /// "If there exists an N > commitIndex such that a majority of matchIndex[i] >= N, and
    /// log[N].term == currentTerm: set commitIndex = N". Entries of older terms are committed
    /// together with such an entry, never by counting their copies. (Raft §5.4.2, Figure 8, F20)
    private void advanceCommit() {
        long stored = Quorum.majorityIndex(voters(),
                m -> isSelf(m) ? state.log.durable() : follower(m).match());
        long before = state.commitIndex();
        if (stored <= before || state.log.termAt(stored) != state.term()) {
            return;
        }
        for (long i = before + 1; i <= stored; i++) {
            uncommittedBytes -= RaftLog.size(state.log.entry(i));
        }
        state.commitTo(stored);
        if (!state.isVoter() && state.log.configurationIndex() <= stored) {
            leave();
        } else {
            answerReads();
        }
    }

    /// Steps down, because the change that removed this server from the voters is committed.
    /// Until then it stays the leader. The most complete voter is asked to take over at
    /// once. (Ongaro §4.2.2, F44)
    private void leave() {
        mostUpToDate().ifPresent(f -> state.send(f.member, new Message.TimeoutNow(state.term())));
        stepDown("is a voter no more");
    }

    // Requests.

    @Override public void onRequest(RaftInput.Request request) {
        switch (request) {
            case RaftInput.Propose r -> propose(r);
            case RaftInput.ReadIndex r -> read(r);
            case RaftInput.ChangeConfiguration r -> changeConfiguration(r);
            case RaftInput.Transfer r -> transfer(r);
        }
    }

    private void propose(RaftInput.Propose request) {
        RaftConfig.Limits limits = state.config.limits();
        if (request.command().length > limits.appendBytesMax()) {
            state.refuse(request, new RaftOutput.Invalid("the command is larger than "
                    + limits.appendBytesMax() + " bytes"));
        } else if (pendingTransfer.isPresent()) {
            state.refuse(request, new RaftOutput.Busy("the leadership is being handed over"));
        } else if (uncommittedBytes > limits.uncommittedBytesMax()) {
            state.refuse(request, new RaftOutput.Busy("too much waits to be committed"));
        } else {
            accept(request, append(Entry.Kind.COMMAND, request.command()));
        }
    }

    private void accept(RaftInput.Request request, long index) {
        state.out(new RaftOutput.Accepted(request.token(), index, state.term()));
    }

    private long append(Entry.Kind kind, byte[] data) {
        Entry entry = new Entry(state.log.lastIndex() + 1, state.term(), kind, data);
        state.append(List.of(entry));
        uncommittedBytes += RaftLog.size(entry);
        appendedMs = state.now();
        // Followers learn from the next heartbeat that the entry is committed.
        nextHeartbeatMs = Math.min(nextHeartbeatMs, appendedMs + HEARTBEAT_MS);
        return entry.index();
    }

    /// Queues a read. It is answered when a majority has replied to a heartbeat sent after the read
    /// arrived, which proves that this server was still the leader. Reads that arrive during a
    /// heartbeat round share the next one. A [Witness] may save the round. (Raft §8, Ongaro §6.4)
    private void read(RaftInput.ReadIndex request) {
        if (hasCommittedInTerm() && request.witness().filter(this::confirms).isPresent()) {
            state.out(new RaftOutput.ReadReady(request.token(), state.commitIndex()));
            return;
        }
        if (reads.size() >= READS_MAX) {
            state.refuse(request, new RaftOutput.Busy("too many reads wait"));
            return;
        }
        reads.add(new Read(request, round + 1));
        answerReads();
    }

    /// Whether the witness and this server are a majority in this term.
    private boolean confirms(Witness witness) {
        long agreeing = voters().stream()
                .filter(voter -> isSelf(voter) || voter.equals(witness.member())).count();
        return witness.term() == state.term() && agreeing >= Quorum.size(voters());
    }

    private void answerReads() {
        if (!hasCommittedInTerm()) {
            return;
        }
        answerReadsOf(confirmedRound());
        if (!reads.isEmpty() && confirmedRound() == round) {
            heartbeat();
            answerReadsOf(confirmedRound());
        }
    }

    private void answerReadsOf(long confirmed) {
        while (!reads.isEmpty() && reads.peek().round <= confirmed) {
            long token = reads.poll().request.token();
            state.out(new RaftOutput.ReadReady(token, state.commitIndex()));
        }
    }

    private long confirmedRound() {
        return Quorum.majorityIndex(voters(), m -> isSelf(m) ? round : follower(m).round());
    }

    // Membership.

    /// Appends a new configuration. Only one change may be in progress, and none before this term
    /// has committed an entry. Otherwise the changes of two leaders could have majorities without a
    /// common server. (Ongaro §4.1 and its erratum, F40)
    private void changeConfiguration(RaftInput.ChangeConfiguration request) {
        Optional<Configuration> after = state.configuration().apply(request.change());
        if (after.isEmpty()) {
            state.refuse(request, new RaftOutput.Invalid(
                    request.change() + " does not fit " + state.configuration()));
        } else if (!hasCommittedInTerm() || pendingTransfer.isPresent()) {
            state.refuse(request, new RaftOutput.Busy("the leadership is changing"));
        } else if (state.log.configurationIndex() > state.commitIndex()) {
            state.refuse(request, new RaftOutput.Busy("another change is under way"));
        } else if (request.change() instanceof Configuration.Promote p && !caughtUp(p.member())) {
            state.refuse(request, new RaftOutput.Busy("the learner has not caught up"));
        } else {
            accept(request, append(Entry.Kind.CONFIGURATION, after.get().encode()));
            updateFollowers();
        }
    }

    private boolean caughtUp(MemberId learner) {
        Progress f = follower(learner);
        return f.mode() == Progress.Mode.REPLICATE
                && f.match() + CAUGHT_UP_LAG >= state.log.lastIndex();
    }

    /// Creates the progress of new members and deletes that of removed ones.
    private void updateFollowers() {
        List<MemberId> others = state.configuration().others(state.self);
        followers.keySet().retainAll(others);
        for (MemberId member : others) {
            if (!followers.containsKey(member)) {
                sessions++;
                followers.put(member,
                        new Progress(member, sessions, termStartIndex, state.now()));
            }
        }
    }

    /// Notifies a candidate that it was removed, because it cannot learn this from the log. Does so
    /// only if the removal is committed.
    void onNonMember(MemberId candidate) {
        boolean settled = state.log.configurationIndex() <= state.commitIndex();
        if (settled && hasCommittedInTerm() && !state.configuration().contains(candidate)) {
            state.send(candidate, new Message.NotAMember(state.term()));
        }
    }

    // Transfer.

    private void transfer(RaftInput.Transfer request) {
        Optional<MemberId> target = request.target().or(() -> mostUpToDate().map(f -> f.member));
        boolean possible = target.isPresent() && !isSelf(target.get())
                && state.configuration().isVoter(target.get());
        if (!possible) {
            state.refuse(request, new RaftOutput.Invalid("there is no such other voter"));
        } else if (!othersHaveQuorum()) {
            state.refuse(request, new RaftOutput.Busy("too few of the other voters answer"));
        } else if (pendingTransfer.isPresent()) {
            state.refuse(request, new RaftOutput.Busy("the leadership is being handed over"));
        } else {
            long deadlineMs = state.now() + state.timeouts.electionMs();
            PendingTransfer begun = new PendingTransfer(request, target.get(), deadlineMs);
            pendingTransfer = Optional.of(begun);
            startTransfer(begun);
        }
    }

    /// Completes the transfer as soon as the target has the whole log. The leader sends TimeoutNow
    /// and steps down at once. Therefore it cannot append entries that the target lacks, and does
    /// not stay paused if the message is lost (F46).
    private void startTransfer(PendingTransfer h) {
        if (!followers.containsKey(h.target)) {
            abandon(h);
        } else if (follower(h.target).match() == state.log.lastIndex()) {
            pendingTransfer = Optional.empty();
            state.send(h.target, new Message.TimeoutNow(state.term()));
            state.out(new RaftOutput.Transferred(h.request.token(), h.target));
            stepDown("handed over to " + h.target);
        }
    }

    private void abandon(PendingTransfer h) {
        pendingTransfer = Optional.empty();
        state.refuse(h.request, new RaftOutput.Busy(h.target + " did not catch up in time"));
    }

    /// Whether the other voters have a majority without this server. With two voters, one other
    /// voter is enough, because neither has a majority alone.
    private boolean othersHaveQuorum() {
        return recentlyActive().count() >= Math.min(Quorum.size(voters()), voters().size() - 1);
    }

    /// Returns the recently active voter with the highest match index.
    private Optional<Progress> mostUpToDate() {
        return recentlyActive().max(Comparator.comparingLong(Progress::match));
    }

    /// Returns the other voters that replied within half an election timeout.
    private Stream<Progress> recentlyActive() {
        long since = state.now() - state.timeouts.electionMs() / 2;
        return followers.values().stream()
                .filter(f -> state.configuration().isVoter(f.member) && f.isActiveSince(since));
    }

    private List<MemberId> voters() {
        return state.configuration().voters();
    }

    private boolean isSelf(MemberId member) {
        return member.equals(state.self);
    }

    private Progress follower(MemberId member) {
        return Optional.ofNullable(followers.get(member)).orElseThrow(
                () -> new Invariant.Violation("every other member has its progress: member {}",
                        member));
    }
}
