package swarm.core.routes;

import java.util.List;
import swarm.core.model.Backend;
import swarm.core.model.Peer;

/// The outputs of [NodeRoutes], which the packages of `net` perform in the given order.
public sealed interface RouteOutput {
    /// Open exactly the published ports of these tasks, and have the proxy forward them there.
    record SetPorts(List<Backend> backends) implements RouteOutput { }

    /// Configure the kernel according to these tables, and then save `saved`.
    record SetRoutes(RouteTables tables, SavedRoutes saved) implements RouteOutput { }

    /// Find out which of the peers the tunnel reaches, and answer with `AgentInput.Probed`.
    record Probe(Peer self, List<Peer> peers) implements RouteOutput { }

    /// Apply the tables to the bridges that exist now, and answer with
    /// `AgentInput.NetworksApplied`, also if that has failed.
    record AwaitNetworks(long number) implements RouteOutput { }
}
