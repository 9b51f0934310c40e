package swarm.core.routes;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import swarm.core.model.Network;
import swarm.core.model.NetworkEndpoint;
import swarm.core.model.NodeId;
import swarm.core.model.TaskId;

/// A network and all tasks on it, on whatever node they are.
public record NetworkTable(Network network, SortedMap<TaskId, NetworkEndpoint> endpoints) {
    public NetworkTable {
        endpoints = Collections.unmodifiableSortedMap(endpoints);
    }

    public static NetworkTable of(Network network, List<NetworkEndpoint> endpoints) {
        return new NetworkTable(network, new TreeMap<>()).with(endpoints, List.of());
    }

    /// Returns the users' containers on a node, once for each network that they are attached to.
    public static List<NetworkEndpoint> attachments(Collection<NetworkTable> tables, NodeId node) {
        return tables.stream().flatMap(table -> table.endpoints().values().stream())
                .filter(endpoint -> endpoint.attached() && endpoint.node().equals(node)).toList();
    }

    /// Returns the table after a change.
    public NetworkTable with(List<NetworkEndpoint> changed, List<TaskId> gone) {
        TreeMap<TaskId, NetworkEndpoint> now = new TreeMap<>(endpoints);
        gone.forEach(now::remove);
        changed.forEach(endpoint -> now.put(endpoint.task(), endpoint));
        return new NetworkTable(network, now);
    }

    /// Returns the tasks by address. If two have the same one, that is because an agent without a
    /// manager has started a task again whose address was assigned anew; the running task counts.
    public SortedMap<String, NetworkEndpoint> byAddress() {
        TreeMap<String, NetworkEndpoint> addresses = new TreeMap<>();
        for (NetworkEndpoint endpoint : endpoints.values()) {
            if (endpoint.running() || !addresses.containsKey(endpoint.address())) {
                addresses.put(endpoint.address(), endpoint);
            }
        }
        return addresses;
    }

    /// Returns the addresses of the running tasks behind each virtual address.
    public SortedMap<String, List<String>> byVirtualIp() {
        TreeMap<String, List<String>> services = new TreeMap<>();
        for (NetworkEndpoint endpoint : endpoints.values()) {
            if (endpoint.running() && !endpoint.virtualIp().isEmpty()) {
                services.computeIfAbsent(endpoint.virtualIp(), _ -> new ArrayList<>())
                        .add(endpoint.address());
            }
        }
        return services;
    }
}
