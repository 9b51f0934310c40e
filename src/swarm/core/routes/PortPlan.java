package swarm.core.routes;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import swarm.core.model.Backend;
import swarm.core.model.DataPath;
import swarm.core.model.NodeId;
import swarm.core.model.Peer;
import swarm.core.model.PortConfig;
import swarm.core.model.TaskId;

/// Decides how this node reaches the tasks behind each published port.
///
/// The daemon's proxy gets every port. The kernel takes a port over if it reaches all of its tasks,
/// apart from those on nodes that have fallen silent. So one task on an older node, or behind a
/// firewall that blocks the tunnel, leaves the port with the proxy.
///
/// @param self   this node, if it has the tunnel and other nodes lead ports into it
/// @param path   what this node has reported; empty for a node on a loopback address
/// @param local  the containers on this node, as the engine has shown them
record PortPlan(NodeId node, Optional<Peer> self, Optional<DataPath> path,
        SortedMap<NodeId, Peer> peers, SortedMap<TaskId, RouteTables.LocalTask> local,
        Paths paths) {
    private static final String LOOPBACK = "127.0.0.1";

    /// Returns a backend with the address and ports that the proxy connects to.
    Backend forProxy(Backend backend) {
        if (isLocal(backend)) {
            return local.containsKey(backend.task()) ? inContainer(backend)
                    : path.filter(own -> !own.addresses().contains(backend.address()))
                            .map(_ -> backend.at(LOOPBACK, PortConfig::targetPort)).orElse(backend);
        }
        return peer(backend).map(peer -> backend.at(self.isPresent() && peer.tunnel()
                && (peer.relayed() || paths.state(peer.node()) == Paths.State.UP)
                        ? peer.calledBy(self.get().number()) : peer.address(),
                PortConfig::targetPort)).orElse(backend);
    }

    private Backend inContainer(Backend backend) {
        TreeMap<String, Long> inside = containerPorts(backend.task());
        return backend.at(local.get(backend.task()).addresses().container(),
                port -> inside.getOrDefault(port.targetKey(), 0L));
    }

    /// Returns the ports that the kernel can forward.
    List<RouteTables.Port> forKernel(Collection<Backend> backends) {
        TreeMap<String, RouteTables.Port> ports = new TreeMap<>();
        TreeSet<String> proxied = new TreeSet<>();
        for (Backend backend : backends) {
            Paths.State state = isLocal(backend) ? Paths.State.UP : peer(backend)
                    .map(peer -> paths.state(peer.node())).orElse(Paths.State.NEVER);
            TreeMap<String, Long> inside = containerPorts(backend.task());
            for (PortConfig its : backend.published()) {
                RouteTables.Port port = ports.computeIfAbsent(its.publishedKey(),
                        _ -> new RouteTables.Port(its.publishedPort(), its.protocolOrTcp(),
                                backend.subnet(), new ArrayList<>()));
                if (state == Paths.State.NEVER) {
                    proxied.add(port.name());
                } else if (state == Paths.State.UP
                        && (!isLocal(backend) || inside.containsKey(its.targetKey()))) {
                    port.destinations().add(new RouteTables.Destination(
                            backend.node().orElse(node), its.targetPort()));
                }
            }
        }
        return ports.values().stream().filter(port -> !port.destinations().isEmpty()
                && !proxied.contains(port.name())).toList();
    }

    /// Whether the proxy of another node could not reach the task without the tunnel: its node is
    /// behind a NAT, or no longer has the address at which the engine has bound its ports.
    static boolean needsTunnel(Backend backend, SortedMap<NodeId, Peer> peers) {
        return backend.node().map(peers::get).filter(peer -> peer.tunnel()
                && (peer.relayed() || !peer.address().equals(backend.address()))).isPresent();
    }

    boolean isLocal(Backend backend) {
        return backend.node().map(node::equals).orElseGet(() ->
                path.filter(own -> own.address().equals(backend.address())).isPresent());
    }

    private Optional<Peer> peer(Backend backend) {
        return backend.node().map(peers::get).filter(peer -> peer.number() > 0);
    }

    /// Returns the ports in a local task's container, by the engine's ports. Those are the target
    /// ports of the task's backend.
    private TreeMap<String, Long> containerPorts(TaskId task) {
        TreeMap<String, Long> ports = new TreeMap<>();
        Optional.ofNullable(local.get(task)).ifPresent(known -> known.ports().forEach(port ->
                ports.put(port.publishedKey(), port.targetPort())));
        return ports;
    }
}
