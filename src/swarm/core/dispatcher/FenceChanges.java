package swarm.core.dispatcher;

import java.util.List;
import java.util.TreeSet;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Service;
import swarm.core.model.ServiceId;
import swarm.core.model.ServiceSpec;
import swarm.core.model.Storage;
import swarm.core.model.StoredObject;
import swarm.core.model.Task;
import swarm.core.model.Volume;
import swarm.core.store.StoreEvent;
import swarm.core.store.View;

/// Finds the nodes whose [swarm.core.model.Fence]s may have changed.
final class FenceChanges {
    /// The services with a mount or a label for data, which alone can have fences.
    private final TreeSet<ServiceId> candidates = new TreeSet<>();
    /// Those whose tasks have to be looked at, and the nodes that are known already.
    private final TreeSet<ServiceId> services = new TreeSet<>();
    private final TreeSet<NodeId> nodes = new TreeSet<>();

    void onService(Service service) {
        ServiceSpec spec = service.spec();
        boolean mayHaveData = !spec.taskTemplate().mounts().isEmpty()
                || spec.labels().containsKey(Storage.LABEL);
        if (mayHaveData && !service.isGlobal()) {
            candidates.add(service.id());
        }
    }

    void onCommitted(StoreEvent event) {
        switch (event) {
            case StoreEvent.Deleted(Service service) -> candidates.remove(service.id());
            case StoreEvent.Updated(Task before, Task task) when Storage.concerns(task)
                    && (before.desiredState() != task.desiredState()
                            || !before.nodeId().equals(task.nodeId())) ->
                task.nodeId().ifPresent(nodes::add);
            case StoreEvent.Updated(Node before, Node node) when isAlike(before, node) -> { }
            case StoreEvent _ -> onObject(event.object());
        }
    }

    private static boolean isAlike(Node before, Node node) {
        return before.spec().equals(node.spec()) && before.hasOwnTunnel() == node.hasOwnTunnel()
                && before.description().engine().equals(node.description().engine());
    }

    private void onObject(StoredObject object) {
        switch (object) {
            case Service service -> {
                onService(service);
                services.add(service.id());
            }
            case Node _ -> services.addAll(candidates);
            case Volume volume when volume.driver().filter(Volume.Driver::shared).isPresent() ->
                nodes.add(volume.node());
            case StoredObject _ -> { }
        }
    }

    /// Returns the nodes since the last call.
    List<NodeId> take(View committed) {
        services.stream().filter(candidates::contains).flatMap(id -> committed.tasksOf(id).stream())
                .filter(Task::wanted).forEach(task -> task.nodeId().ifPresent(nodes::add));
        List<NodeId> taken = List.copyOf(nodes);
        services.clear();
        nodes.clear();
        return taken;
    }
}
