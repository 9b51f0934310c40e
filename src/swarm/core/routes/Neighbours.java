package swarm.core.routes;

import java.util.List;
import java.util.Optional;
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

    /// The users' containers on this node, by network id. No list is empty.
    private final TreeMap<String, List<NetworkEndpoint>> attached = new TreeMap<>();

    Neighbours(NodeId self) {
        this.self = self;
    }

    /// Follows the networks from one version of the routes to the next. Returns whether the set of
    /// nodes may have changed.
    boolean follow(KnownRoutes before, KnownRoutes now) {
        boolean changed = false;
        for (var network : now.networks().since(before.networks())) {
            for (var task : endpoints(network.now()).since(endpoints(network.before()))) {
                changed |= task.now().isPresent() && add(task.now().get().node());
                changed |= task.before().isPresent() && remove(task.before().get().node());
            }
            attached.remove(network.key());
            network.now().map(table -> table.attachments(self)).filter(found -> !found.isEmpty())
                    .ifPresent(found -> attached.put(network.key(), found));
        }
        return changed;
    }

    private static SharedMap<TaskId, NetworkEndpoint> endpoints(Optional<NetworkTable> table) {
        return table.filter(found -> !found.network().encrypted()).map(NetworkTable::endpoints)
                .orElseGet(SharedMap::empty);
    }

    /// Counts an endpoint, and returns whether it is the node's first.
    private boolean add(NodeId node) {
        return nodes.merge(node, 1, Integer::sum) == 1;
    }

    /// Returns whether the endpoint was the node's last.
    private boolean remove(NodeId node) {
        nodes.merge(node, -1, Integer::sum);
        return nodes.remove(node, 0);
    }

    /// Whether a node has a container on one of this node's networks without encryption.
    boolean contains(NodeId node) {
        return nodes.containsKey(node);
    }

    /// Returns the users' containers on this node, once for each network that they are attached to.
    List<NetworkEndpoint> attachments() {
        return attached.values().stream().flatMap(List::stream).toList();
    }
}
