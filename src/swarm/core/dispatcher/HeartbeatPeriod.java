package swarm.core.dispatcher;

import swarm.core.store.View;
import swarm.runtime.NodeTimeouts;

/// The period of the agents' heartbeats: that of the swarm's settings, or a longer one in a large
/// swarm. There a drain or an election keeps the leader and the agents busy for seconds, and each
/// node that is wrongly marked down adds to their work. Nomad, too, bounds the rate of heartbeats.
///
/// The period follows from the store, so a new leader expects the one that the agents have. Nodes
/// that are down count, so an outage does not shorten it.
final class HeartbeatPeriod {
    /// The dispatcher checks no more often; with a shorter period all nodes would seem to be down.
    private static final long MIN_MS = 250;
    /// A swarm with more nodes than this sends this many heartbeats a second.
    private static final int PER_SECOND = 50;
    /// Docker's default, so that no swarm detects a loss much later than Docker does.
    private static final long SCALED_MAX_MS = 5_000;

    private HeartbeatPeriod() { }

    /// Returns the period for a swarm.
    static long ms(View view) {
        long setMs = Math.max(MIN_MS, view.cluster().map(cluster -> cluster.spec().heartbeatMs())
                .orElse(NodeTimeouts.SHORTEST.unitMs()));
        int nodes = view.nodes().size();
        if (nodes <= PER_SECOND) {
            return setMs;
        }
        return Math.max(setMs, Math.min(SCALED_MAX_MS, nodes * 1_000L / PER_SECOND));
    }
}
