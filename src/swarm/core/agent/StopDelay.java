package swarm.core.agent;

import static swarm.runtime.Deadline.NEVER;

/// Decides when the container of a task that should stop is stopped. A task that serves clients
/// first waits until no node routes to it, and for the requests in progress.
final class StopDelay {
    /// How long a task that should stop runs on after the last node has stopped routing clients to
    /// it, so that it answers the requests in progress. Departs: Docker waits two seconds in all,
    /// whatever the other nodes have applied.
    private static final long LEAVE_MS = 1_000;
    /// The longest that it runs on in all. It covers an election and a node's missed heartbeats.
    private static final long LEAVE_MAX_MS = 10_000;

    /// When to stop the container, and the limit of that time, in monotonic ms. NEVER before the
    /// first [#plan].
    private long leaveAt = NEVER;
    private long leaveBy = NEVER;

    /// Sets the time. `found` tells whether the task has ports or networks, and `routed` whether
    /// some node may still route clients to it.
    void plan(boolean found, boolean routed, long now) {
        leaveBy = Math.min(leaveBy, now + (found ? LEAVE_MAX_MS : 0));
        leaveAt = Math.min(leaveBy, routed ? leaveBy : Math.min(leaveAt, now + LEAVE_MS));
    }

    boolean over(long now) {
        return now >= leaveAt;
    }

    long deadline(long now) {
        return over(now) ? NEVER : leaveAt;
    }
}
