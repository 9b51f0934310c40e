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

    /// Stops the node if `holds` is false. The message is `claim`, with one of the `values` for
    /// each `{}`. It is built only then, and is logged: pass ids and numbers, never specs or keys.
    public static void check(boolean holds, String claim, Object... values) {
        if (!holds) {
            throw new Violation(claim, values);
        }
    }

    /// The same without allocation, for the numbers that every step compares.
    public static void check(boolean holds, String claim, long first, long second) {
        if (!holds) {
            throw new Violation(claim, first, second);
        }
    }

    /// The same for two numbers of one `subject`.
    public static void check(boolean holds, String claim, Object subject, long first, long second) {
        if (!holds) {
            throw new Violation(claim, subject, first, second);
        }
    }

    private static String message(String claim, Object... values) {
        String[] parts = claim.split("\\{}", values.length + 1);
        StringBuilder message = new StringBuilder(parts[0]);
        for (int i = 1; i < parts.length; i++) {
            message.append(values[i - 1]).append(parts[i]);
        }
        return message.toString();
    }

    /// An assumption that did not hold.
    public static final class Violation extends RuntimeException {
        private static final long serialVersionUID = 1L;

        /// For a state that must not occur at all. The message describes it.
        public Violation(String claim, Object... values) {
            super(message(claim, values));
        }
    }
}
