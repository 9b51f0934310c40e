package swarm.core.routes;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import swarm.core.model.Backend;
import swarm.core.model.NodeId;
import swarm.core.model.Peer;
import swarm.core.model.PortConfig;
import swarm.core.model.TaskId;
import swarm.core.store.SharedMap;

/// The results of the [PortPlan] for all published ports. A port is planned again only if one of
/// its tasks has changed, or something that all ports depend on.
final class PlannedPorts {
    /// The tasks behind each port, by its name (`8080/tcp`). No port is empty.
    private final TreeMap<String, TreeMap<TaskId, Backend>> ports = new TreeMap<>();

    /// The number of tasks behind ports on each node; never 0.
    private final TreeMap<NodeId, Integer> nodes = new TreeMap<>();

    /// The tasks that the proxy cannot reach without the tunnel.
    private final TreeSet<TaskId> tunnelled = new TreeSet<>();

    /// The ports to plan again.
    private final TreeSet<String> stale = new TreeSet<>();

    /// The backends as the proxy reaches them. Brought up to date by `plan`.
    private SharedMap<TaskId, Backend> proxied = SharedMap.empty();

    /// The ports that the kernel can forward, by name. Brought up to date by `plan`.
    private SharedMap<String, RouteTables.Port> forwarded = SharedMap.empty();

    /// Follows the backends and the peers from one version of the routes to the next.
    void follow(KnownRoutes before, KnownRoutes now) {
        for (var change : now.backends().since(before.backends())) {
            change.before().ifPresent(this::remove);
            change.now().ifPresent(backend -> add(backend, now.peers()));
        }
        if (!now.peers().equals(before.peers()) || now.forwarding() != before.forwarding()) {
            tunnelled.clear();
            now.backends().values().stream()
                    .filter(backend -> PortPlan.needsTunnel(backend, now.peers()))
                    .forEach(backend -> tunnelled.add(backend.task()));
            touchAll();
        }
    }

    private void add(Backend backend, SortedMap<NodeId, Peer> peers) {
        touch(backend);
        backend.published().forEach(port -> ports.computeIfAbsent(port.publishedKey(),
                _ -> new TreeMap<>()).put(backend.task(), backend));
        backend.node().ifPresent(node -> nodes.merge(node, 1, Integer::sum));
        if (PortPlan.needsTunnel(backend, peers)) {
            tunnelled.add(backend.task());
        }
    }

    private void remove(Backend backend) {
        touch(backend);
        backend.published().stream().map(PortConfig::publishedKey).distinct().forEach(port -> {
            ports.get(port).remove(backend.task());
            if (ports.get(port).isEmpty()) {
                ports.remove(port);
            }
        });
        backend.node().filter(node -> nodes.merge(node, -1, Integer::sum) == 0)
                .ifPresent(nodes::remove);
        tunnelled.remove(backend.task());
        proxied = proxied.without(backend.task());
    }

    /// Has the ports of a task planned again.
    void touch(Backend backend) {
        backend.published().forEach(port -> stale.add(port.publishedKey()));
    }

    void touchAll() {
        stale.addAll(ports.keySet());
    }

    /// Plans the ports that were touched.
    void plan(PortPlan plan) {
        TreeMap<TaskId, Backend> tasks = new TreeMap<>();
        for (String port : stale) {
            tasks.putAll(ports.getOrDefault(port, new TreeMap<>()));
            forwarded = forwarded.without(port);
        }
        for (Backend backend : tasks.values()) {
            proxied = proxied.with(backend.task(), plan.forProxy(backend));
        }
        for (RouteTables.Port port : plan.forKernel(tasks.values())) {
            forwarded = stale.contains(port.name()) ? forwarded.with(port.name(), port) : forwarded;
        }
        stale.clear();
    }

    boolean contains(String port) {
        return ports.containsKey(port);
    }

    SharedMap<TaskId, Backend> forProxy() {
        return proxied;
    }

    List<RouteTables.Port> forKernel() {
        return forwarded.values();
    }

    /// Returns all ports, without their destinations.
    List<RouteTables.Port> all() {
        List<RouteTables.Port> all = new ArrayList<>();
        ports.forEach((name, tasks) -> {
            Backend first = tasks.firstEntry().getValue();
            first.published().stream().filter(port -> port.publishedKey().equals(name)).limit(1)
                    .forEach(port -> all.add(new RouteTables.Port(port.publishedPort(),
                            port.protocolOrTcp(), first.subnet(), List.of())));
        });
        return all;
    }

    boolean anyNeedsTunnel() {
        return !tunnelled.isEmpty();
    }

    /// Returns the nodes that have tasks behind ports.
    SortedSet<NodeId> nodes() {
        return nodes.navigableKeySet();
    }
}
