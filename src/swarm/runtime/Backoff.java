package swarm.runtime;

import static swarm.runtime.Deadline.NEVER;

/// Decides when to try again: at once, then after a delay that doubles with each failure, up to a
/// maximum. A machine uses `failed` and `due`; a thread that sleeps uses `nextDelayMs`.
public final class Backoff {
    private final long firstMs;
    private final long maxMs;

    /// Monotonic time in ms before which nothing is tried; 0 means at once.
    private long notBefore;

    /// The delay after the next failure, in ms. A success resets it.
    private long nextMs;

    public Backoff(long firstMs, long maxMs) {
        this.firstMs = firstMs;
        this.maxMs = maxMs;
        this.nextMs = firstMs;
    }

    public boolean due(long now) {
        return now >= notBefore;
    }

    public void failed(long now) {
        notBefore = now + nextDelayMs();
    }

    /// Counts a failure, and returns the delay after it.
    public long nextDelayMs() {
        long delayMs = nextMs;
        nextMs = Math.min(2 * nextMs, maxMs);
        return delayMs;
    }

    /// Has nothing tried before this time.
    public void defer(long until) {
        notBefore = until;
    }

    public void succeeded() {
        notBefore = 0;
        nextMs = firstMs;
    }

    /// Returns the time before which nothing is tried.
    public long notBefore() {
        return notBefore;
    }

    /// Returns the time of the next try, or NEVER if it is already due.
    public long deadline(long now) {
        return due(now) ? NEVER : notBefore;
    }
}
