package swarm.node.daemon;

import java.time.Duration;
import java.util.function.LongSupplier;

/// Collects the heap when the daemon has worked and is quiet again, so that it returns memory to
/// the system. The JVM's periodic collection would also run after no work, and would then be most
/// of what an idle daemon does. Owned by one thread.
final class IdleCollector {
    static final long CHECK_MS = 10_000;
    /// The daemon is quiet with less processor time than this between two checks.
    private static final long QUIET_MS = CHECK_MS / 10;
    /// Less processor time than this between two checks is that of heartbeats, and not work.
    private static final long REST_MS = CHECK_MS / 40;
    /// The work between two collections takes at least this many times as long as the first.
    private static final int WORK_PER_COLLECTION = 10;

    private final LongSupplier processorMs;
    private final Runnable collect;
    /// The processor time at the last check, and that from which a collection is due.
    private long checkedMs;
    private long dueMs;

    IdleCollector(LongSupplier processorMs, Runnable collect) {
        this.processorMs = processorMs;
        this.collect = collect;
    }

    /// Without the launchers' flag, a collection would stop a leader for too long, and none is run.
    static IdleCollector ofThisProcess() {
        return new IdleCollector(() -> ProcessHandle.current().info().totalCpuDuration()
                .orElse(Duration.ZERO).toMillis(),
                Boolean.getBoolean("swarm.concurrentGc") ? System::gc : () -> { });
    }

    void check() {
        long usedMs = processorMs.getAsLong();
        if (usedMs - checkedMs < REST_MS) {
            dueMs += usedMs - checkedMs;
        }
        if (usedMs - checkedMs < QUIET_MS && usedMs >= dueMs) {
            collect.run();
            long tookMs = processorMs.getAsLong() - usedMs;
            dueMs = usedMs + tookMs + Math.max(QUIET_MS, WORK_PER_COLLECTION * tookMs);
        }
        checkedMs = usedMs;
    }
}
