package swarm.core.manager;

import swarm.runtime.LogLine;

/// Events of a manager for the log, in addition to raft's own events.
public sealed interface ManagerEvent {
    /// This manager leads and its control loops run, starting from the state at `index`.
    record Leading(long term, long index) implements ManagerEvent { }

    /// This manager no longer leads. The next leader decides what becomes of uncommitted entries.
    record Following(long term) implements ManagerEvent { }

    /// A transaction in the log was refused when it was applied, and changed nothing.
    record Refused(long index, String reason) implements ManagerEvent {
        @Override public LogLine line() {
            return LogLine.warning(this);
        }
    }

    /// A decision of this leader, from `core.decisions` or [ReachabilityLog].
    record Decided(LogLine line) implements ManagerEvent { }

    /// Returns the event's line in the daemon's log.
    default LogLine line() {
        return LogLine.info((Record) this);
    }
}
