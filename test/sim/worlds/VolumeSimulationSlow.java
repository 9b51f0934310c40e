package sim.worlds;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// Plays a few scripts with a shared volume. `make sim WORLD=volumes` is the campaign.
final class VolumeSimulationSlow {
    @Test void programsHaveTheirRowsInAllSeeds() {
        LongStream.rangeClosed(1, 6).forEach(seed -> assertDoesNotThrow(
                () -> VolumeWorld.run(seed), "make sim WORLD=volumes SEED=" + seed + " N=1"));
    }
}
