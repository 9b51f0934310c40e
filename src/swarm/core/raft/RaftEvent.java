package swarm.core.raft;

/// Events for the log file and the simulator's timeline. They request nothing. The manager reacts
/// to BecameLeader, LostLeadership and ConfigurationChanged. The shell keeps links to the members
/// of the last ConfigurationChanged.
public sealed interface RaftEvent {
    /// This server requests pre-votes for an election in `term`. (Ongaro §9.6)
    record AskedPreVotes(long term) implements RaftEvent {}

    /// This server started an election.
    record StoodForElection(long term) implements RaftEvent {}

    /// This server voted for `candidate`.
    record Voted(long term, MemberId candidate) implements RaftEvent {}

    /// This server won the election; its log ends at `lastIndex`.
    record BecameLeader(long term, long lastIndex) implements RaftEvent {}

    /// This server is no longer the leader.
    record LostLeadership(long term, String why) implements RaftEvent {
        public static final String NO_MAJORITY = "no majority answers";
    }

    /// This server follows `leader` from now on.
    record FollowsLeader(long term, MemberId leader) implements RaftEvent {}

    /// Uncommitted entries of an earlier leader were removed.
    record Truncated(long fromIndex, long lastIndex) implements RaftEvent {}

    /// The members from `index` on changed, because of an append, a truncation or a snapshot.
    record ConfigurationChanged(long index, Configuration configuration) implements RaftEvent {}

    /// A follower needs entries that the log no longer has, so the snapshot is sent.
    record SendsSnapshot(MemberId to, long index) implements RaftEvent {}

    /// A follower's log ends at `lastIndex`, although it had acknowledged the entries up to
    /// `acknowledged`: its disk was set back. The leader sends the log again.
    record LostEntries(MemberId member, long lastIndex, long acknowledged) implements RaftEvent {}

    /// `leader` lacks entries that this server has committed, up to `commitIndex`. This server
    /// ignores all messages from now on.
    record Diverged(MemberId leader, long commitIndex) implements RaftEvent {}

    /// A snapshot replaced the log.
    record InstalledSnapshot(long index) implements RaftEvent {}

    /// The leader's process has ended. An election follows at once.
    record LeaderGone(long term, MemberId leader) implements RaftEvent {}

    /// The leader reported that this server was removed. It requests no more votes.
    record WasRemoved(long term) implements RaftEvent {}
}
