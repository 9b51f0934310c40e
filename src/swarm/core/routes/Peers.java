package swarm.core.routes;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import swarm.core.model.Cluster;
import swarm.core.model.DataPath;
import swarm.core.model.IpAddress;
import swarm.core.model.Network;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Peer;
import swarm.core.model.PortConfig;
import swarm.core.model.Service;
import swarm.core.model.ServiceId;
import swarm.core.model.StoredObject;
import swarm.core.protocol.AgentMessage;
import swarm.core.store.StoreEvent;
import swarm.core.store.View;

/// The nodes as the data paths of the others know them, as committed. Each change makes a new
/// version of the table. An agent that has the previous one gets the difference.
public final class Peers {
    /// Replaced by `refresh`.
    private SortedMap<NodeId, Peer> peers = new TreeMap<>();
    /// Whether the kernel is to forward published ports, and a service has any.
    private boolean forwarding;
    /// Counts the changes, from 1. `change` leads from the previous version to this one.
    private long version = 1;
    private AgentMessage.Peers change = new AgentMessage.Peers(true, List.of(), List.of(), false);
    /// The services with a port on all nodes.
    private final TreeSet<ServiceId> publishing = new TreeSet<>();
    /// The number of networks for each value of the MTU option, and these values by network.
    private final TreeMap<Long, Integer> mtuCounts = new TreeMap<>();
    private final TreeMap<String, Long> mtus = new TreeMap<>();

    /// What has to be computed again.
    private boolean nodesChanged = true;
    private boolean portsChanged = true;

    void onCommitted(StoreEvent event) {
        switch (event.object()) {
            case Node _ -> nodesChanged = true;
            case Cluster _ -> portsChanged = true;
            case Service service when event instanceof StoreEvent.Deleted ->
                portsChanged |= publishing.remove(service.id());
            case Service service -> onService(service);
            case Network network when event instanceof StoreEvent.Deleted -> onRemoved(network);
            case Network network -> onNetwork(network);
            case StoredObject _ -> { }
        }
    }

    void onService(Service service) {
        portsChanged |= service.endpoint().ports().stream().allMatch(PortConfig::onHost)
                ? publishing.remove(service.id()) : publishing.add(service.id());
    }

    /// Takes a network's MTU option, which never changes.
    void onNetwork(Network network) {
        if (network.spec().nodeLocal().isEmpty() && !mtus.containsKey(network.id())
                && network.spec().driverConfiguration().options().containsKey(Network.MTU_OPTION)) {
            long mtu = network.mtu() + Network.TUNNEL_BYTES;
            mtus.put(network.id(), mtu);
            nodesChanged |= mtuCounts.merge(mtu, 1, Integer::sum) == 1;
        }
    }

    private void onRemoved(Network network) {
        if (mtus.containsKey(network.id())) {
            long mtu = mtus.remove(network.id());
            mtuCounts.merge(mtu, -1, Integer::sum);
            nodesChanged |= mtuCounts.remove(mtu, 0);
        }
    }

    boolean mayHaveChanged() {
        return nodesChanged || portsChanged;
    }

    /// Updates the table. Returns whether it has changed.
    boolean refresh(View committed) {
        SortedMap<NodeId, Peer> before = peers;
        boolean forwarded = forwarding;
        peers = nodesChanged ? of(committed) : peers;
        forwarding = portsChanged ? forwards(committed) : forwarding;
        nodesChanged = false;
        portsChanged = false;
        if (forwarding == forwarded && peers.equals(before)) {
            return false;
        }
        version++;
        change = new AgentMessage.Peers(false,
                peers.values().stream().filter(peer -> !peer.equals(before.get(peer.node())))
                        .toList(),
                before.keySet().stream().filter(node -> !peers.containsKey(node)).toList(),
                forwarding);
        return true;
    }

    boolean forwarding() {
        return forwarding;
    }

    long version() {
        return version;
    }

    /// Returns the message for an agent that has the version `known`, or -1 for none.
    Optional<AgentMessage.ToAgent> since(long known) {
        if (known == version) {
            return Optional.empty();
        }
        return Optional.of(known == version - 1 ? change
                : new AgentMessage.Peers(true, List.copyOf(peers.values()), List.of(), forwarding));
    }

    private boolean forwards(View view) {
        return view.cluster().filter(Cluster::kernelForwarding).isPresent()
                && !publishing.isEmpty();
    }

    /// Returns the peers; none in a swarm in which no node could use them. Nodes that share a
    /// machine cannot each have the tunnel.
    private SortedMap<NodeId, Peer> of(View view) {
        TreeMap<NodeId, Peer> peers = new TreeMap<>();
        if (view.nodes().stream().allMatch(node -> node.number() == 0)) {
            return peers;
        }
        TreeMap<String, Integer> sharing = new TreeMap<>();
        view.nodes().stream().filter(node -> !node.down())
                .forEach(node -> sharing.merge(node.host(), 1, Integer::sum));
        view.nodes().stream().filter(node -> !node.left()).forEach(node ->
                peers.put(node.id(), of(node, sharing.getOrDefault(node.host(), 0) < 2)));
        return peers;
    }

    private Peer of(Node node, boolean alone) {
        Optional<DataPath> path =
                node.number() > 0 ? node.description().dataPath() : Optional.empty();
        return new Peer(node.id(), node.description().hostname(),
                path.isPresent() ? node.number() : 0, node.dataAddress(), node.status().addr(),
                path.map(DataPath::addresses).orElse(List.of()), path.map(DataPath::mtu).orElse(0L),
                node.relayed(), path.filter(DataPath::tunnel).isPresent() && alone
                        && IpAddress.isV4(node.host()), node.status().state() == Node.State.READY,
                mtuCounts.isEmpty() ? 0 : mtuCounts.firstKey(), node.down());
    }

    /// Gives numbers to the nodes of one transaction.
    public static final class Numbers {
        private final View latestView;
        /// The numbers in use; empty until one is needed.
        private final TreeSet<Long> used = new TreeSet<>();

        public Numbers(View latestView) {
            this.latestView = latestView;
        }

        /// Returns the node with a number, if it has a data path and a number is free. The next
        /// one after the highest comes first, so that the number of a removed node rests.
        public Node assign(Node node) {
            if (node.number() > 0 || node.description().dataPath().isEmpty()) {
                return node;
            }
            if (used.isEmpty()) {
                used.add(0L);
                latestView.nodes().forEach(other -> used.add(other.number()));
            }
            long number = used.last() < Peer.NUMBER_MAX ? used.last() + 1
                    : LongStream.rangeClosed(1, Peer.NUMBER_MAX)
                            .filter(free -> !used.contains(free)).findFirst().orElse(0);
            used.add(number);
            return node.withNumber(number);
        }
    }
}
