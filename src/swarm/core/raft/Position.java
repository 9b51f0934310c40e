package swarm.core.raft;

/// A position in a log: the index and the term of an entry. Two logs that both hold a position are
/// equal up to it (Raft §5.3, Log Matching), so one position identifies a whole prefix.
public record Position(long index, long term) {
    /// Whether a log that ends here is at least as up to date as one that ends
    /// at `other`. (Raft §5.4.1)
    public boolean upToDate(Position other) {
        return term > other.term || term == other.term && index >= other.index;
    }
}
