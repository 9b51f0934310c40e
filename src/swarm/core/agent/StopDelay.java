package swarm.core.agent;

import swarm.core.model.Task;
import swarm.core.model.TaskStatus;

/// Delays the stop of a task's container while clients may still reach it.
final class StopDelay {
    /// How long a task that should stop runs on after the last node has stopped routing clients to
    /// it, so that it answers the requests in progress. Departs: Docker waits two seconds in all,
    /// whatever the other nodes have applied.
    private static final long LEAVE_MS = 1_000;
    /// The longest that it runs on in all. It covers an election and a node's missed heartbeats.
    private static final long LEAVE_MAX_MS = 10_000;

    /// When to stop the container, and the limit of that time, in monotonic ms. MAX_VALUE until the
    /// task should stop.
    private long leaveAt = Long.MAX_VALUE;
    private long leaveBy = Long.MAX_VALUE;

    /// Sets the time of the stop. `routed`: some node may still route clients to the task.
    void plan(Task task, TaskStatus status, boolean routed, long now) {
        if (task.shouldStop()) {
            boolean found = !status.portStatus().inner().isEmpty() || !task.networks().isEmpty();
            leaveBy = Math.min(leaveBy, now + (found ? LEAVE_MAX_MS : 0));
            leaveAt = Math.min(leaveBy, routed ? leaveBy : Math.min(leaveAt, now + LEAVE_MS));
        }
    }

    boolean isOver(long now) {
        return now >= leaveAt;
    }

    /// Returns when the delay ends; MAX_VALUE if it has not begun, or is over.
    long deadline(long now) {
        return isOver(now) ? Long.MAX_VALUE : leaveAt;
    }
}
