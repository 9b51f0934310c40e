package sim.worlds;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import sim.CountingLoader;
import sim.oracles.CostOracle;
import swarm.core.store.View;

/// Runs a swarm with a large [Site] through one period of faults, and counts what its managers
/// read.
final class SiteSimulationSoak {
    @Test void noStepOrRequestReadsTheWholeSite() {
        CountingLoader.call(SiteSimulationSoak.class, "run");
    }

    static void run() {
        long seed = ClusterWorld.SITE_EVERY;
        ClusterWorld world = ClusterWorld.of(seed);
        world.test("make sim WORLD=cluster SEED=" + seed + " N=1", () -> world.run(0));
        View view = world.leader().orElseThrow().view();
        for (List<?> all : List.of(view.tasks(), view.services())) {
            assertTrue(all.size() > CostOracle.STEP_READS_MAX, "a walk would pass a step's bound");
        }
        assertTrue(view.networks().size() > CostOracle.REQUEST_READS_MAX);
        assertTrue(world.costs.steps.highest() > 0 && world.costs.requests.highest() > 0,
                "nothing was counted: " + world.summary());
    }
}
