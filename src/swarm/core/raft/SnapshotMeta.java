package swarm.core.raft;

/// The metadata of a snapshot. It covers all entries up to `index`, the last of which has `term`.
/// `configuration` is the one in force there, encoded as in a CONFIGURATION entry. (Raft §7)
public record SnapshotMeta(long index, long term, byte[] configuration) {
    /// The snapshot of an empty log.
    public static final SnapshotMeta NONE = new SnapshotMeta(0, 0, new byte[0]);
}
