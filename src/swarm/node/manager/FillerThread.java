package swarm.node.manager;

import java.util.Optional;
import java.util.function.BooleanSupplier;
import swarm.io.disk.SegmentFiller;
import swarm.runtime.Time;

/// Prepares the log's next segment on a thread that ends with this work.
final class FillerThread implements SegmentFiller {
    /// The last thread that was started; empty before the first.
    private Optional<Thread> thread = Optional.empty();
    /// Whether that thread is to end after its present step.
    private volatile boolean stopping;

    @Override public boolean fill(BooleanSupplier step) {
        stopping = false;
        thread = Optional.of(Thread.ofPlatform().name("log-segment").start(() -> {
            boolean more = true;
            while (more && !stopping) {
                more = step.getAsBoolean();
            }
        }));
        return false;
    }

    @Override public boolean isBusy() {
        return thread.filter(Thread::isAlive).isPresent();
    }

    @Override public void stop() {
        stopping = true;
        thread.ifPresent(Time::awaitEnd);
    }
}
