package swarm.node.recovery;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import swarm.core.agent.ContainerLabels;
import swarm.core.engine.Container;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.store.View;
import swarm.core.volumes.RestoredHost;
import swarm.io.disk.StateDir;
import swarm.io.engine.docker.DockerEngine;
import swarm.node.membership.NodeContext;
import swarm.node.membership.NodeState;

/// Removes the containers that a host has run as an earlier node of the same swarm. They are left
/// if it has lost its state directory. No agent would ever stop them, and their successors would
/// write to the same volumes.
public record FormerTasks(NodeContext context) {
    /// How many containers are stopped and removed at the same time. Stops mostly wait.
    private static final int REMOVALS_MAX = 32;

    /// Clears the engine of a host that has joined or was restored.
    public void clearAfterJoin(NodeState self) throws IOException {
        remove(self.cluster(), Optional.of(self.node()), Optional.empty());
        context.files().remove(StateDir.JOINING);
    }

    /// Returns this host with its volumes.
    ///
    /// @throws IOException if the host's former node has homes, and the engine fails
    public RestoredHost restoredHost(View backup) throws IOException {
        try {
            if (perform(new EngineCall.ListVolumes()) instanceof EngineAnswer.Volumes(var listed)) {
                return new RestoredHost(context.hostname(), listed);
            }
        } catch (IOException failed) {
            refuseIfHostHadData(backup, failed);
        }
        return hostWithoutVolumes();
    }

    /// Clears the engine before a restored swarm starts, or leaves that to [#clearAfterJoin].
    ///
    /// @throws IOException if the host's former node has homes, and the engine fails
    public void clearForRestore(View backup) throws IOException {
        Optional<NodeId> self = SwarmRestore.keptNode(backup, context.files());
        try {
            remove(backup.cluster().orElseThrow().id(), self, formerNode(backup));
        } catch (IOException failed) {
            refuseIfHostHadData(backup, failed);
            context.files().replace(StateDir.JOINING, new byte[0]);
        }
    }

    private void refuseIfHostHadData(View backup, IOException engineError) throws IOException {
        if (formerNode(backup).filter(id -> !backup.slotRecordsOn(id).isEmpty()).isPresent()) {
            throw new IOException("cannot restore the swarm: this host had tasks with data, and "
                    + "its engine fails (" + engineError.getMessage()
                    + "); start the engine first");
        }
    }

    /// A host that still has its key stays the same node, and has no former one.
    private Optional<NodeId> formerNode(View backup) throws IOException {
        boolean hasItsKey = SwarmRestore.keptNode(backup, context.files()).isPresent();
        return hasItsKey ? Optional.empty() : hostWithoutVolumes().formerNode(backup).map(Node::id);
    }

    private RestoredHost hostWithoutVolumes() {
        return new RestoredHost(context.hostname(), new TreeMap<>());
    }

    /// Other daemons may share the engine, so a container must come from this state directory. One
    /// of version 0.6 does not say that, and is found only by the id of the `former` node.
    private void remove(String cluster, Optional<NodeId> self, Optional<NodeId> former)
            throws IOException {
        Optional<DockerEngine> docker = DockerEngine.of(context.engine());
        if (docker.isEmpty()) {
            return;
        }
        EngineAnswer listed = perform(new EngineCall.ListContainers(ContainerLabels.LABEL, ""));
        List<Container> found = new ArrayList<>();
        for (Container container : ((EngineAnswer.Listed) listed).containers()) {
            Optional<NodeId> owner = ContainerLabels.ownerIn(cluster, container);
            boolean ofOtherNode = owner.isPresent() && !owner.equals(self);
            boolean ofThisHost = owner.equals(former) || docker.get().hasCreated(container);
            if (container.isTask() && ofOtherNode && ofThisHost) {
                found.add(container);
            }
        }
        removeAll(found);
    }

    /// Tries every container, and then throws the first failure.
    private void removeAll(List<Container> containers) throws IOException {
        try (ExecutorService threads =
                Executors.newFixedThreadPool(REMOVALS_MAX, Thread.ofVirtual().factory())) {
            for (Future<?> result : threads.invokeAll(containers.stream().map(this::removal)
                    .toList())) {
                result.get();
            }
        } catch (ExecutionException failed) {
            throw new IOException(failed.getCause().getMessage(), failed.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }

    private Callable<EngineAnswer> removal(Container container) {
        return () -> {
            try {
                perform(new EngineCall.Stop(container.id(), Optional.empty()));
                return perform(new EngineCall.Remove(container.id()));
            } catch (IOException failed) {
                throw new IOException(container.name() + ": " + failed.getMessage(), failed);
            }
        };
    }

    private EngineAnswer perform(EngineCall call) throws IOException {
        EngineAnswer answer = context.engine().perform(call);
        if (answer instanceof EngineAnswer.Failed failed) {
            throw new IOException(failed.message());
        }
        return answer;
    }
}
