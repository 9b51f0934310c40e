package swarm.core.routes;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import swarm.core.model.NetworkAttachment;
import swarm.core.model.Service;
import swarm.core.model.ServiceId;
import swarm.core.protocol.AgentMessage;
import swarm.core.store.StoreEvent;

/// The virtual addresses on each network, as committed. A service has its addresses and names also
/// while it has no task, and nodes then refuse its clients.
final class VirtualIps {
    private record Owner(ServiceId service, List<String> names) { }

    /// By network id, the service of each address. No network is empty.
    private final TreeMap<String, TreeMap<String, Owner>> networks = new TreeMap<>();

    /// By network id, the addresses that have changed since `takeChanges`.
    private final TreeMap<String, TreeSet<String>> changed = new TreeMap<>();

    /// The complete state of networks that have not changed since it was last needed.
    private final TreeMap<String, AgentMessage.VirtualIpUpdate> complete = new TreeMap<>();

    void onCommitted(StoreEvent event) {
        switch (event) {
            case StoreEvent.Created(Service service) -> add(service);
            case StoreEvent.Updated(Service before, Service service) -> {
                if (!before.endpoint().virtualIps().equals(service.endpoint().virtualIps())
                        || !attachments(before).equals(attachments(service))) {
                    remove(before);
                    add(service);
                }
            }
            case StoreEvent.Deleted(Service service) -> remove(service);
            case StoreEvent.Created _, StoreEvent.Updated _, StoreEvent.Deleted _ -> { }
        }
    }

    private static List<NetworkAttachment> attachments(Service service) {
        return service.spec().taskTemplate().networks();
    }

    void add(Service service) {
        change(service, true);
    }

    private void remove(Service service) {
        change(service, false);
    }

    private void change(Service service, boolean exists) {
        for (var ip : service.endpoint().virtualIps()) {
            String network = ip.networkId();
            String address = service.virtualIp(network).orElseThrow();
            TreeMap<String, Owner> owners = networks.computeIfAbsent(network, _ -> new TreeMap<>());
            if (exists) {
                owners.put(address, new Owner(service.id(), NetworkEndpoints.serviceNames(
                        service.spec().name(), service.spec().taskTemplate(), network)));
            } else if (owners.containsKey(address)
                    && owners.get(address).service().equals(service.id())) {
                owners.remove(address);
            }
            if (owners.isEmpty()) {
                networks.remove(network);
            }
            changed.computeIfAbsent(network, _ -> new TreeSet<>()).add(address);
            complete.remove(network);
        }
    }

    /// Returns all addresses of a network; empty if it has none.
    Optional<AgentMessage.VirtualIpUpdate> all(String network) {
        if (!networks.containsKey(network)) {
            return Optional.empty();
        }
        return Optional.of(complete.computeIfAbsent(network,
                _ -> update(network, networks.get(network).keySet())));
    }

    /// Returns the present state of some addresses.
    private AgentMessage.VirtualIpUpdate update(String network, Set<String> addresses) {
        TreeMap<String, Owner> owners = networks.getOrDefault(network, new TreeMap<>());
        TreeMap<String, List<String>> names = new TreeMap<>();
        addresses.stream().filter(owners::containsKey)
                .forEach(address -> names.put(address, owners.get(address).names()));
        return new AgentMessage.VirtualIpUpdate(network, List.copyOf(names.keySet()),
                addresses.stream().filter(address -> !names.containsKey(address)).toList(), names);
    }

    boolean hasChanged() {
        return !changed.isEmpty();
    }

    /// Returns the changes since the last call, by network id.
    Map<String, AgentMessage.VirtualIpUpdate> takeChanges() {
        Map<String, AgentMessage.VirtualIpUpdate> updates = new LinkedHashMap<>();
        changed.forEach((network, addresses) -> updates.put(network, update(network, addresses)));
        changed.clear();
        return updates;
    }
}
