package sim.worlds;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// Runs whole swarms through one period of faults each, and one of them twice.
/// `make sim WORLD=cluster` is the campaign.
final class ClusterSimulationSlow {
    /// A run always has at least one period of faults and the calm after it.
    private static final long ONE_FAULT_PERIOD = 1;
    private static final int DATA_SEEDS = 3;
    private static final long DATA_US = 600 * World.SECOND_US;

    @Test void everythingHolds() {
        run(1);
    }

    /// Among faults, a slot nearly always has a reason to leave its node.
    @Test void slotsStayWithTheirDataWithoutFaults() {
        for (long seed = 1; seed <= DATA_SEEDS; seed++) {
            ClusterWorld world = new ClusterWorld(seed);
            DataUser user = new DataUser(world, world.users, new SplittableRandom(seed));
            world.test("seed " + seed, () -> {
                world.begin();
                user.begin();
                world.time.runFor(DATA_US);
            });
            assertTrue(world.oracle.tasks() > 0, world.summary());
        }
    }

    /// The seed alone decides the history.
    @Test void oneSeedIsOneHistory() {
        assertEquals(run(2).summary(), run(2).summary());
    }

    private static ClusterWorld run(long seed) {
        ClusterWorld world = new ClusterWorld(seed);
        world.test("make sim WORLD=cluster SEED=" + seed + " N=1",
                () -> world.run(ONE_FAULT_PERIOD));
        assertTrue(world.faults.total() > 0 && world.oracle.tasks() > 0, world.summary());
        return world;
    }
}
