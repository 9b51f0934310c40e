package swarm.core.raft;

import java.util.Optional;

/// The roles of Figure 2. Each role has its own fields, which are dropped when the role ends.
///
/// ```text
/// from       to         when                                    method
/// Follower   Candidate  its election timeout ends: a pre-vote   Follower.onTick
///            Candidate  the leader hands over: a vote at once   Follower.onTimeoutNow
/// Candidate  Candidate  a majority would vote: the vote         Candidate.count
///            Candidate  its timeout ends: a new pre-vote        Candidate.onTick
///            Leader     a majority has voted                    Candidate.count
///            Follower   a leader of its term sends a message    Raft.onLeader
///            Follower   it grants a vote during its pre-vote    Raft.onVoteRequest
///            Follower   it gives way to a rival's pre-vote      Candidate.onPreVoteGranted
///            Follower   the leader reports its removal          Raft.onRemoved
/// Leader     Follower   no majority answers, it has handed      Leader.stepDown
///                       over, or it is no longer a voter
/// any        Follower   a message has a later term              RaftState.advanceTerm
/// ```
///
/// A server starts as a follower. A follower also begins again when it votes, is removed, or has
/// diverged. Each change goes through [RaftState#become].
sealed interface Role permits Follower, Candidate, Leader {
    /// Returns the time of the next onTick, or Long.MAX_VALUE for never.
    long deadline();

    /// Checks the deadline, which may have passed.
    void onTick();

    /// The disk has everything that was decided before this step.
    void onPersisted();

    /// Handles a reply of the current term.
    void onReply(MemberId from, Message.Reply reply);

    /// Handles a request that only a leader can serve.
    void onRequest(RaftInput.Request request);

    /// The leader of the current term, if known.
    Optional<MemberId> leader();

    /// Whether a leader sent a message so recently that no election should start.
    /// (Raft §6, Ongaro §4.2.3)
    boolean hasRecentLeader();
}
