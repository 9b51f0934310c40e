package swarm.runtime;

/// Tells whether this process was suspended: stopped by a signal, frozen with its virtual machine,
/// or blocked on its disk. A process cannot observe that, except that it runs much later than it
/// was due. It has heard nobody during that gap, so the gap must not count as silence of others.
///
/// `toleratedMs` is the delay that still counts as running. Each user has its own, because their
/// timeouts differ.
public record Suspension(long toleratedMs) {
    /// Whether a process that should have run at `due`, and runs at `now`, was suspended between.
    public boolean between(long due, long now) {
        return now - due > toleratedMs;
    }
}
