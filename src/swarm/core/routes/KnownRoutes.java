package swarm.core.routes;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import swarm.core.model.Backend;
import swarm.core.model.NodeId;
import swarm.core.model.Peer;
import swarm.core.model.TaskId;
import swarm.core.protocol.AgentMessage;
import swarm.core.store.SharedMap;

/// What a node knows of the routes: the sum of the managers' messages, and its own observations. It
/// is immutable, and its versions share what has not changed.
///
/// @param forwarding whether the kernels forward the swarm's published ports
/// @param port       the UDP port of the tunnels; 0 before the first message
/// @param networks   by id
/// @param local      the running containers on this node that have ports for other nodes
/// @param answered   the nodes that its tunnel reaches
public record KnownRoutes(SortedMap<NodeId, Peer> peers, boolean forwarding,
        SharedMap<TaskId, Backend> backends, long port, SharedMap<String, NetworkTable> networks,
        List<RouteTables.LocalTask> local, List<NodeId> answered) {
    public static final KnownRoutes NONE = new KnownRoutes(Collections.emptySortedMap(), false,
            SharedMap.empty(), 0, SharedMap.empty(), List.of(), List.of());

    /// Whether there is nothing worth saving.
    public boolean isEmpty() {
        return peers.isEmpty() && backends.isEmpty() && networks.isEmpty() && local.isEmpty();
    }

    /// Like `equals`, but it does not walk what the two have in common.
    public boolean isSameAs(KnownRoutes other) {
        return peers.equals(other.peers) && forwarding == other.forwarding && port == other.port
                && local.equals(other.local) && answered.equals(other.answered)
                && backends.since(other.backends).isEmpty()
                && networks.since(other.networks).isEmpty();
    }

    KnownRoutes with(AgentMessage.Peers message) {
        TreeMap<NodeId, Peer> now = message.all() ? new TreeMap<>() : new TreeMap<>(peers);
        message.gone().forEach(now::remove);
        message.peers().forEach(peer -> now.put(peer.node(), peer));
        return new KnownRoutes(Collections.unmodifiableSortedMap(now), message.forwarding(),
                backends, port, networks, local, answered);
    }

    KnownRoutes with(AgentMessage.PortBackends message) {
        SharedMap<TaskId, Backend> now = with(message.all() ? SharedMap.empty() : backends,
                message.backends(), message.gone());
        return new KnownRoutes(peers, forwarding, now, port, networks, local, answered);
    }

    /// Returns backends after a change.
    static SharedMap<TaskId, Backend> with(SharedMap<TaskId, Backend> before, List<Backend> changed,
            List<TaskId> gone) {
        SharedMap<TaskId, Backend> now = before;
        for (TaskId task : gone) {
            now = now.without(task);
        }
        for (Backend backend : changed) {
            now = now.with(backend.task(), backend);
        }
        return now;
    }

    /// On a new link, the changes of an unknown network may arrive before the complete state.
    KnownRoutes with(AgentMessage.Networks message) {
        SharedMap<String, NetworkTable> now = message.all() ? SharedMap.empty() : networks;
        for (AgentMessage.NetworkUpdate update : message.networks()) {
            if (update.left()) {
                now = now.without(update.id());
            } else if (update.network().isPresent()) {
                now = now.with(update.id(),
                        NetworkTable.of(update.network().get(), update.endpoints()));
            } else {
                now = now.withOptional(update.id(), now.find(update.id())
                        .map(table -> table.with(update.endpoints(), update.gone())));
            }
        }
        for (AgentMessage.VirtualIpUpdate update : message.virtualIps()) {
            now = now.withOptional(update.network(), now.find(update.network())
                    .map(table -> table.withAllocated(update)));
        }
        return new KnownRoutes(peers, forwarding, backends, message.port(), now, local, answered);
    }

    KnownRoutes withObserved(List<RouteTables.LocalTask> containers, List<NodeId> reached) {
        return new KnownRoutes(peers, forwarding, backends, port, networks, containers, reached);
    }

    /// Returns the routes after a result of [#saved] or [#since].
    public KnownRoutes with(SavedRoutes saved) {
        return with(saved.peers()).with(saved.backends()).with(saved.networks())
                .withObserved(saved.local(), saved.answered());
    }

    /// Returns all routes, to be saved.
    public SavedRoutes saved() {
        return since(NONE, true);
    }

    /// Returns the changes that lead from earlier routes to these.
    public SavedRoutes since(KnownRoutes before) {
        return since(before, false);
    }

    private SavedRoutes since(KnownRoutes before, boolean all) {
        var ports = backends.since(before.backends);
        var tables = networks.since(before.networks);
        return new SavedRoutes(new AgentMessage.Peers(all, peers.values().stream()
                        .filter(peer -> !peer.equals(before.peers.get(peer.node())))
                        .map(Peer::withoutDown).toList(),
                        before.peers.keySet().stream().filter(id -> !peers.containsKey(id))
                                .toList(), forwarding),
                new AgentMessage.PortBackends(all, changed(ports), gone(ports)),
                new AgentMessage.Networks(all, port,
                        tables.stream().flatMap(table -> update(table).stream()).toList(),
                        tables.stream().flatMap(table -> namesUpdate(table).stream()).toList()),
                local, answered);
    }

    /// Returns the change of a network's tasks; empty if they are the same.
    private static Optional<AgentMessage.NetworkUpdate> update(
            SharedMap.Difference<String, NetworkTable> change) {
        if (change.now().isEmpty()) {
            return Optional.of(AgentMessage.NetworkUpdate.left(change.key()));
        }
        NetworkTable now = change.now().get();
        Optional<NetworkTable> before = base(change, now);
        var tasks = now.endpoints()
                .since(before.map(NetworkTable::endpoints).orElseGet(SharedMap::empty));
        if (before.isPresent() && tasks.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new AgentMessage.NetworkUpdate(change.key(),
                before.isEmpty() ? Optional.of(now.network()) : Optional.empty(),
                changed(tasks), gone(tasks)));
    }

    /// Returns the change of the names that need no task; empty if they are the same.
    private static Optional<AgentMessage.VirtualIpUpdate> namesUpdate(
            SharedMap.Difference<String, NetworkTable> change) {
        if (change.now().isEmpty()) {
            return Optional.empty();
        }
        NetworkTable now = change.now().get();
        TreeMap<String, List<String>> added = new TreeMap<>();
        List<String> gone = new ArrayList<>();
        for (var address : now.services()
                .since(base(change, now).map(NetworkTable::services).orElseGet(SharedMap::empty))) {
            List<String> names = address.now().orElse(List.of());
            if (!names.isEmpty()) {
                added.put(address.key(), names);
            } else if (!address.before().orElse(List.of()).isEmpty()) {
                gone.add(address.key());
            }
        }
        var inStacks = now.reserved()
                .since(base(change, now).map(NetworkTable::reserved).orElseGet(SharedMap::empty));
        return added.isEmpty() && gone.isEmpty() && inStacks.isEmpty() ? Optional.empty()
                : Optional.of(new AgentMessage.VirtualIpUpdate(change.key(),
                        List.copyOf(added.keySet()), gone, added, changed(inStacks),
                        gone(inStacks)));
    }

    /// Returns the table that a change builds on; empty if the network itself is new or changed.
    private static Optional<NetworkTable> base(SharedMap.Difference<String, NetworkTable> change,
            NetworkTable now) {
        return change.before().filter(table -> table.network().equals(now.network()));
    }

    private static <K, V> List<V> changed(List<SharedMap.Difference<K, V>> changes) {
        return changes.stream().flatMap(change -> change.now().stream()).toList();
    }

    private static <K, V> List<K> gone(List<SharedMap.Difference<K, V>> changes) {
        return changes.stream().filter(change -> change.now().isEmpty())
                .map(SharedMap.Difference::key).toList();
    }
}
