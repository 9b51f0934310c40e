package swarm.core.decisions;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Service;
import swarm.core.model.SlotRecord;
import swarm.core.model.Task;
import swarm.core.store.Store;
import swarm.core.store.StoreEvent;
import swarm.core.store.View;
import swarm.runtime.LogLine;

/// Derives the leader's log lines from a committed entry. It keeps no state.
///
/// A line has names, states, counts and the leader's own messages. Of a spec it has only the image
/// and the replicas, and of a task's error only what `LoggedTask` allows.
public final class Decisions {
    private Decisions() { }

    /// Returns the lines in the order of the entry's changes.
    public static List<LogLine> of(Store.Applied applied) {
        List<LogLine> lines = new ArrayList<>();
        NodeLines nodes = new NodeLines(applied.view(), lines::add);
        ServiceLines services = new ServiceLines(applied.view(), lines::add);
        SlotLines slots = new SlotLines(applied.view(), lines::add);
        for (StoreEvent event : applied.events()) {
            switch (event) {
                case StoreEvent.Updated(Node old, Node node) -> nodes.onUpdated(old, node);
                case StoreEvent.Deleted(Node node) -> nodes.onDeleted(node);
                case StoreEvent.Created(Service service) -> services.onCreated(service);
                case StoreEvent.Updated(Service old, Service now) -> services.onUpdated(old, now);
                case StoreEvent.Deleted(Service service) -> services.onDeleted(service);
                case StoreEvent.Updated(Task old, Task task) -> slots.onTask(old, task);
                case StoreEvent.Created(SlotRecord slot) -> slots.onRecord(Optional.empty(), slot);
                case StoreEvent.Updated(SlotRecord old, SlotRecord slot) ->
                    slots.onRecord(old.roles(), slot);
                case StoreEvent _ -> { }
            }
        }
        return lines;
    }

    /// Returns a node's host name, or its id if it has not reported yet.
    public static String name(Node node) {
        String hostname = node.description().hostname();
        return hostname.isEmpty() ? node.key() : hostname;
    }

    /// Returns the name of a task's node: its id if it was removed, and "" if there is none.
    static String name(View view, Optional<NodeId> node) {
        return node.map(id -> view.node(id).map(Decisions::name).orElse(id.text())).orElse("");
    }
}
