package swarm.core.routes;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import swarm.core.model.NetworkEndpoint;
import swarm.core.model.NodeId;
import swarm.core.model.TaskId;
import swarm.core.store.SharedMap;

/// What a node needs to know about all of its networks together. It follows their changes, so that
/// a message about one network does not walk hundreds of others.
final class Neighbours {
    private final NodeId self;

    /// For each node, the number of its endpoints on networks without encryption; never 0.
    private final TreeMap<NodeId, Integer> nodes = new TreeMap<>();
    /// The same for encrypted networks.
    private final TreeMap<NodeId, Integer> encrypted = new TreeMap<>();

    /// The users' containers on this node, by network id. No list is empty.
    private final TreeMap<String, List<NetworkEndpoint>> attached = new TreeMap<>();

    /// For each task on this node, the number of virtual addresses that it is behind; never 0.
    private final TreeMap<TaskId, Integer> serving = new TreeMap<>();

    Neighbours(NodeId self) {
        this.self = self;
    }

    /// Follows the networks from one version of the routes to the next. Returns whether the set of
    /// nodes may have changed.
    boolean follow(KnownRoutes before, KnownRoutes now) {
        boolean changed = false;
        for (var network : now.networks().since(before.networks())) {
            boolean plain = network.values().noneMatch(table -> table.network().encrypted());
            TreeMap<NodeId, Integer> counts = plain ? nodes : encrypted;
            for (var task : endpoints(network.now()).since(endpoints(network.before()))) {
                changed |= task.now().isPresent() && add(counts, task.now().get().node());
                changed |= task.before().isPresent() && remove(counts, task.before().get().node());
                task.now().filter(this::servesHere).ifPresent(_ -> add(serving, task.key()));
                task.before().filter(this::servesHere).ifPresent(_ -> remove(serving, task.key()));
            }
            attached.remove(network.key());
            network.now().map(table -> table.attachments(self)).filter(found -> !found.isEmpty())
                    .ifPresent(found -> attached.put(network.key(), found));
        }
        return changed;
    }

    private static SharedMap<TaskId, NetworkEndpoint> endpoints(Optional<NetworkTable> table) {
        return table.map(NetworkTable::endpoints).orElseGet(SharedMap::empty);
    }

    private boolean servesHere(NetworkEndpoint endpoint) {
        return endpoint.node().equals(self) && NetworkTable.serves(endpoint);
    }

    /// Counts an endpoint, and returns whether it is the key's first.
    private static <K> boolean add(TreeMap<K, Integer> counts, K key) {
        return counts.merge(key, 1, Integer::sum) == 1;
    }

    /// Returns whether the endpoint was the key's last.
    private static <K> boolean remove(TreeMap<K, Integer> counts, K key) {
        counts.merge(key, -1, Integer::sum);
        return counts.remove(key, 0);
    }

    /// Returns this node's tasks that are behind a virtual address.
    Set<TaskId> serving() {
        return serving.keySet();
    }

    /// Whether a node has a container on one of this node's networks without encryption.
    boolean contains(NodeId node) {
        return nodes.containsKey(node);
    }

    /// Whether a node has a container on any of this node's networks.
    boolean sharesNetwork(NodeId node) {
        return nodes.containsKey(node) || encrypted.containsKey(node);
    }

    /// Returns the users' containers on this node, once for each network that they are attached to.
    List<NetworkEndpoint> attachments() {
        return attached.values().stream().flatMap(List::stream).toList();
    }
}
