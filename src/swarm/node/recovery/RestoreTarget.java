package swarm.node.recovery;

import java.io.IOException;
import java.util.Optional;
import java.util.TreeMap;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.store.View;
import swarm.core.volumes.RestoredHost;
import swarm.node.membership.NodeContext;

/// The host on which a backup is restored, and the node of the backup whose place it takes. A host
/// that still has its key stays the same node, and has no former one.
public record RestoreTarget(RestoredHost host, Optional<NodeId> former) {
    /// Reads the host's key and volumes.
    ///
    /// @throws IOException if the former node has homes, and the engine fails
    public static RestoreTarget read(NodeContext context, View backup) throws IOException {
        EngineAnswer answer = context.engine().perform(new EngineCall.ListVolumes());
        RestoredHost host = new RestoredHost(context.hostname(),
                answer instanceof EngineAnswer.Volumes(var listed) ? listed : new TreeMap<>());
        Optional<NodeId> former = SwarmRestore.keptNode(backup, context.files()).isPresent()
                ? Optional.empty() : host.formerNode(backup).map(Node::id);
        boolean hadData = former.filter(id -> !backup.slotRecordsOn(id).isEmpty()).isPresent();
        if (hadData && answer instanceof EngineAnswer.Failed failed) {
            throw new IOException("cannot restore the swarm: this host had tasks with data, and "
                    + "its engine fails (" + failed.message() + "); start the engine first");
        }
        return new RestoreTarget(host, former);
    }
}
