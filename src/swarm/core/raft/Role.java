package swarm.core.raft;

import java.util.Optional;

/// The roles of Figure 2. Each role has its own fields, which are dropped when the role ends.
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
