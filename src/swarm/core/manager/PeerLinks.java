package swarm.core.manager;

import java.util.Optional;
import java.util.TreeMap;
import swarm.core.raft.MemberId;

/// What the links have shown of each member since its last message. A raft link carries messages
/// in one direction, so a silent member may run, and only be unable to dial this manager.
final class PeerLinks {
    private sealed interface State { }

    private record Heard() implements State { }

    /// The member has last opened, accepted or acknowledged a link at this monotonic time.
    private record Running(long atMs) implements State { }

    /// All dials have failed since this monotonic time.
    private record Failing(long sinceMs) implements State { }

    /// A member is absent until its first message, or the end of the first dial.
    private final TreeMap<MemberId, State> states = new TreeMap<>();

    void onHeard(MemberId member) {
        states.put(member, new Heard());
    }

    void onRunning(MemberId member, long now) {
        states.put(member, new Running(now));
    }

    void onFailure(MemberId member, long now) {
        states.put(member, new Failing(failingSince(member).orElse(now)));
    }

    boolean wasDialed(MemberId member) {
        return states.containsKey(member);
    }

    boolean ranSince(MemberId member, long timeMs) {
        return states.get(member) instanceof Running(long atMs) && atMs >= timeMs;
    }

    Optional<Long> failingSince(MemberId member) {
        return states.get(member) instanceof Failing(long sinceMs) ? Optional.of(sinceMs)
                : Optional.empty();
    }
}
