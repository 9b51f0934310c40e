package swarm.core.routes;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import swarm.core.model.Cluster;
import swarm.core.model.TaskId;
import swarm.core.protocol.AgentMessage;
import swarm.core.store.View;

/// What one agent was sent about the networks of its host: first the complete state of each, then
/// the changes. A node is sent nothing about other networks.
final class SessionNetworks {
    /// The port of the tunnels between the nodes. (RFC 7348, section 5)
    private static final long VXLAN_PORT = 4_789;

    /// The ids of the networks that were sent.
    private final TreeSet<String> sent = new TreeSet<>();
    /// By network id, the tasks to send: of networks that were sent, or that the host now needs.
    private final TreeMap<String, TreeSet<TaskId>> changed = new TreeMap<>();

    /// Records the changed endpoints that concern a host whose tasks are on the networks `needed`.
    void changed(SortedMap<String, TreeSet<TaskId>> endpoints, Set<String> needed) {
        endpoints.forEach((network, tasks) -> {
            if (sent.contains(network) || needed.contains(network)) {
                changed.computeIfAbsent(network, _ -> new TreeSet<>()).addAll(tasks);
            }
        });
    }

    boolean pending() {
        return !changed.isEmpty();
    }

    /// Returns the message to send before the assignments that need it; empty if nothing changed.
    /// With `all` it is complete: the agent drops every network that it does not name.
    Optional<AgentMessage.ToAgent> message(View committed, NetworkEndpoints endpoints,
            Set<String> needed, boolean all) {
        if (all) {
            sent.clear();
        } else if (changed.isEmpty()) {
            return Optional.empty();
        }
        List<AgentMessage.NetworkUpdate> updates = new ArrayList<>();
        for (String network : needed) {
            if (!sent.contains(network)) {
                updates.add(endpoints.all(network));
            } else if (changed.containsKey(network)) {
                updates.add(endpoints.changes(network, changed.get(network)));
            }
        }
        sent.stream().filter(network -> !needed.contains(network)).forEach(network ->
                updates.add(AgentMessage.NetworkUpdate.left(network)));
        changed.clear();
        sent.clear();
        sent.addAll(needed);
        long port = committed.cluster().map(Cluster::dataPathPort).filter(chosen -> chosen > 0)
                .orElse(VXLAN_PORT);
        return Optional.of(new AgentMessage.Networks(all, port, updates));
    }
}
