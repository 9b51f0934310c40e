package swarm.core.routes;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import swarm.core.model.Network;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Service;
import swarm.core.model.StoredObject;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.protocol.AgentMessage;
import swarm.core.store.StoreEvent;
import swarm.core.store.View;

/// The leader's part of the routes. It follows the committed view, and knows which tasks serve each
/// published port and network, and which tasks must wait with their stop until no node routes to
/// them. [SessionRoutes] makes the messages for one agent from it.
///
/// It may need several steps to catch up with the view. Its state must not be sent before it has.
public final class RoutePublisher {
    /// The most objects that a step reads besides those that have changed. Each takes some
    /// tens of microseconds.
    private static final int READS_MAX = 250;

    private final StaleTasks stale = new StaleTasks();
    private final ServingTasks serving = new ServingTasks();
    final Withdrawals withdrawals = new Withdrawals();
    final Peers peers = new Peers();

    /// The tasks behind published ports.
    final Backends backends = new Backends();

    /// The tasks on the swarm's networks.
    final NetworkEndpoints endpoints = new NetworkEndpoints();
    final VirtualIps virtualIps = new VirtualIps();

    /// The objects of the leader's first view that are still to be read; no iterator is at its end.
    private final ArrayDeque<Iterator<? extends StoredObject>> unread = new ArrayDeque<>();

    /// What has changed between two calls of [#takeChanges]: the nodes, the tasks behind published
    /// ports, and by network id the tasks and the virtual addresses. All agents are sent the same
    /// objects.
    public record Changes(boolean peers, Optional<AgentMessage.PortBackends> backends,
            Map<String, AgentMessage.NetworkUpdate> networks,
            Map<String, AgentMessage.VirtualIpUpdate> virtualIps) {
        static final Changes NONE = new Changes(false, Optional.empty(),
                Collections.emptySortedMap(), Collections.emptySortedMap());

        boolean mayConcernNetworks() {
            return peers || !networks.isEmpty() || !virtualIps.isEmpty();
        }
    }

    public void onStart(View view) {
        Stream.of(view.services(), view.networks(), view.tasks()).filter(all -> !all.isEmpty())
                .forEach(all -> unread.add(all.iterator()));
    }

    public void onCommitted(StoreEvent event) {
        stale.onCommitted(event);
        withdrawals.onCommitted(event);
        peers.onCommitted(event);
        endpoints.onCommitted(event);
        virtualIps.onCommitted(event);
    }

    /// Applies the events since the last call, as far as one step may. Returns whether the state is
    /// that of the view now.
    public boolean refresh(View committed) {
        stale.takeChanged().forEach(task -> update(task, committed));
        for (int reads = 0; reads < READS_MAX && isBehind(); reads++) {
            if (unread.isEmpty()) {
                stale.read(committed).ifPresent(task -> refresh(task, committed));
            } else {
                readFirstView(committed);
            }
        }
        endpoints.refreshContainers(committed);
        return !isBehind();
    }

    boolean isBehind() {
        return !unread.isEmpty() || stale.anyUnread();
    }

    /// Reads one object. If it has changed since the first view, the committed one counts.
    private void readFirstView(View committed) {
        switch (unread.getFirst().next()) {
            case Service service -> committed.service(service.id()).ifPresent(now -> {
                peers.onService(now);
                virtualIps.add(now);
            });
            case Network network -> {
                endpoints.onStart(network);
                committed.network(network.id()).ifPresent(peers::onNetwork);
            }
            case Task task -> refresh(task, committed).ifPresent(withdrawals::onStart);
            case StoredObject _ -> { }
        }
        if (!unread.getFirst().hasNext()) {
            unread.removeFirst();
        }
    }

    /// Updates the routes of a task that may have any, and returns it as committed.
    private Optional<Task> refresh(Task task, View committed) {
        return ServingTasks.hasClients(task) && !task.state().terminal()
                ? update(task.id(), committed) : Optional.empty();
    }

    private Optional<Task> update(TaskId id, View committed) {
        Optional<Task> task = committed.task(id);
        Optional<Node> node = task.flatMap(committed::nodeOf);
        Optional<PlacedTask> placed = Optional.empty();
        if (node.isPresent() && !task.get().state().terminal()) {
            placed = Optional.of(new PlacedTask(task.get(), node.get(),
                    committed.service(task.get().serviceId())));
        }
        serving.update(id, placed).ifPresent(stale::add);
        boolean serves = serving.contains(id);
        backends.update(id, placed, serves);
        endpoints.update(id, placed, serves);
        return task;
    }

    /// Whether [#takeChanges] may return any.
    public boolean hasChanges() {
        return peers.mayHaveChanged() || backends.hasChanged() || endpoints.hasChanged()
                || virtualIps.hasChanged();
    }

    /// Returns the changes since the last call; empty if there are none. Every agent that has the
    /// earlier state must be sent them before the next [#refresh].
    public Optional<Changes> takeChanges(View committed) {
        return Optional.of(new Changes(peers.refresh(committed), backends.takeChanges(),
                endpoints.takeChanges(), virtualIps.takeChanges()))
                .filter(changes -> !changes.equals(Changes.NONE));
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
