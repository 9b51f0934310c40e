package swarm.core.routes;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import swarm.core.model.Backend;
import swarm.core.model.DataPath;
import swarm.core.model.Entrance;
import swarm.core.model.IpAddress;
import swarm.core.model.NodeId;
import swarm.core.model.Peer;
import swarm.core.model.PortConfig;
import swarm.core.model.TaskId;

/// Decides how this node reaches the tasks behind each published port.
///
/// The daemon's proxy gets every port. The kernel gets every port too, because the two are guarded
/// by different rules of the host's firewall. It does not try a second task, so it leaves out the
/// nodes that do not answer, unless the port has no others.
///
/// @param self   this node, if it has the tunnel and other nodes forward ports into it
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
        return backend.at(isTunnelled(backend) ? peer(backend).orElseThrow()
                .calledBy(self.orElseThrow().number()) : address(backend), PortConfig::targetPort);
    }

    /// Returns the entrances of this node's containers.
    SortedMap<TaskId, Entrance> entrances() {
        TreeMap<TaskId, Entrance> entrances = new TreeMap<>();
        local.forEach((id, task) -> entrances.put(id, new Entrance(
                Stream.concat(self.map(own -> own.calledBy(0)).stream(),
                        Stream.of(task.addresses().host())).filter(PortPlan::isRoutable).toList(),
                task.ports().stream().filter(port -> !port.onHost()).toList())));
        return entrances;
    }

    /// Whether a task on another node is reached through the tunnel. Otherwise it is reached at the
    /// node's own address, which may be open although the tunnel's port is closed.
    private boolean isTunnelled(Backend backend) {
        return self.isPresent() && peer(backend).filter(Peer::tunnel)
                .filter(peer -> paths.isUp(peer.node()) || needsTunnel(backend, peers)).isPresent();
    }

    private String address(Backend backend) {
        return peer(backend).map(Peer::address).orElse(backend.address());
    }

    private Backend inContainer(Backend backend) {
        TreeMap<String, Long> inside = containerPorts(backend.task());
        return backend.at(local.get(backend.task()).addresses().container(),
                port -> inside.getOrDefault(port.targetKey(), 0L));
    }

    /// Returns the ports of the backends that the kernel can reach.
    List<RouteTables.Port> forKernel(Collection<Backend> backends) {
        TreeMap<String, RouteTables.Port> answering = new TreeMap<>();
        TreeMap<String, RouteTables.Port> silent = new TreeMap<>();
        for (Backend backend : backends) {
            Optional<String> direct = isLocal(backend) || isTunnelled(backend) ? Optional.empty()
                    : Optional.of(address(backend));
            TreeMap<String, Long> inside = containerPorts(backend.task());
            for (PortConfig port : backend.published()) {
                if (isLocal(backend) ? inside.containsKey(port.targetKey())
                        : direct.map(PortPlan::isRoutable).orElse(true)) {
                    (answers(backend) ? answering : silent).computeIfAbsent(port.publishedKey(),
                            _ -> new RouteTables.Port(port.publishedPort(), port.protocolOrTcp(),
                                    backend.subnet(), new ArrayList<>()))
                            .destinations().add(new RouteTables.Destination(
                                    backend.node().orElse(node), port.targetPort(), direct));
                }
            }
        }
        silent.forEach(answering::putIfAbsent);
        return List.copyOf(answering.values());
    }

    /// Whether the kernel can forward a client with an IPv4 address to this address.
    static boolean isRoutable(String address) {
        return IpAddress.isV4(address) && !IpAddress.isLoopback(address);
    }

    /// A node without the tunnel is not probed; the managers withdraw its tasks when it is down.
    private boolean answers(Backend backend) {
        return isLocal(backend) || peer(backend).filter(Peer::tunnel)
                .map(peer -> paths.isUp(peer.node())).orElse(true);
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
