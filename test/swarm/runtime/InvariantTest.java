package swarm.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/// The messages of broken invariants.
class InvariantTest {
    private static String message(Executable broken) {
        return assertThrows(Invariant.Violation.class, broken).getMessage();
    }

    @Test void violationNamesItsValues() {
        assertEquals("7 to 3", message(() -> Invariant.check(false, "{} to {}", 7, 3)));
        assertEquals("a: 7, 3", message(() -> Invariant.check(false, "{}: {}, {}", "a", 7, 3)));
        assertEquals("{} or b.", message(() -> Invariant.check(false, "{} or {}.", "{}", "b")));
        assertEquals("found {}", message(() -> Invariant.check(false, "found {}")));
    }

    @Test void noTextIsBuiltWhileTheClaimHolds() {
        Invariant.check(true, "{}", new Object() {
            @Override public String toString() {
                throw new AssertionError("the value was formatted");
            }
        });
    }
}
