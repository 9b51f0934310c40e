package swarm.core.agent;

/// Decides when to try again: at once, then after a delay that doubles with each failure, up to a
/// maximum.
final class Backoff {
    private final long firstMs;
    private final long maxMs;

    /// Monotonic time in ms before which nothing is tried; 0 means at once.
    private long notBefore;

    /// The delay after the next failure, in ms. A success resets it.
    private long nextMs;

    Backoff(long firstMs, long maxMs) {
        this.firstMs = firstMs;
        this.maxMs = maxMs;
        this.nextMs = firstMs;
    }

    boolean due(long now) {
        return now >= notBefore;
    }

    void failed(long now) {
        notBefore = now + nextMs;
        nextMs = Math.min(2 * nextMs, maxMs);
    }

    /// Has nothing tried before this time.
    void defer(long until) {
        notBefore = until;
    }

    void succeeded() {
        notBefore = 0;
        nextMs = firstMs;
    }

    /// Returns the time before which nothing is tried.
    long notBefore() {
        return notBefore;
    }

    /// Returns the time of the next try, or `Long.MAX_VALUE` if it is already due.
    long deadline(long now) {
        return due(now) ? Long.MAX_VALUE : notBefore;
    }
}
