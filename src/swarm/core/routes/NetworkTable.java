package swarm.core.routes;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import swarm.core.model.Network;
import swarm.core.model.NetworkEndpoint;
import swarm.core.model.NodeId;
import swarm.core.model.TaskId;
import swarm.core.protocol.AgentMessage;
import swarm.core.store.SharedMap;

/// A network and all tasks on it, on whatever node they are. It is immutable. Its indexes follow
/// each change, so that no user has to walk a large network for one task.
///
/// - `addresses`: the endpoints by their address.
/// - `places`: the endpoints by [#place].
/// - `virtualIps`: the tasks that get clients, by virtual IP.
/// - `blocks`: the same tasks, by the first address in the /24 of their virtual IP.
/// - `attached`: the users' containers by node.
/// - `allocated`: the virtual IPs of all services, and some removed ones, each as its own key.
/// - `services`: at those whose names always resolve, the service's name and aliases. A leader of
///   version 0.12 sends those of all services.
/// - `reserved`: the [StackNames] as text, each as its own key.
public record NetworkTable(Network network, SharedMap<TaskId, NetworkEndpoint> endpoints,
        EndpointIndex addresses, EndpointIndex places, EndpointIndex virtualIps,
        EndpointIndex blocks, EndpointIndex attached, SharedMap<String, String> allocated,
        SharedMap<String, List<String>> services, SharedMap<String, String> reserved) {
    public static NetworkTable of(Network network, List<NetworkEndpoint> endpoints) {
        EndpointIndex addresses = new EndpointIndex(endpoint -> List.of(endpoint.address()));
        EndpointIndex places = new EndpointIndex(endpoint -> List.of(place(endpoint)));
        EndpointIndex virtualIps = new EndpointIndex(
                endpoint -> serves(endpoint) ? List.of(endpoint.virtualIp()) : List.of());
        EndpointIndex blocks = new EndpointIndex(
                endpoint -> serves(endpoint) ? List.of(block(endpoint.virtualIp())) : List.of());
        EndpointIndex attached = new EndpointIndex(
                endpoint -> endpoint.attached() ? List.of(endpoint.node().text()) : List.of());
        return new NetworkTable(network, SharedMap.empty(), addresses, places, virtualIps, blocks,
                attached, SharedMap.empty(), SharedMap.empty(), SharedMap.empty())
                .with(endpoints, List.of());
    }

    /// Returns the table after a change.
    public NetworkTable with(List<NetworkEndpoint> changed, List<TaskId> gone) {
        SharedMap<TaskId, NetworkEndpoint> now = endpoints;
        for (TaskId task : gone) {
            now = now.without(task);
        }
        for (NetworkEndpoint endpoint : changed) {
            now = now.with(endpoint.task(), endpoint);
        }
        List<SharedMap.Difference<TaskId, NetworkEndpoint>> changes = now.since(endpoints);
        return new NetworkTable(network, now, addresses.with(changes), places.with(changes),
                virtualIps.with(changes), blocks.with(changes), attached.with(changes), allocated,
                services, reserved);
    }

    /// Returns the table after services have got and lost virtual IPs and names.
    public NetworkTable withAllocated(AgentMessage.VirtualIpUpdate update) {
        SharedMap<String, String> now = allocated;
        SharedMap<String, List<String>> named = services;
        for (String address : update.gone()) {
            now = now.without(address);
            named = named.without(address);
        }
        for (String address : update.added()) {
            now = now.with(address, address);
            named = named.withOptional(address, Optional.ofNullable(update.names().get(address)));
        }
        return new NetworkTable(network, endpoints, addresses, places, virtualIps, blocks, attached,
                now, named, reservedAfter(update));
    }

    private SharedMap<String, String> reservedAfter(AgentMessage.VirtualIpUpdate update) {
        SharedMap<String, String> now = reserved;
        for (String name : update.released()) {
            now = now.without(name);
        }
        for (String name : update.reserved()) {
            now = now.with(name, name);
        }
        return now;
    }

    /// Returns the addresses whose endpoints or services differ from those of an earlier table.
    public List<String> addressesSince(NetworkTable before) {
        Stream<String> ofTasks = endpoints.since(before.endpoints).stream()
                .flatMap(SharedMap.Difference::values)
                .flatMap(endpoint -> Stream.of(endpoint.address(), endpoint.virtualIp()));
        Stream<String> ofServices =
                allocated.since(before.allocated).stream().map(SharedMap.Difference::key);
        return Stream.concat(ofTasks, ofServices).filter(address -> !address.isEmpty()).distinct()
                .toList();
    }

    /// Returns the addresses of all endpoints and services.
    public List<String> allAddresses() {
        return addressesSince(of(network, List.of()));
    }

    /// Returns the users' containers on a node.
    public List<NetworkEndpoint> attachments(NodeId node) {
        return attached.find(node.text());
    }

    /// Returns the task at an address. Of two, the one that serves counts, or else the one that has
    /// started. A slot's next task waits with the address of its predecessor, and an agent without
    /// a manager may start a task again whose address was assigned anew.
    public Optional<NetworkEndpoint> at(String address) {
        return addresses.find(address).stream()
                .reduce((first, later) -> later.running() || first.waiting() ? later : first);
    }

    /// Whether an endpoint is the one that counts [#at] its address.
    public boolean holdsAddress(NetworkEndpoint endpoint) {
        return at(endpoint.address()).equals(Optional.of(endpoint));
    }

    /// Returns a key that the endpoints with the same node and host share.
    public static String place(NetworkEndpoint endpoint) {
        return endpoint.host() + " " + endpoint.node();
    }

    /// Returns the first address in the /24 of an address.
    public static String block(String address) {
        return address.substring(0, address.lastIndexOf('.') + 1) + "0";
    }

    /// Returns the addresses of the running tasks behind a virtual address.
    public Stream<String> behind(String virtualIp) {
        return virtualIps.find(virtualIp).stream().map(NetworkEndpoint::address);
    }

    /// Whether an address is the virtual one of a service.
    public boolean isVirtual(String address) {
        return allocated.find(address).isPresent() || !virtualIps.find(address).isEmpty();
    }

    /// Returns those of a service's tasks that get new connections: the ones that are not on `lost`
    /// nodes, or all if that would leave none.
    public static List<NetworkEndpoint> reachable(List<NetworkEndpoint> tasks, List<NodeId> lost) {
        List<NetworkEndpoint> rest =
                tasks.stream().filter(task -> !lost.contains(task.node())).toList();
        return rest.isEmpty() ? tasks : rest;
    }

    static boolean serves(NetworkEndpoint endpoint) {
        return endpoint.running() && !endpoint.virtualIp().isEmpty();
    }

    @Override public boolean equals(Object other) {
        return this == other || other instanceof NetworkTable table
                && network.equals(table.network) && endpoints.size() == table.endpoints.size()
                && endpoints.since(table.endpoints).isEmpty()
                && allocated.since(table.allocated).isEmpty()
                && services.since(table.services).isEmpty()
                && reserved.since(table.reserved).isEmpty();
    }

    @Override public int hashCode() {
        return network.id().hashCode();
    }

    @Override public String toString() {
        return network.name() + endpoints;
    }
}
