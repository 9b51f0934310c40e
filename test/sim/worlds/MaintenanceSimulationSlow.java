package sim.worlds;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// Plays a few scripts of ordinary maintenance. `make sim WORLD=maintenance` is the campaign.
final class MaintenanceSimulationSlow {
    /// The last ten have found faults: in a rollback of tasks that run once (two), a drain in a
    /// paused update, a rebalance that loses a host, a placement after a failed update, a result
    /// that arrives after the order to stop (two), a drain despite `swarm.data-wait` (two), and an
    /// oracle that let no drain find the same files.
    private static final long[] SEEDS = {1, 2, 3, 4, 32, 44, 110, 273, 610, 6026, 7589,
            17995396482355L, 17995396482438L, 17995505134439L};

    @Test void everythingHoldsInAllSeeds() {
        LongStream.of(SEEDS).forEach(seed -> assertDoesNotThrow(
                () -> MaintenanceWorld.run(seed),
                "make sim WORLD=maintenance SEED=" + seed + " N=1"));
    }
}
