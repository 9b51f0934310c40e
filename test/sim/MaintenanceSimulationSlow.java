package sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// Plays a few scripts of ordinary maintenance. `make sim WORLD=maintenance` is the campaign.
final class MaintenanceSimulationSlow {
    /// The last five: a task outlasts the failed ones of an update; a task that is never restarted
    /// is drained before its start; a global task fails on a node with an unstable contact; the
    /// node of a pinned slot loses its label during the first start; two waiting tasks with
    /// different histories compete for a node.
    private static final long[] SEEDS = {1, 2, 3, 4, 12_023, 13_026, 13_108, 14_283,
            135_444_510_063L};

    @Test void everythingHoldsInAllSeeds() {
        LongStream.of(SEEDS).forEach(seed -> assertDoesNotThrow(
                () -> MaintenanceWorld.run(seed),
                "make sim WORLD=maintenance SEED=" + seed + " N=1"));
    }
}
