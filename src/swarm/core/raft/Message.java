package swarm.core.raft;

import java.util.List;
import swarm.runtime.Invariant;

/// The messages between servers. `term()` is the sender's term; the rules about terms (Figure 2,
/// all servers) need no other field. Any message may be lost, delayed, duplicated or reordered.
///
/// `session` numbers a leader's `Progress` of one follower. A member that is added again gets a new
/// session, so that replies from before do not count (F27). `round` numbers a leader's heartbeats.
///
/// Departs: the paper's heartbeat is an empty AppendEntries. Here it is a separate message, because
/// a follower that installs a snapshot has no log to compare, and a read only needs to know whether
/// a majority still follows. A request with an old term is answered with `StaleTerm`, not with a
/// refusal of its own type.
public sealed interface Message {
    /// The session of a refusal that answers a heartbeat. Sessions are numbered from 1.
    long NO_SESSION = 0;

    /// The sender's current term.
    long term();

    /// A message from a leader. If its term is lower than the receiver's,
    /// the sender is out of date.
    sealed interface FromLeader extends Message {}

    /// The reply to a request. Only the role that sent the request handles it.
    sealed interface Reply extends Message {}

    /// Asks whether the receiver would vote for the sender in the next term. Does not change the
    /// receiver's term or vote. (Ongaro §9.6)
    record PreVoteRequest(long term, Position last) implements Message {}

    /// The reply. `asked` is the candidate's term at the time of the request.
    record PreVoteReply(long term, long asked, boolean granted) implements Reply {}

    /// RequestVote. `transfer`: the leader asked for this election. (Raft §5.2, Ongaro §3.10)
    record VoteRequest(long term, Position last, boolean transfer) implements Message {}

    /// The reply to a VoteRequest.
    record VoteReply(long term, boolean granted) implements Reply {}

    /// AppendEntries: the entries that follow `previous`. (Raft §5.3)
    record Append(long term, long session, Position previous, long commit, List<Entry> entries)
            implements FromLeader {
        public Append {
            entries = List.copyOf(entries);
            long index = previous.index();
            for (Entry entry : entries) {
                index++;
                Invariant.check(entry.index() == index,
                        "an append without gaps: index {}, expected {}", entry.index(), index);
                Invariant.check(entry.term() <= term,
                        "no entry is from a later term: entry's term {}, term {}",
                        entry.term(), term);
            }
        }

        /// Index of the receiver's last matching entry after it has accepted this message.
        long lastIndex() {
            return previous.index() + entries.size();
        }
    }

    /// The follower's log equals the leader's up to `match`, and is durable up to there.
    record AppendAccepted(long term, long session, long match) implements Reply {}

    /// The follower has no entry at `previousIndex` with the term of the request. `hint` is the
    /// last position at which the logs may agree. With `NO_SESSION` it answers a heartbeat whose
    /// commit index, `previousIndex`, is beyond the end of the follower's log.
    record AppendRefused(long term, long session, long previousIndex, Position hint)
            implements Reply {}

    /// A leader's heartbeat. `commit` is at most the follower's match index.
    record Heartbeat(long term, long round, long commit) implements FromLeader {}

    /// Acknowledges a heartbeat: the sender follows this leader.
    record HeartbeatReply(long term, long round) implements Reply {}

    /// InstallSnapshot, one chunk. (Raft §7)
    record SnapshotChunk(long term, long session, SnapshotMeta meta, Chunk chunk)
            implements FromLeader {
        /// Offset of the chunk's first byte in the snapshot.
        public long offset() {
            return chunk.offset;
        }

        /// Returns this message with the snapshot's bytes filled in.
        public SnapshotChunk withData(byte[] bytes, boolean last) {
            return new SnapshotChunk(term, session, meta, new Chunk(offset(), bytes, last));
        }
    }

    /// Bytes of a snapshot. `last`: the snapshot ends with them.
    record Chunk(long offset, byte[] bytes, boolean last) {}

    /// The follower has all bytes of the snapshot below `nextOffset`.
    record SnapshotAccepted(long term, long session, long index, long nextOffset)
            implements Reply {}

    /// Asks the receiver to start an election at once. The leader has stepped down in
    /// its favour. (Ongaro §3.10)
    record TimeoutNow(long term) implements FromLeader {}

    /// The reply to a leader whose term is over: `term` is the current one.
    record StaleTerm(long term) implements Message {}

    /// Notifies a removed server, so that it stops requesting votes. (F44)
    record NotAMember(long term) implements Message {}
}
