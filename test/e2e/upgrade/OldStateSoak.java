package e2e.upgrade;

import e2e.Lab;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The recorded states that differ from those of [OldStateSlow] only in how the daemon ended.
class OldStateSoak {
    @ParameterizedTest
    @ValueSource(strings = {"e5d232d-killed", "eb74e20-stopped"})
    void nodeContinues(String recorded) throws IOException {
        try (Lab lab = OldStateSlow.lab(recorded, 1)) {
            OldStateSlow.assertWhole(lab.start("--hostname", "n1"), recorded);
        }
    }
}
