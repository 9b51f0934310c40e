package sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// Plays a few scripts of ordinary maintenance. `make sim WORLD=maintenance` is the campaign.
final class MaintenanceSimulationSlow {
    private static final int SEEDS = 4;

    @Test void everythingHoldsInAllSeeds() {
        LongStream.rangeClosed(1, SEEDS).forEach(seed -> assertDoesNotThrow(
                () -> MaintenanceWorld.run(seed),
                "make sim WORLD=maintenance SEED=" + seed + " N=1"));
    }
}
