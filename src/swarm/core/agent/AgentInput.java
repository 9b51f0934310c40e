package swarm.core.agent;

import java.util.List;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineEvent;
import swarm.core.model.DataPath;
import swarm.core.model.NodeId;
import swarm.core.model.Problem;
import swarm.core.model.TlsInfo;
import swarm.core.protocol.AgentMessage;
import swarm.core.routes.SavedRoutes;
import swarm.runtime.NodeTimeouts;

/// The inputs of an agent.
public sealed interface AgentInput {
    /// The deadline has come, or there is no other input.
    record Tick() implements AgentInput { }

    /// A message from the manager at the other end of the newest link.
    record FromManager(AgentMessage.ToAgent message) implements AgentInput { }

    /// A link to a manager was opened. It replaces an older one.
    record LinkUp() implements AgentInput { }

    /// The link was closed, or none could be opened.
    record LinkDown(String why) implements AgentInput { }

    /// The standby link to a manager is open, or its dial has failed.
    record StandbyDialed(String addr, boolean open) implements AgentInput { }

    /// The last [AgentOutput.SaveTimeouts] of an earlier daemon.
    record TimeoutsRestored(NodeTimeouts timeouts) implements AgentInput { }

    /// The disk has written a batch of the [SaveQueue].
    record Saved() implements AgentInput { }

    /// A call to the engine ended.
    record CallFinished(long callId, EngineAnswer answer) implements AgentInput { }

    /// The answer to [AgentOutput.AwaitNetworks].
    record NetworksApplied(long number) implements AgentInput { }

    /// The answer to [AgentOutput.Probe]. The `filtered` nodes did not answer, although the tunnel
    /// carries packets to them and back.
    record Probed(List<NodeId> answered, List<NodeId> filtered) implements AgentInput { }

    /// The answer to `RouteOutput.ProbeHosts`: the nodes whose hosts are up.
    record HostsProbed(List<NodeId> up) implements AgentInput { }

    /// The number of hosts that have answered `RouteOutput.CountHosts`.
    record HostsCounted(int answered) implements AgentInput { }

    /// The host's addresses and MTU as they are now.
    record DataPathRead(DataPath path) implements AgentInput { }

    /// The host has got the programs that it lacked to configure networks.
    record NetworksUsable() implements AgentInput { }

    /// The tables that were saved before the daemon was started. Comes before any message.
    record RoutesRestored(SavedRoutes routes) implements AgentInput { }

    /// The node has another certificate, or trusts another root.
    record CertificateChanged(TlsInfo tlsInfo) implements AgentInput { }

    /// A part of the node has a problem of this kind, which replaces the last one. An empty cause
    /// says that it is over.
    record ProblemChanged(Problem problem) implements AgentInput { }

    /// The daemon is about to stop in order, and its containers are to go on. The agent announces
    /// that to the managers, and answers with [AgentEvent.ReadyToStop].
    record AnnounceStop() implements AgentInput { }

    /// An event that the engine reported.
    record FromEngine(EngineEvent event) implements AgentInput { }
}
