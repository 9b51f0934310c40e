package swarm.core.store;

/// Whether the leader can count on a manager for the quorum.
///
/// Source: swarmkit api/types.proto, RaftMemberStatus.
public enum Reachability {
    /// It votes, and has just replied.
    REACHABLE,
    /// The next seconds decide: its reply is late, the leader is new, or it does not vote yet.
    UNKNOWN,
    UNREACHABLE
}
