package sim.worlds;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// Plays each trouble of slow hosts a few times. `make sim WORLD=slow` is the campaign.
final class SlowSimulationSlow {
    @Test void swarmWorksWhileHostsAreSlow() {
        LongStream.range(0, 4 * SlowWorld.Trouble.values().length).forEach(seed ->
                assertDoesNotThrow(() -> SlowWorld.run(seed),
                        "make sim WORLD=slow SEED=" + seed + " N=1"));
    }
}
