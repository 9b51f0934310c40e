package swarm.core.routes;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import swarm.core.model.Service;
import swarm.core.model.ServiceId;
import swarm.core.protocol.AgentMessage;
import swarm.core.store.StoreEvent;

/// The virtual addresses on each network, as committed. A service has its addresses also while it
/// has no task, and nodes then refuse its clients.
final class VirtualIps {
    /// By network id, the service of each address. No network is empty.
    private final TreeMap<String, TreeMap<String, ServiceId>> networks = new TreeMap<>();

    /// By network id, the addresses that have changed since `takeChanges`.
    private final TreeMap<String, TreeSet<String>> changed = new TreeMap<>();

    /// The complete state of networks that have not changed since it was last needed.
    private final TreeMap<String, AgentMessage.VirtualIpUpdate> complete = new TreeMap<>();

    void onCommitted(StoreEvent event) {
        switch (event) {
            case StoreEvent.Created(Service service) -> add(service);
            case StoreEvent.Updated(Service before, Service service) -> {
                if (!before.endpoint().virtualIps().equals(service.endpoint().virtualIps())) {
                    remove(before);
                    add(service);
                }
            }
            case StoreEvent.Deleted(Service service) -> remove(service);
            case StoreEvent.Created _, StoreEvent.Updated _, StoreEvent.Deleted _ -> { }
        }
    }

    void add(Service service) {
        change(service, (addresses, address) -> addresses.put(address, service.id()));
    }

    private void remove(Service service) {
        change(service, (addresses, address) -> addresses.remove(address, service.id()));
    }

    /// Calls `edit` for each address of a service, with the addresses of its network.
    private void change(Service service, BiConsumer<TreeMap<String, ServiceId>, String> edit) {
        for (var ip : service.endpoint().virtualIps()) {
            String network = ip.networkId();
            String address = service.virtualIp(network).orElseThrow();
            edit.accept(networks.computeIfAbsent(network, _ -> new TreeMap<>()), address);
            if (networks.get(network).isEmpty()) {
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
        return Optional.of(complete.computeIfAbsent(network, _ -> new AgentMessage.VirtualIpUpdate(
                network, List.copyOf(networks.get(network).keySet()), List.of())));
    }

    boolean hasChanged() {
        return !changed.isEmpty();
    }

    /// Returns the changes since the last call, by network id.
    Map<String, AgentMessage.VirtualIpUpdate> takeChanges() {
        Map<String, AgentMessage.VirtualIpUpdate> updates = new LinkedHashMap<>();
        changed.forEach((network, addresses) -> {
            Set<String> now = networks.getOrDefault(network, new TreeMap<>()).keySet();
            updates.put(network, new AgentMessage.VirtualIpUpdate(network,
                    addresses.stream().filter(now::contains).toList(),
                    addresses.stream().filter(address -> !now.contains(address)).toList()));
        });
        changed.clear();
        return updates;
    }
}
