package explore;

import swarm.core.model.NodeId;

/// The user's account of the programs and volumes, which the [Promises] keep. The planner never
/// reads it. Each field is also listed in [World#parts].
final class Ledger {
    /// Whether a version's program is still to run, or must not be started again.
    enum Work { DUE, OVER }

    Work work = Work.DUE;
    Work otherWork = Work.DUE;
    /// The restarts that count against `max_attempts`.
    int failures;
    /// Whether a program has ended less than a restart delay ago.
    boolean delayed;
    /// The node whose volume has the rows that the user expects; null before the first write.
    NodeId rows;
    /// Whether the operator has moved the slot since the current program started.
    boolean moved;
    /// The node that has a whole copy of the rows, made after their last write; null if none has.
    NodeId copy;

    Ledger() {
    }

    Ledger(Ledger from) {
        work = from.work;
        otherWork = from.otherWork;
        failures = from.failures;
        delayed = from.delayed;
        rows = from.rows;
        moved = from.moved;
        copy = from.copy;
    }
}
