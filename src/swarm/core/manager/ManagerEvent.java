package swarm.core.manager;

/// Events of a manager for the log, in addition to raft's own events.
public sealed interface ManagerEvent {
    /// This manager leads and its control loops run, starting from the state at `index`.
    record Leading(long term, long index) implements ManagerEvent { }

    /// This manager no longer leads. The next leader decides what becomes of uncommitted entries.
    record Following(long term) implements ManagerEvent { }

    /// A transaction in the log was refused when it was applied, and changed nothing.
    record Refused(long index, String reason) implements ManagerEvent { }
}
