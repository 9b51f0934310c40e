package swarm.core.protocol;


/// A manager's raft id and address.
public record ManagerAddress(long raftId, String addr) { }
