package sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// Plays a few scripts of ordinary maintenance. `make sim WORLD=maintenance` is the campaign.
final class MaintenanceSimulationSlow {
    /// In this one a task with data outlasts the failed tasks of an update.
    private static final long OUTLASTING = 12_023;

    @Test void everythingHoldsInAllSeeds() {
        LongStream.of(1, 2, 3, 4, OUTLASTING).forEach(seed -> assertDoesNotThrow(
                () -> MaintenanceWorld.run(seed),
                "make sim WORLD=maintenance SEED=" + seed + " N=1"));
    }
}
