package swarm.node.recovery;

import java.io.IOException;
import java.util.Optional;
import java.util.TreeMap;
import swarm.ca.SigningKey;
import swarm.ca.SigningRequest;
import swarm.core.agent.ContainerLabels;
import swarm.core.engine.Container;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Service;
import swarm.core.model.Storage;
import swarm.core.store.View;
import swarm.core.volumes.RestoredHost;
import swarm.io.engine.Engine;
import swarm.node.membership.NodeContext;
import swarm.node.membership.NodeState;

/// Prepares the engine of a host on which a backup is restored. If the host has lost its state
/// directory, the containers of its former node may still run. No agent would ever stop them, and
/// their successors would write to the same volumes.
public final class FormerTasks {
    private FormerTasks() { }

    /// Stops and removes those containers, and returns the host with its volumes.
    ///
    /// @throws IOException if the former node has homes, and the engine fails
    public static RestoredHost clear(NodeContext context, View backup) throws IOException {
        RestoredHost bare = new RestoredHost(context.hostname(), new TreeMap<>());
        Optional<Node> former = bare.formerNode(backup);
        if (former.isEmpty() || backup.node(ownId(context)).isPresent()) {
            return bare;
        }
        try {
            removeContainers(context.engine(), former.get(), backup);
            EngineAnswer listed = perform(context.engine(), new EngineCall.ListVolumes());
            return listed instanceof EngineAnswer.Volumes(var volumes)
                    ? new RestoredHost(context.hostname(), volumes) : bare;
        } catch (IOException failed) {
            if (backup.slotRecordsOn(former.get().id()).isEmpty()) {
                return bare;
            }
            throw new IOException("cannot restore the swarm: this host had tasks with data, and "
                    + "its engine fails (" + failed.getMessage() + "); start the engine first");
        }
    }

    private static NodeId ownId(NodeContext context) throws IOException {
        SigningKey key = NodeState.key(context.files(), context.random());
        return new NodeId(SigningRequest.make(key, context.random()).nodeId());
    }

    private static void removeContainers(Engine engine, Node former, View backup)
            throws IOException {
        EngineAnswer listed = perform(engine, new EngineCall.ListContainers(ContainerLabels.LABEL,
                ContainerLabels.of(backup.cluster().orElseThrow().id(), former.id())));
        for (Container container : ((EngineAnswer.Listed) listed).containers()) {
            if (container.isTask()) {
                perform(engine, new EngineCall.Stop(container.id(), graceNs(container, backup)));
                perform(engine, new EngineCall.Remove(container.id()));
            }
        }
    }

    /// Only a task with data gets its grace period, because the containers stop one by one.
    private static long graceNs(Container container, View backup) {
        return backup.serviceNamed(container.name().split("\\.")[0]).map(Service::spec)
                .filter(spec -> Storage.of(spec.taskTemplate(), spec.labels()).hasData())
                .map(spec -> spec.taskTemplate().container().graceNs()).orElse(0L);
    }

    private static EngineAnswer perform(Engine engine, EngineCall call) throws IOException {
        EngineAnswer answer = engine.perform(call);
        if (answer instanceof EngineAnswer.Failed failed) {
            throw new IOException(failed.message());
        }
        return answer;
    }
}
