package swarm.core.routes;

import java.util.List;
import swarm.core.model.NodeId;
import swarm.core.protocol.AgentMessage;
import swarm.json.JsonException;
import swarm.json.JsonView;
import swarm.json.RecordCodec;
import swarm.json.Since;

/// The stored form of [KnownRoutes], or of their changes. A daemon that starts while no manager
/// answers has its names and ports again from these.
@Since(3)
public record SavedRoutes(AgentMessage.Peers peers, AgentMessage.PortBackends backends,
        AgentMessage.Networks networks, List<RouteTables.LocalTask> local, List<NodeId> answered) {
    /// Parses the output of [#toBytes].
    ///
    /// @throws JsonException if the bytes are something else
    public static SavedRoutes fromBytes(byte[] saved) throws JsonException {
        return RecordCodec.fromBytes(SavedRoutes.class, saved);
    }

    public byte[] toBytes() {
        return RecordCodec.toBytes(this, JsonView.LOG);
    }
}
