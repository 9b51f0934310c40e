package swarm.core.orchestrator;

import java.util.TreeMap;
import swarm.core.model.ServiceId;
import swarm.core.store.Moment;

/// Limits the rate of restarts of tasks that end soon after their restart, so that thousands of
/// them take only a small part of the manager's time. All services together get one restart per
/// [#INTERVAL_MS], in equal shares: a service with few failures does not wait for one with many.
/// Bursts of up to [#BURST_MS] worth of restarts are not delayed.
///
/// Departs: Docker restarts each task after its own delay, however many there are.
public final class RestartRate {
    private static final long INTERVAL_MS = 10;
    private static final long BURST_MS = 5_000;

    /// The time until which each service has used up its share, in monotonic ms. Times
    /// in the past are dropped.
    private final TreeMap<ServiceId, Long> usedUntil = new TreeMap<>();
    /// When they were last dropped. Once is enough for all tasks of a decision.
    private long droppedAt = Long.MIN_VALUE;

    /// Returns when a replacement in this service starts: at `dueAt` or later.
    long startAt(ServiceId service, long dueAt, Moment moment) {
        if (droppedAt != moment.nowMs()) {
            droppedAt = moment.nowMs();
            usedUntil.values().removeIf(at -> at <= moment.nowMs());
        }
        long at = usedUntil.computeIfAbsent(service, _ -> moment.nowMs());
        usedUntil.put(service, at + INTERVAL_MS * usedUntil.size());
        return Math.max(dueAt, at - BURST_MS);
    }
}
