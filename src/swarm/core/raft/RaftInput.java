package swarm.core.raft;

import java.util.Optional;
import swarm.runtime.NodeTimeouts;

/// The inputs of a server. Tokens belong to the shell: Raft returns them with the reply and does
/// not interpret them. The shell provides time and order. It handles all waiting inputs before a
/// Tick, so that a heartbeat in the queue counts.
public sealed interface RaftInput {
    /// The time of `Raft.deadline()` has come.
    record Tick() implements RaftInput {}

    /// A message arrived. It is decoded and its sender is authenticated.
    record Received(MemberId from, Message message) implements RaftInput {}

    /// The sync of the round's Writes follows. A leader sends its new entries now, so that the
    /// followers write them at the same time as its own disk does. (Ongaro §10.2.1)
    record Replicate() implements RaftInput {}

    /// All Writes that Raft requested are durable, and the log's last entry is (index, term). Given
    /// once per round, after the sync and before the round's messages are sent. A leader and a
    /// candidate count their own disk only from here on.
    record Persisted(long index, long term) implements RaftInput {}

    /// The shell has made a snapshot of the state at `meta.index` durable. The log keeps
    /// the newest `kept` entries that the snapshot covers, so that a slow follower does not
    /// need the snapshot. (Raft §7)
    record SnapshotTaken(SnapshotMeta meta, long kept) implements RaftInput {}

    /// The reply to InstallSnapshot. If `installed` is false, the bytes were
    /// invalid and were deleted.
    record SnapshotInstalled(SnapshotMeta meta, boolean installed) implements RaftInput {}

    /// A connection to this member was closed unexpectedly.
    record ConnectionClosed(MemberId peer) implements RaftInput {}

    /// A dial to this member was refused: no process listens there.
    record ConnectionRefused(MemberId peer) implements RaftInput {}

    /// Replaces the timeouts, which at first are the shortest. Raft's safety does not depend on
    /// them (Raft §5.6).
    record SetTimeouts(NodeTimeouts timeouts) implements RaftInput {}

    /// A request that only a leader can serve. Answered by Accepted,
    /// ReadReady, Transferred or Refused.
    sealed interface Request extends RaftInput {
        /// The shell's id of this request.
        long token();
    }

    /// Append a command.
    record Propose(long token, byte[] command) implements Request {}

    /// Requests the index at which a read that starts now is up to date. (Ongaro §6.4)
    /// With a witness, the read has started at that follower.
    record ReadIndex(long token, Optional<Witness> witness) implements Request {
        public ReadIndex(long token) {
            this(token, Optional.empty());
        }
    }

    /// Change the members, one at a time. (Ongaro §4.1)
    record ChangeConfiguration(long token, Configuration.Change change) implements Request {}

    /// Transfer the leadership to `target`, or to the most complete voter. (Ongaro §3.10)
    record Transfer(long token, Optional<MemberId> target) implements Request {}
}
