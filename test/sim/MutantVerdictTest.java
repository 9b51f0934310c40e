package sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.junit.jupiter.api.Test;
import sim.oracles.Violation;
import swarm.runtime.Invariant;

/// Which failures count as the catch of a planted bug.
class MutantVerdictTest {
    private static final Runnable PASSES = () -> { };
    private static final Runnable VIOLATES = () -> Violation.unless(false, "two leaders");

    private final List<String> ran = new ArrayList<>();

    @Test void firstCatchEndsTheTrialsAndIsRepeatedWithoutTheBug() {
        assertEquals(new MutantVerdict(true, "2 | two leaders"), MutantVerdict.of(
                trials("bug", PASSES, VIOLATES, VIOLATES), trials("plain", PASSES, PASSES)));
        assertEquals(List.of("bug 1", "bug 2", "plain 2"), ran);
    }

    @Test void trialThatAlwaysFailsOrAlwaysPassesCatchesNothing() {
        assertFalse(catches(VIOLATES, VIOLATES));
        assertFalse(catches(PASSES, PASSES));
    }

    @Test void assertionsAndExceptionsOfTheProductAreCatches() {
        assertTrue(catches(() -> assertEquals(1, 2), PASSES));
        assertTrue(catches(() -> Invariant.check(false, "one vote"), PASSES));
    }

    @Test void exceptionOfTheHarnessIsNotACatchEvenInsideAViolation() {
        assertFalse(catches(() -> List.of().getFirst(), PASSES));
        Violation story = new Violation("a story");
        story.initCause(new NullPointerException());
        assertFalse(catches(() -> {
            throw story;
        }, PASSES));
    }

    private boolean catches(Runnable mutated, Runnable plain) {
        return MutantVerdict.of(trials("bug", mutated), trials("plain", plain)).caught();
    }

    private SequencedMap<String, Runnable> trials(String side, Runnable... bodies) {
        SequencedMap<String, Runnable> trials = new LinkedHashMap<>();
        for (Runnable body : bodies) {
            String name = "" + (trials.size() + 1);
            trials.put(name, () -> {
                ran.add(side + " " + name);
                body.run();
            });
        }
        return trials;
    }
}
