package swarm.core.agent;

import java.util.List;
import java.util.Optional;
import swarm.core.engine.EngineCall;
import swarm.core.model.Backend;
import swarm.core.model.Network;
import swarm.core.model.Node;
import swarm.core.model.Peer;
import swarm.core.protocol.AgentMessage;
import swarm.core.routes.RouteTables;

/// The outputs of an agent, to be performed in the given order.
public sealed interface AgentOutput {
    /// Send on the newest link. Dropped if there is no link, because the agent sends again.
    record ToManager(AgentMessage.ToManager message) implements AgentOutput { }

    /// Make a call to the engine, concurrently with all others.
    record Call(long callId, EngineCall call) implements AgentOutput { }

    /// Replace the saved state with these bytes. They must be durable before the next output is
    /// performed.
    record Save(byte[] state) implements AgentOutput { }

    /// Dial a manager now, and keep the present link until then. Try the named leader `to` first,
    /// otherwise another manager than last time.
    record Redial(String why, Optional<String> to) implements AgentOutput { }

    /// Keep a standby link to each other manager, for the next dial to use.
    record OpenStandbyLinks() implements AgentOutput { }

    /// The role that the node should have and the addresses of all managers, to be saved and
    /// applied.
    record RoleAndManagers(Node.Role role, List<String> managers) implements AgentOutput { }

    /// Open exactly the published ports of these tasks, and have the proxy lead them there.
    record SetPorts(List<Backend> backends) implements AgentOutput { }

    /// Configure the kernel according to these tables, and then save `saved`.
    record SetRoutes(RouteTables tables, SavedRoutes saved) implements AgentOutput { }

    /// Find out which of the peers the tunnel reaches, and answer with [AgentInput.Probed].
    record Probe(Peer self, List<Peer> peers) implements AgentOutput { }

    /// Apply the tables to the bridges that exist now, and answer with
    /// [AgentInput.NetworksApplied], also if that has failed.
    record AwaitNetworks(long number) implements AgentOutput { }

    /// Ask the leader to release the addresses of these containers of users. Repeated if that is
    /// lost.
    record ReleaseAddresses(List<String> containers) implements AgentOutput { }

    /// Ask the leader to store the names and states of containers of users. Repeated if that is
    /// lost.
    record ReportAttached(List<Network.AttachmentStatus> statuses) implements AgentOutput { }

    /// An event for the log.
    record Event(AgentEvent event) implements AgentOutput { }
}
