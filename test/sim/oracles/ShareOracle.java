package sim.oracles;

import java.util.List;
import sim.SimHost;

/// The user's promise about a share: a service with one replica has one writer at any time. Each
/// host reaches the share, also while it is cut from the others, so all its containers write.
///
/// It sees only the engines. `prefix` begins the names of the service's containers.
public record ShareOracle(List<SimHost> hosts, String prefix) {
    /// Must be called whenever a container may have started.
    public void observe(SimHost changed) {
        List<String> writers =
                hosts.stream().flatMap(host -> host.engine.running(prefix).stream()).toList();
        Violation.unless(writers.size() <= 1,
                () -> writers + " write to one share, after a start on host " + changed.number);
    }
}
