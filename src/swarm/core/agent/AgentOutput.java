package swarm.core.agent;

import java.util.List;
import java.util.Optional;
import swarm.core.engine.EngineCall;
import swarm.core.model.Network;
import swarm.core.model.Node;
import swarm.core.protocol.AgentMessage;
import swarm.core.routes.RouteOutput;
import swarm.runtime.NodeTimeouts;

/// The outputs of an agent, in order. A [SaveQueue] decides which of them wait for the disk.
public sealed interface AgentOutput {
    /// Send on the newest link. Dropped if there is no link, because the agent sends again.
    record ToManager(AgentMessage.ToManager message) implements AgentOutput { }

    /// Make a call to the engine, concurrently with all others.
    record Call(long callId, EngineCall call) implements AgentOutput { }

    /// Replace the saved state with these bytes.
    record Save(byte[] state) implements AgentOutput { }

    /// Save the swarm's timeouts, which the next daemon needs before it reaches a manager.
    record SaveTimeouts(NodeTimeouts timeouts) implements AgentOutput { }

    /// Dial a manager now, and keep the present link until then. Try the named leader `to` first,
    /// otherwise another manager than last time.
    record Redial(String why, Optional<String> to) implements AgentOutput { }

    /// Keep a standby link to each other manager, for the next dial to use.
    record OpenStandbyLinks() implements AgentOutput { }

    /// The role that the node should have and the addresses of all managers, to be saved and
    /// applied.
    record RoleAndManagers(Node.Role role, List<String> managers) implements AgentOutput { }

    /// Change how this node routes the traffic of tasks.
    record Traffic(RouteOutput output) implements AgentOutput { }

    /// Ask the leader to release the addresses of these containers of users. Repeated if that is
    /// lost.
    record ReleaseAddresses(List<String> containers) implements AgentOutput { }

    /// Ask the leader to store the names and states of containers of users. Repeated if that is
    /// lost.
    record ReportAttached(List<Network.AttachmentStatus> statuses) implements AgentOutput { }

    /// An event for the log.
    record Event(AgentEvent event) implements AgentOutput { }
}
