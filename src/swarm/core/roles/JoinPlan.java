package swarm.core.roles;

import java.util.Optional;
import swarm.core.protocol.RpcReply;

/// One request of a `join`, and the key that it offers. A node's id is a digest of its key, so a
/// host with a new key is a new node. `test/golden/roles/join.txt` has every case.
///
/// @param keptKey whether the key is that of an earlier membership
/// @param askedMs the time of day that the request gives
public record JoinPlan(Step step, boolean keptKey, long askedMs) {
    /// Why the request is sent. The steps only move forward, so a join has three requests at most.
    public enum Step { FIRST, LATER_TIME, NEW_KEY }

    /// Whether a new membership begins by deleting the key: that of a copy is another host's.
    public static boolean deletesKey(boolean copied) {
        return copied;
    }

    public static JoinPlan first(boolean hasKey, long nowMs) {
        return new JoinPlan(Step.FIRST, hasKey, nowMs);
    }

    /// Whether the host makes and saves a key before it sends this request.
    public boolean makesKey() {
        return step == Step.NEW_KEY || step == Step.FIRST && !keptKey;
    }

    /// Returns the request that follows a reply of the leader; empty if that reply is the last.
    public Optional<JoinPlan> next(RpcReply reply) {
        return switch (step) {
            case FIRST -> withLaterTime(reply).or(() -> withNewKey(reply));
            case LATER_TIME -> withNewKey(reply);
            case NEW_KEY -> Optional.empty();
        };
    }

    private Optional<JoinPlan> withLaterTime(RpcReply reply) {
        return reply instanceof RpcReply.JoinAgain again
                ? Optional.of(new JoinPlan(Step.LATER_TIME, keptKey, again.askedMs()))
                : Optional.empty();
    }

    private Optional<JoinPlan> withNewKey(RpcReply reply) {
        return reply instanceof RpcReply.NewKeyNeeded
                ? Optional.of(new JoinPlan(Step.NEW_KEY, false, askedMs)) : Optional.empty();
    }
}
