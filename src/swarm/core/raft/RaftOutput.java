package swarm.core.raft;

import java.util.List;
import java.util.Optional;

/// The actions that a server requests from its shell. The shell guarantees "durable before visible"
/// by performing them in rounds:
///
/// 1. step every waiting input and collect the outputs;
/// 2. if there are Writes, step Replicate, perform the Writes in their order, and sync once;
/// 3. after a sync, step Persisted and take its outputs through 2 and 3 as well;
/// 4. perform all other outputs, in order.
///
/// Only AppendEntries are sent as soon as they are returned, before the sync. They claim nothing
/// about the leader's disk but its vote, which is durable since the election. (Ongaro §10.2.1)
///
/// After a failed write or sync the rest of the round is not performed and the server stops. The
/// disk then has a state that the server really was in.
public sealed interface RaftOutput {
    /// An action on the disk. Performed first, before the round's one sync.
    sealed interface Write extends RaftOutput {}

    /// Replace term and vote, as one record.
    record SaveHardState(HardState state) implements Write {}

    /// Remove the entries from `index` on. Entries of another leader replace them. (Raft §5.3)
    record TruncateFrom(long index) implements Write {}

    /// Append these entries to the log. They follow its last entry without a gap.
    record Append(List<Entry> entries) implements Write {}

    /// Remove the whole log, which a snapshot has replaced. The next entry will be `nextIndex`.
    record ResetLog(long nextIndex) implements Write {}

    /// Entries below `index` will not be read again. The disk may delete them at any time.
    record DropBefore(long index) implements Write {}

    /// Send a message; it may be lost.
    record Send(MemberId to, Message message) implements RaftOutput {}

    /// Read at most `bytesMax` bytes of the snapshot `header.meta()` from `header.offset()` on and
    /// send `header.withData(bytes, last)`. Do nothing if that snapshot no longer exists.
    record SendSnapshotChunk(MemberId to, Message.SnapshotChunk header, int bytesMax)
            implements RaftOutput {}

    /// Keep these bytes of an incoming snapshot. Offset 0 starts a new snapshot.
    record StoreSnapshotChunk(SnapshotMeta meta, long offset, byte[] bytes)
            implements RaftOutput {}

    /// The snapshot is complete. Verify it, write it durably, replace the state by it, and
    /// answer with SnapshotInstalled. Until then Raft accepts no entries.
    record InstallSnapshot(SnapshotMeta meta) implements RaftOutput {}

    /// These entries, of every kind, are committed. Apply them in order. (Raft §5.3)
    record Committed(List<Entry> entries) implements RaftOutput {}

    /// The request was appended to the log. It succeeded if the entry committed at `index` has
    /// `term`. If that entry has another term, the request was lost.
    record Accepted(long token, long index, long term) implements RaftOutput {}

    /// The read may be answered from the state at `index`, which is already applied.
    record ReadReady(long token, long index) implements RaftOutput {}

    /// The target was asked to start an election, and this server is no longer the leader.
    record Transferred(long token, MemberId target) implements RaftOutput {}

    /// The request had no effect, for the given reason.
    record Refused(long token, Refusal reason) implements RaftOutput {}

    /// Dial this member once, independent of any reconnecting, and report a refused
    /// connection with ConnectionRefused.
    record ProbeConnection(MemberId peer) implements RaftOutput {}

    /// An event for the log.
    record Event(RaftEvent event) implements RaftOutput {}

    /// The reason for a refused request.
    sealed interface Refusal {}

    /// Another server is the leader, or the leader is unknown.
    record NotLeader(Optional<MemberId> leader) implements Refusal {}

    /// Too many requests are waiting, a transfer is in progress, or this term has not committed an
    /// entry yet. The caller may retry.
    record Busy(String why) implements Refusal {}

    /// The request is invalid. A retry would fail too.
    record Invalid(String why) implements Refusal {}
}
