package swarm.core.routes;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeSet;
import swarm.core.model.Backend;
import swarm.core.model.NodeId;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.store.StoreEvent;
import swarm.core.store.View;

/// The leader's part of the routes. It follows the committed view, and knows which tasks serve each
/// published port and network, and which tasks must wait with their stop until no node routes to
/// them. [SessionRoutes] makes the messages for one agent from it.
public final class RoutePublisher {
    private final ServingTasks serving = new ServingTasks();
    final Withdrawals withdrawals = new Withdrawals();
    final Peers peers = new Peers();
    /// The tasks behind published ports.
    final TaskIndex<Backend> backends = Backends.index(serving);
    /// The tasks on the swarm's networks.
    final NetworkEndpoints endpoints = new NetworkEndpoints(serving);

    /// What has changed since the last [#refresh]: the nodes, the tasks behind published ports, and
    /// the tasks on networks, by network id.
    public record Changes(boolean peers, List<TaskId> backends,
            SortedMap<String, TreeSet<TaskId>> endpoints) {
        public boolean isEmpty() {
            return !peers && backends.isEmpty() && endpoints.isEmpty();
        }
    }

    public void onStart(View view) {
        serving.onStart(view);
        withdrawals.onStart(view);
        backends.onStart(view);
        endpoints.onStart(view);
    }

    public void onCommitted(StoreEvent event) {
        serving.onCommitted(event);
        withdrawals.onCommitted(event);
        peers.onCommitted(event);
        backends.onCommitted(event);
        endpoints.onCommitted(event);
    }

    /// Applies the events since the last call.
    public Changes refresh(View committed) {
        boolean peersChanged = peers.refresh(committed);
        for (Task task : serving.refresh(committed)) {
            backends.touch(task);
            endpoints.touch(task);
        }
        return new Changes(peersChanged,
                backends.refresh(committed).stream().map(TaskIndex.Changed::task).toList(),
                endpoints.refresh(committed));
    }

    /// Whether a task waits with its stop until the agents have confirmed a round.
    public boolean awaitsConfirmations() {
        return withdrawals.anyHeld();
    }

    /// Lets the tasks stop that waited for the rounds up to `settled`. Returns their nodes.
    public List<NodeId> release(long settled) {
        return withdrawals.release(settled);
    }
}
