package swarm.core.routes;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import swarm.core.model.Cluster;
import swarm.core.model.Node;
import swarm.core.protocol.AgentMessage;
import swarm.core.store.View;

/// What one agent was sent about the networks of its host: first the complete state of each, then
/// the changes. A node is sent nothing about other networks.
final class SessionNetworks {
    /// The port of the tunnels between the nodes. (RFC 7348, section 5)
    private static final long VXLAN_PORT = 4_789;

    private final NetworkEndpoints endpoints;
    private final VirtualIps virtualIps;

    /// The ids of the networks that were sent. Hashed, because each change is compared with the
    /// networks of every node.
    private final Set<String> sent = new LinkedHashSet<>();

    /// The node as it was when its networks were checked last; empty before the first time.
    private Optional<Node> sentTo = Optional.empty();

    SessionNetworks(NetworkEndpoints endpoints, VirtualIps virtualIps) {
        this.endpoints = endpoints;
        this.virtualIps = virtualIps;
    }

    /// Returns the complete state. The agent drops every network that it does not name.
    AgentMessage.Networks all(Node node, View committed) {
        sent.clear();
        List<AgentMessage.NetworkUpdate> updates = updates(node, Collections.emptySortedMap());
        return new AgentMessage.Networks(true, port(committed), updates,
                addresses(updates, Collections.emptySortedMap()));
    }

    /// Returns the message with those of the changes that concern the node; empty if none does.
    Optional<AgentMessage.Networks> changes(Node node, View committed,
            RoutePublisher.Changes changes) {
        List<AgentMessage.NetworkUpdate> updates = updates(node, changes.networks());
        List<AgentMessage.VirtualIpUpdate> addresses = addresses(updates, changes.virtualIps());
        if (updates.isEmpty() && addresses.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new AgentMessage.Networks(false, port(committed), updates, addresses));
    }

    /// Returns all virtual addresses of the networks that `updates` has completely, and the changes
    /// of the host's other networks.
    private List<AgentMessage.VirtualIpUpdate> addresses(List<AgentMessage.NetworkUpdate> updates,
            Map<String, AgentMessage.VirtualIpUpdate> changes) {
        Map<String, AgentMessage.VirtualIpUpdate> addresses = new LinkedHashMap<>();
        Set<String> fewer = changes.size() < sent.size() ? changes.keySet() : sent;
        for (String network : fewer) {
            if (sent.contains(network) && changes.containsKey(network)) {
                addresses.put(network, changes.get(network));
            }
        }
        for (AgentMessage.NetworkUpdate update : updates) {
            if (update.network().isPresent()) {
                virtualIps.all(update.id()).ifPresent(all -> addresses.put(update.id(), all));
            }
        }
        return List.copyOf(addresses.values());
    }

    private List<AgentMessage.NetworkUpdate> updates(Node node,
            Map<String, AgentMessage.NetworkUpdate> changes) {
        List<AgentMessage.NetworkUpdate> updates = new ArrayList<>();
        Set<String> needed = endpoints.networksOf(node);
        for (String network : candidates(node, changes.keySet())) {
            if (!needed.contains(network)) {
                if (sent.remove(network)) {
                    updates.add(AgentMessage.NetworkUpdate.left(network));
                }
            } else if (sent.add(network)) {
                updates.add(endpoints.all(network));
            } else if (changes.containsKey(network)) {
                updates.add(changes.get(network));
            }
        }
        sentTo = Optional.of(node);
        return updates;
    }

    /// Returns the networks to check: the changed ones or those of the host, whichever are fewer.
    /// An unchanged node joins or leaves only a network that has changed.
    private Set<String> candidates(Node node, Set<String> changed) {
        if (changed.size() < sent.size() && sentTo.equals(Optional.of(node))) {
            return changed;
        }
        Set<String> own = new LinkedHashSet<>(sent);
        own.addAll(endpoints.networksOf(node));
        return own;
    }

    private static long port(View committed) {
        return committed.cluster().map(Cluster::dataPathPort).filter(chosen -> chosen > 0)
                .orElse(VXLAN_PORT);
    }
}
