package swarm.core.routes;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import swarm.core.model.Network;
import swarm.core.model.NetworkEndpoint;
import swarm.core.model.NodeId;
import swarm.core.model.Peer;
import swarm.core.model.PortAddresses;
import swarm.core.model.PortConfig;
import swarm.core.model.Subnet;
import swarm.core.model.TaskId;

/// All that a node's kernel has to know, as the agent has decided it.
///
/// @param port       the UDP port of the tunnels
/// @param owner      true if this daemon keeps the rules and devices that a machine has only once.
///                   The daemons of a test lab do not.
/// @param peers      all nodes, this one too; none if this node has no data path
/// @param forwarding present if the node has the tunnel for published ports
public record RouteTables(NodeId node, long port, boolean owner, SortedMap<NodeId, Peer> peers,
        Optional<Forwarding> forwarding, List<NetworkTable> networks, Unforwarded unforwarded) {
    /// The device through which the kernel hands packets to the relay.
    public static final String RELAY_DEVICE = "swarm1";
    /// Every host takes datagrams of 576 bytes (RFC 791), so no option narrows ports further.
    private static final long PATH_MTU_MIN = 576 + Network.TUNNEL_BYTES;

    /// The ports that the kernel forwards, and the tasks on this node to which other nodes route.
    /// `closed` are the ports of tasks, running or about to, that only nodes may use.
    /// `hostUdp` are the UDP ports of mode host of the running tasks. `lost` are the nodes that
    /// have stopped answering probes, and `unreachable` those of them whose hosts are silent too.
    /// `writers` names the containers of all tasks that may have data; it is empty unless each one
    /// runs, and has a link to this host.
    public record Forwarding(List<Port> ports, List<LocalTask> tasks, List<PortConfig> closed,
            List<Long> hostUdp, Probes probes, List<NodeId> lost, List<NodeId> unreachable,
            List<String> writers) { }

    /// The published ports that the kernel only has to guard: those that the proxy serves to all
    /// clients, and those of mode host. The destination of the latter is the container's port.
    public record Unforwarded(List<Port> proxied, List<Port> onHost) {
        public static final Unforwarded NONE = new Unforwarded(List.of(), List.of());

        public boolean isEmpty() {
            return equals(NONE);
        }
    }

    /// What this node does with the probes of the others, which send it clients while it answers.
    public enum Probes {
        ANSWER,
        /// All tasks that the others expect here have ended.
        IGNORE,
        /// The engine has yet to show these tasks. A kernel that answers continues, as after a
        /// restart of the daemon. After a boot it does not begin.
        AS_BEFORE
    }

    /// A published port. With a subnet it is open only at the host's addresses in that.
    public record Port(long number, String protocol, Optional<Subnet> subnet,
            List<Destination> destinations) {
        /// Returns number and protocol, `8080/tcp`.
        public String name() {
            return number + "/" + protocol;
        }
    }

    /// A task, by its node and its port there, see [PortNumbers]. `direct` is the node's address if
    /// the task is on another node and the tunnel is not used for it.
    public record Destination(NodeId node, long port, Optional<String> direct) { }

    /// A container on this node with ports for the other nodes. In each, `publishedPort` is the
    /// engine's. They are `closed` if hosts outside the swarm may not use them.
    public record LocalTask(TaskId task, PortAddresses addresses, List<PortConfig> ports,
            boolean closed) { }

    /// Returns the tables of a node that knows only networks.
    public static RouteTables of(NodeId node, long port, boolean owner,
            List<NetworkTable> networks) {
        return new RouteTables(node, port, owner, new TreeMap<>(), Optional.empty(), networks,
                Unforwarded.NONE);
    }

    /// Returns this node, once the managers have given it a number.
    public Optional<Peer> self() {
        return Optional.ofNullable(peers.get(node)).filter(self -> self.number() > 0);
    }

    /// Returns the other nodes that can have the tunnel for published ports.
    public List<Peer> tunnelPeers() {
        return peers.values().stream().filter(peer -> peer.tunnel() && !peer.node().equals(node))
                .toList();
    }

    /// Returns the nodes that DNS answers avoid.
    public List<NodeId> unreachable() {
        return forwarding.map(Forwarding::unreachable).orElse(List.of());
    }

    /// Returns the nodes that virtual addresses avoid.
    public List<NodeId> lost() {
        return forwarding.map(Forwarding::lost).orElse(List.of());
    }

    /// Returns the UDP port of a network's tunnel. Encrypted networks have their own, which takes
    /// only packets from the relay.
    public long port(Network network) {
        return network.encrypted() ? port + 1 : port;
    }

    /// Returns where the tunnel of a network sends the packets for a container on another node.
    /// Empty if they would leave an encrypted network in clear.
    public Optional<String> way(Network network, NetworkEndpoint to) {
        Optional<String> relay = Optional.ofNullable(peers.get(to.node()))
                .filter(peer -> peer.number() > 0).map(peer -> Peer.RELAY.address(peer.number()));
        if (network.encrypted()) {
            return owner && self().isPresent() ? relay : Optional.empty();
        }
        return relay.isPresent() && isRelayed() ? relay : Optional.of(to.host());
    }

    /// Whether other tables differ from these at most in the tasks on networks and behind ports.
    public boolean differsOnlyInTasks(RouteTables other) {
        return port == other.port && owner == other.owner && peers.equals(other.peers)
                && forwarding.isPresent() == other.forwarding.isPresent()
                && networks.stream().map(NetworkTable::network).toList()
                        .equals(other.networks.stream().map(NetworkTable::network).toList());
    }

    public boolean isRelayed() {
        return self().filter(Peer::relayed).isPresent();
    }

    /// Whether some of this node's packets go through the relay.
    public boolean needsRelay() {
        return owner && self().isPresent() && (networks.stream()
                .anyMatch(table -> table.network().encrypted())
                || (forwarding.isPresent() || !networks.isEmpty())
                        && peers.values().stream().anyMatch(Peer::relayed));
    }

    /// Returns the smallest MTU of the nodes; empty if none is known.
    private OptionalLong mtu() {
        return peers.values().stream().mapToLong(Peer::mtu).filter(mtu -> mtu > 0).min();
    }

    /// Returns the MTU between the hosts for published ports, at most that of Ethernet.
    public long portsMtu() {
        long links = Math.min(Network.ETHERNET_MTU, mtu().orElse(Network.ETHERNET_MTU));
        long path = self().map(Peer::pathMtu).orElse(0L);
        return path == 0 ? links : Math.min(links, Math.max(PATH_MTU_MIN, path));
    }

    /// Returns the size of the largest packet on a network.
    public long mtu(Network network) {
        return Math.min(network.mtu(), mtu().orElse(Integer.MAX_VALUE) - Network.TUNNEL_BYTES);
    }
}
