package swarm.core.raft;

/// One log entry: its index, the term of the leader that created it, and its data. Raft does not
/// interpret the data of a COMMAND. A CONFIGURATION has the members from this index on. A new
/// leader writes a NOOP to learn which entries are committed. (Raft §5.3, §8)
public record Entry(long index, long term, Kind kind, byte[] data) {
    /// The type of an entry's data.
    public enum Kind { NOOP, COMMAND, CONFIGURATION }
}
