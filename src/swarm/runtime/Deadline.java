package swarm.runtime;

/// A deadline is a `long`: monotonic milliseconds, so that the earliest is found with `Math.min`.
public final class Deadline {
    /// The deadline of something that is not waited for.
    public static final long NEVER = Long.MAX_VALUE;

    private Deadline() { }
}
