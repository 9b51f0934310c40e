package sim.worlds;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import run.TestPaths;

/// Runs whole clusters through periods of faults, seed by seed; `make sim` gives each ten minutes.
/// `make sim SEED=… N=1` repeats a seed that fails. It is then added to seeds.txt with its story.
final class RaftSimulationSlow {
    private static final int SEEDS = 50;

    /// A run always has at least 30 to 60 bad seconds and the calm after them.
    private static final long ONE_FAULT_PERIOD = 1;

    @Test void everythingHoldsInAllSeeds() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            run(seed, ONE_FAULT_PERIOD);
        }
    }

    @Test void everythingHoldsInSeedsThatOnceFailed() throws IOException {
        Path file = TestPaths.dir().resolve("sim", "seeds.txt");
        Files.readAllLines(file).stream().filter(line -> !line.startsWith("#") && !line.isBlank())
                .forEach(line -> run(Long.parseLong(line.split(" ")[0]), 600));
    }

    /// The seed alone decides the history, and one run has enough events and faults to be useful.
    @Test void oneSeedIsOneHistory() {
        RaftWorld first = run(7, 600);
        String summary = first.summary();
        assertEquals(summary, run(7, 600).summary());
        assertTrue(first.time.executed() >= 5000, summary);
        assertTrue(first.faults.total() >= 20 && first.faults.counts().size() >= 6, summary);
        assertTrue(first.leaders >= 2 && first.ms() >= 600_000, summary);
    }

    private static RaftWorld run(long seed, long virtualSeconds) {
        RaftWorld world = new RaftWorld(seed);
        world.test("make sim SEED=" + seed + " N=1", () -> world.run(virtualSeconds));
        return world;
    }
}
