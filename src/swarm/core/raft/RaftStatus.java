package swarm.core.raft;

import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// A copy of one server's state for people to look at: Figure 2's State box without the entries.
/// The log has the entries from `firstIndex` to `lastIndex`. Only a leader has `followers`.
public record RaftStatus(MemberId self, String role, long term, Optional<MemberId> votedFor,
        Optional<MemberId> leader, Configuration members, long firstIndex, long lastIndex,
        long commitIndex, List<Replica> followers) {
    /// A leader's [Progress] of one follower, which has sent nothing for `silentMs`.
    public record Replica(MemberId member, long matchIndex, long nextIndex, String mode,
            long silentMs) { }

    static RaftStatus of(RaftState state, long now) {
        List<Progress> followers =
                state.role() instanceof Leader leader ? leader.followers() : List.of();
        return new RaftStatus(state.self, role(state), state.term(), state.hardState().votedFor(),
                state.role().leader(), state.configuration(), state.log.base().index() + 1,
                state.log.lastIndex(), state.commitIndex(),
                followers.stream().map(follower -> replica(follower, now)).toList());
    }

    private static String role(RaftState state) {
        return switch (state.role()) {
            case Leader _ -> "leader";
            case Candidate candidate -> candidate.asksForPreVotes() ? "pre-candidate" : "candidate";
            case Follower _ when state.hardState().diverged() -> "diverged";
            case Follower _ -> state.configuration().isVoter(state.self) ? "follower" : "learner";
        };
    }

    private static Replica replica(Progress follower, long now) {
        return new Replica(follower.member, follower.match(), follower.next(),
                follower.mode().name().toLowerCase(Locale.ROOT), now - follower.heardMs());
    }
}
