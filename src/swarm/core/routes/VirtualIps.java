package swarm.core.routes;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import swarm.core.model.NameResolution;
import swarm.core.model.Network;
import swarm.core.model.Service;
import swarm.core.model.ServiceSpec;
import swarm.core.model.StoredObject;
import swarm.core.model.Task;
import swarm.core.model.VirtualIp;
import swarm.core.protocol.AgentMessage;
import swarm.core.store.StoreEvent;

/// The virtual addresses on each network, as committed. A service has its addresses also while it
/// has no task, and nodes then refuse its clients. It has its names then only by [NameResolution].
///
/// A removed address is refused too, until a container or another service gets it. Otherwise a
/// client that has missed its task's end would get no answer to its retransmissions. A new leader
/// does not know these addresses.
///
/// The updates also carry the [StackNames], which depend on no task either.
final class VirtualIps {
    /// The most removed addresses of one network. Each costs the nodes a rule.
    private static final int REMOVED_MAX = 64;

    /// By network id, each address with the names that always resolve to it. No network is empty.
    private final TreeMap<String, TreeMap<String, List<String>>> networks = new TreeMap<>();

    /// By network id, the removed addresses, oldest first.
    private final TreeMap<String, SequencedSet<String>> removed = new TreeMap<>();

    /// By network id, the addresses that have changed since `takeChanges`.
    private final TreeMap<String, TreeSet<String>> changed = new TreeMap<>();

    private final StackNames stackNames = new StackNames(this::onStackName);
    /// By network id, the names in stacks that have changed since `takeChanges`.
    private final TreeMap<String, TreeSet<String>> changedNames = new TreeMap<>();

    /// The complete state of networks that have not changed since it was last needed.
    private final TreeMap<String, AgentMessage.VirtualIpUpdate> complete = new TreeMap<>();

    void onCommitted(StoreEvent event) {
        switch (event) {
            case StoreEvent.Created(Service service) -> add(service);
            case StoreEvent.Updated(Service before, Service service) -> {
                stackNames.put(service);
                if (!before.endpoint().virtualIps().equals(service.endpoint().virtualIps())
                        || !names(before).equals(names(service))) {
                    remove(before);
                    add(service);
                }
            }
            case StoreEvent.Deleted(Service service) -> {
                stackNames.remove(service.id());
                remove(service);
            }
            case StoreEvent.Deleted(Network network) -> {
                networks.remove(network.id());
                removed.remove(network.id());
                complete.remove(network.id());
            }
            case StoreEvent.Created _, StoreEvent.Updated _ -> onHolder(event.object());
            case StoreEvent.Deleted _ -> { }
        }
    }

    private void onStackName(String network, String name) {
        changedNames.computeIfAbsent(network, _ -> new TreeSet<>()).add(name);
        changed.putIfAbsent(network, new TreeSet<>());
        complete.remove(network);
    }

    private void onHolder(StoredObject object) {
        switch (object) {
            case Task task when task.holdsAddresses() ->
                    task.networks().forEach(its -> release(its.network().id(), its.address()));
            case Network network ->
                    network.attachments().forEach(its -> release(network.id(), its.address()));
            case StoredObject _ -> { }
        }
    }

    private static List<List<String>> names(Service service) {
        return service.endpoint().virtualIps().stream().map(ip -> names(service, ip.networkId()))
                .toList();
    }

    /// Returns the names of a service that always resolve on a network.
    private static List<String> names(Service service, String network) {
        ServiceSpec spec = service.spec();
        return NameResolution.isAlways(spec)
                ? NetworkEndpoints.serviceNames(spec.name(), spec.taskTemplate(), network)
                : List.of();
    }

    void add(Service service) {
        stackNames.put(service);
        for (VirtualIp ip : service.endpoint().virtualIps()) {
            String network = ip.networkId();
            String address = service.virtualIp(network).orElseThrow();
            release(network, address);
            put(network, address, Optional.of(names(service, network)));
        }
    }

    private void remove(Service service) {
        for (VirtualIp ip : service.endpoint().virtualIps()) {
            String network = ip.networkId();
            String address = service.virtualIp(network).orElseThrow();
            put(network, address, Optional.of(List.of()));
            SequencedSet<String> all = removed.computeIfAbsent(network, _ -> new LinkedHashSet<>());
            all.add(address);
            if (all.size() > REMOVED_MAX) {
                release(network, all.getFirst());
            }
        }
    }

    /// Ends the refusal of an address, if it is a removed one.
    private void release(String network, String address) {
        if (removed.containsKey(network) && removed.get(network).remove(address)) {
            put(network, address, Optional.empty());
        }
    }

    private void put(String network, String address, Optional<List<String>> names) {
        var addresses = networks.computeIfAbsent(network, _ -> new TreeMap<>());
        names.ifPresentOrElse(its -> addresses.put(address, its), () -> addresses.remove(address));
        if (addresses.isEmpty()) {
            networks.remove(network);
        }
        changed.computeIfAbsent(network, _ -> new TreeSet<>()).add(address);
        complete.remove(network);
    }

    /// Returns all addresses and names of a network; empty if it has none.
    Optional<AgentMessage.VirtualIpUpdate> all(String network) {
        if (!networks.containsKey(network) && stackNames.on(network).isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(complete.computeIfAbsent(network, _ -> update(network,
                networks.getOrDefault(network, new TreeMap<>()).keySet(), stackNames.on(network))));
    }

    /// Returns the present state of some addresses, and of some names in stacks.
    private AgentMessage.VirtualIpUpdate update(String network, Set<String> addresses,
            Set<String> inStacks) {
        Set<String> reserved = stackNames.on(network);
        TreeMap<String, List<String>> owners = networks.getOrDefault(network, new TreeMap<>());
        TreeMap<String, List<String>> names = new TreeMap<>();
        addresses.stream().filter(owners::containsKey)
                .forEach(address -> names.put(address, owners.get(address)));
        return new AgentMessage.VirtualIpUpdate(network, List.copyOf(names.keySet()),
                addresses.stream().filter(address -> !names.containsKey(address)).toList(), names,
                inStacks.stream().filter(reserved::contains).toList(),
                inStacks.stream().filter(name -> !reserved.contains(name)).toList());
    }

    boolean hasChanged() {
        return !changed.isEmpty();
    }

    /// Returns the changes since the last call, by network id.
    Map<String, AgentMessage.VirtualIpUpdate> takeChanges() {
        Map<String, AgentMessage.VirtualIpUpdate> updates = new LinkedHashMap<>();
        changed.forEach((network, addresses) -> updates.put(network,
                update(network, addresses, changedNames.getOrDefault(network, new TreeSet<>()))));
        changed.clear();
        changedNames.clear();
        return updates;
    }
}
