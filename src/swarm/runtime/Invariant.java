package swarm.runtime;

/// Checks assumptions of the code at run time. The checks are always on.
///
/// A broken invariant is a bug in this program, never the result of bad input or of a
/// failure of the system. Nothing may continue from it. `Violation` aborts the step. The
/// thread that owns the state machine catches it at its top and stops the node before the
/// step becomes durable or visible.
///
/// Leaves to others: refusals (sealed results), failures of the system (`IOException`).
/// Invariants of this file: none; it has no state.
/// Source: "Safety" in TigerBeetle's style guide, checks that stay on in production.
public final class Invariant {
    private Invariant() {
    }

    /// Stops the node with the message `claim` if `holds` is false.
    public static void check(boolean holds, String claim) {
        if (!holds) {
            throw new Violation(claim);
        }
    }

    /// An assumption that did not hold.
    public static final class Violation extends RuntimeException {
        private static final long serialVersionUID = 1L;

        /// For a state that must not occur at all. The message describes it.
        public Violation(String claim) {
            super(claim);
        }
    }
}
