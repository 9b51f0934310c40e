package swarm.core.routes;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import swarm.core.model.Backend;
import swarm.core.model.Entrance;
import swarm.core.model.Peer;
import swarm.core.model.TaskId;
import swarm.core.store.SharedMap;

/// The outputs of [NodeRoutes], which the packages of `net` perform in the given order.
public sealed interface RouteOutput {
    /// Open exactly the published ports of these tasks, and have the proxy forward them there.
    /// With `kernelOnly` it refuses the clients that the kernel is to forward.
    record SetPorts(SharedMap<TaskId, Backend> byTask, SortedMap<TaskId, Entrance> entrances,
            boolean kernelOnly) implements RouteOutput { }

    /// Configure the kernel according to these tables, and then save `known`. Then end the
    /// connections to tasks that are gone, unless `live` is empty.
    record SetRoutes(RouteTables tables, KnownRoutes known, Optional<LiveTasks> live)
            implements RouteOutput { }

    /// Save the owners of this node's ports, before a container gets one.
    record SaveNumbers(PortNumbers.Saved saved) implements RouteOutput { }

    /// Find out which of the peers the tunnel reaches, and answer with `AgentInput.Probed`.
    record Probe(Peer self, List<Peer> peers) implements RouteOutput { }

    /// Find out which of the peers' hosts are up, and answer with `AgentInput.HostsProbed`.
    record ProbeHosts(Peer self, List<Peer> peers) implements RouteOutput { }

    /// The same, whatever runs on these hosts. Answer with `AgentInput.HostsCounted`.
    record CountHosts(Peer self, List<Peer> peers) implements RouteOutput { }

    /// Apply the tables to the bridges that exist now, and answer with
    /// `AgentInput.NetworksApplied`, also if that has failed.
    record AwaitNetworks(long number) implements RouteOutput { }
}
