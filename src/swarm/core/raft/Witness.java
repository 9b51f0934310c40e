package swarm.core.raft;

/// A follower's statement that it was still in a term after a client's read had reached it. It
/// proves as much as its reply to a heartbeat: if it and the leader of that term are a majority, no
/// later leader was elected before the read began.
///
/// Departs: in Ongaro §6.4 every read needs a round of heartbeats. With three voters, a read that
/// a follower forwards needs none.
public record Witness(MemberId member, long term) { }
