package sim.oracles;

import java.util.function.Supplier;

/// Thrown when an oracle detects a state that must never occur.
public final class Violation extends RuntimeException {
    private static final long serialVersionUID = 1;

    public Violation(String what) {
        super(what);
    }

    public static void unless(boolean holds, String what) {
        if (!holds) {
            throw new Violation(what);
        }
    }

    /// The same for a check that runs so often that its text must not be made in vain.
    public static void unless(boolean holds, Supplier<String> what) {
        if (!holds) {
            throw new Violation(what.get());
        }
    }
}
