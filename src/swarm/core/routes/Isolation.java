package swarm.core.routes;

import static swarm.runtime.Deadline.NEVER;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import swarm.core.model.Peer;

/// Finds out whether a node without a leader reaches fewer than half of the hosts. The others may
/// then have a leader that replaces its tasks, see [swarm.core.model.Fence].
final class Isolation {
    private static final long ROUND_MS = 1_000;

    /// When the next round of probes is due, in monotonic ms; NEVER while the node has a leader.
    private long roundAt = NEVER;
    /// The beginning of the round in progress, and its number of peers. NEVER if there is none.
    private long begunAt = NEVER;
    private int asked;
    /// When the node has last had a leader, or begun a round that has reached half of the hosts.
    private long connectedAt;
    /// For how long all rounds have missed that; empty unless one has ended without a leader.
    private Optional<Long> cutOffMs = Optional.empty();

    void onLeader(boolean hasLeader, long now) {
        roundAt = hasLeader ? NEVER : now;
        connectedAt = now;
        cutOffMs = Optional.empty();
    }

    /// A node without a leader answers the probes of the others.
    boolean needsTunnel() {
        return roundAt != NEVER;
    }

    /// Returns the round that is due. Only a node that `hasFences` probes.
    Optional<RouteOutput> start(Peer self, Collection<Peer> peers, boolean hasFences, long now) {
        if (now < deadline(hasFences)) {
            return Optional.empty();
        }
        List<Peer> others = peers.stream()
                .filter(peer -> peer.tunnel() && !peer.relayed() && !peer.equals(self)).toList();
        roundAt = now + ROUND_MS;
        begunAt = now;
        asked = others.size();
        return Optional.of(new RouteOutput.CountHosts(self, others));
    }

    /// Takes the number of other hosts that have answered. Returns whether [#cutOffMs] has changed.
    boolean onCounted(int answered) {
        Optional<Long> before = cutOffMs;
        if (roundAt != NEVER && begunAt >= connectedAt) {
            boolean reachesHalf = 2 * (answered + 1) >= asked + 1;
            connectedAt = reachesHalf ? begunAt : connectedAt;
            cutOffMs = Optional.of(reachesHalf ? 0 : Math.max(1, begunAt - connectedAt));
        }
        begunAt = NEVER;
        return !cutOffMs.equals(before);
    }

    /// Returns 0 if the node reaches half of the hosts.
    Optional<Long> cutOffMs() {
        return cutOffMs;
    }

    long deadline(boolean hasFences) {
        return hasFences && begunAt == NEVER ? roundAt : NEVER;
    }
}
