package swarm.core.model;

/// The order to stop a `task` with shared data once its host has been cut off for `afterMs`: it has
/// no leader, and reaches fewer than half of the hosts. The others may then replace the task.
public record Fence(TaskId task, long afterMs) {
    /// The longest grace period of such a stop.
    public static final long GRACE_MS = 10_000;
    /// Enough for the other hosts to miss the leader too, and to answer the probes.
    private static final long LEAST_MS = 8_000;
    /// The stop begins so long before the leader's wait ends, because the host may notice later.
    private static final long EARLY_MS = GRACE_MS + 12_000;

    public static Fence before(DataWait wait, TaskId task) {
        return new Fence(task, Math.max(LEAST_MS, wait.ms() - EARLY_MS));
    }
}
