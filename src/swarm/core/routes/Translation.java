package swarm.core.routes;

import swarm.core.model.Peer;
import swarm.core.model.Subnet;

/// The part of a conntrack entry that says where a connection was sent instead of its
/// destination. Addresses are IPv4 addresses as numbers, because a table has very many entries.
///
/// @param protocol    `tcp` or `udp`
/// @param destination the address that the client has dialled, at `port`
/// @param target      the address from which replies come, from `targetPort`
/// @param mark        the connection's mark, by which the rules of published ports know their own
public record Translation(String protocol, long destination, int port, long target, int targetPort,
        int mark) {
    /// The mark of a connection that this host or one of its containers has opened.
    public static final int INSIDE = 0x53000001;
    /// The mark of a connection that goes to another node without the tunnel.
    public static final int DIRECT = 0x53000002;
    /// The mark of a connection from outside the swarm to a task on this node.
    public static final int LOCAL = 0x53000003;

    /// Whether the destination was chosen by the node or the proxy that the client has dialled.
    public boolean isSecondHop() {
        return Peer.PAIRS.hasHost(destinationAddress());
    }

    boolean isUdp() {
        return protocol.equals("udp");
    }

    /// Returns the dialled port with its protocol, such as `80/tcp`.
    String portKey() {
        return port + "/" + protocol;
    }

    String targetKey() {
        return targetPort + "/" + protocol;
    }

    String destinationAddress() {
        return text(destination);
    }

    String targetAddress() {
        return text(target);
    }

    private static String text(long address) {
        return new Subnet(address, Integer.SIZE).address(0);
    }
}
