package swarm.io.disk;

import java.util.function.BooleanSupplier;

/// Takes the steps that prepare the log's next segment. Each step has a sync, and on a slow disk
/// their sum would outlast any election timeout. So a daemon takes them on another thread.
///
/// Threads: called by the log's owner. The steps own the segment from `fill` until `isBusy` is
/// false or `stop` has returned.
public interface SegmentFiller {
    /// Takes one step, or begins to take all. `step` returns whether another one is needed, and
    /// this method whether it must be called again for that.
    boolean fill(BooleanSupplier step);

    boolean isBusy();

    /// Waits for the step in progress, and takes no further one.
    void stop();

    /// Takes each step on the caller's thread.
    record Inline() implements SegmentFiller {
        @Override public boolean fill(BooleanSupplier step) {
            return step.getAsBoolean();
        }

        @Override public boolean isBusy() {
            return false;
        }

        @Override public void stop() { }
    }
}
