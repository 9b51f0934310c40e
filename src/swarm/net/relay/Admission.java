package swarm.net.relay;

import java.util.BitSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import swarm.core.model.NetworkEndpoint;
import swarm.core.model.NodeId;
import swarm.core.model.Peer;
import swarm.core.routes.NetworkTable;
import swarm.core.routes.RouteTables;

/// Decides which relayed packets this node takes. Every member may send into the tunnel for
/// published ports, but into a network only if it has a container on that network.
final class Admission {
    private final RouteTables tables;
    /// By VXLAN id.
    private final TreeMap<Long, Entrance> tunnels = new TreeMap<>();

    /// The UDP port of a tunnel, and the numbers of the nodes that may send into it.
    private record Entrance(int port, BitSet senders) { }

    Admission(RouteTables tables) {
        this(tables, Optional.empty());
    }

    /// Returns the admission for later tables. It takes over the networks that have not changed.
    Admission with(RouteTables later) {
        return new Admission(later,
                Optional.of(this).filter(_ -> tables.differsOnlyInTasks(later)));
    }

    private Admission(RouteTables tables, Optional<Admission> before) {
        this.tables = tables;
        admit(0, tables.port(), tables.peers().keySet().stream());
        for (int i = 0; i < tables.networks().size(); i++) {
            NetworkTable table = tables.networks().get(i);
            long tunnel = table.network().vxlanId();
            if (before.isPresent() && before.get().tables.networks().get(i) == table) {
                tunnels.put(tunnel, before.get().tunnels.get(tunnel));
            } else {
                admit(tunnel, tables.port(table.network()),
                        table.places().samples().stream().map(NetworkEndpoint::node));
            }
        }
    }

    private void admit(long tunnel, long port, Stream<NodeId> nodes) {
        BitSet senders = new BitSet();
        nodes.mapToInt(this::number).filter(number -> number > 0).forEach(senders::set);
        tunnels.put(tunnel, new Entrance(Math.toIntExact(port), senders));
    }

    /// Returns the number of a node; 0 if it has none, or is not a member.
    int number(NodeId node) {
        return Optional.ofNullable(tables.peers().get(node)).map(Peer::number).orElse(0L)
                .intValue();
    }

    /// Returns the number of this node.
    int self() {
        return number(tables.node());
    }

    /// Whether this node has packets to relay.
    boolean sends() {
        return tables.needsRelay();
    }

    /// Returns the UDP port of the tunnel that takes a packet; 0 if its sender is not admitted.
    int port(byte[] packet) {
        return Optional.ofNullable(tunnels.get(Packet.tunnel(packet)))
                .filter(entrance -> entrance.senders().get(Packet.sender(packet)))
                .map(Entrance::port).orElse(0);
    }
}
