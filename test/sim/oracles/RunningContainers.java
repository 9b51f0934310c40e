package sim.oracles;

import java.util.TreeMap;
import sim.SimHost;
import sim.worlds.ClusterWorld;
import swarm.core.engine.Container;

/// The containers that run while nothing changes, and how often each was started.
public record RunningContainers(TreeMap<String, Integer> starts) {
    public static RunningContainers of(ClusterWorld world) {
        TreeMap<String, Integer> starts = new TreeMap<>();
        for (SimHost host : world.hosts()) {
            for (Container container : host.engine.containers()) {
                if (container.alive()
                        && !container.name().startsWith(ClusterOracle.CRASHING_PREFIX)) {
                    starts.put(host.number + "/" + container.name(),
                            host.engine.starts(container.name()));
                }
            }
        }
        return new RunningContainers(starts);
    }

    /// Checks that a change of leader has restarted no healthy container.
    public void requireSame(RunningContainers after) {
        TreeMap<String, Integer> missing = new TreeMap<>(starts);
        missing.entrySet().removeAll(after.starts.entrySet());
        TreeMap<String, Integer> added = new TreeMap<>(after.starts);
        added.entrySet().removeAll(starts.entrySet());
        Violation.unless(missing.isEmpty() && added.isEmpty(),
                "a change of leader changed what runs: " + missing + ", then " + added);
    }
}
