package swarm.net.kernel;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import swarm.core.model.Network;
import swarm.core.model.Peer;
import swarm.core.model.TaskNetwork;
import swarm.core.routes.RouteTables;

/// The tunnel for published ports: one routed vxlan device with the id 0, which no network can
/// have. Each other node has a neighbour entry, and a routing table for the replies to it.
///
/// A client connects to port 8080 of node 1. The task runs on node 2, behind its port 40001.
/// 1. Node 1 changes only the destination, to 240.0.32.1:40001. That is the address by which node 1
///    calls node 2: 240.0.0.0 + 4096 * 2 + 1. The leader gives each node its number.
/// 2. The route to this address is the tunnel, which sends the packet to port 4789 of node 2.
/// 3. Node 2 reads the caller from the address, marks the connection with it, and changes the
///    destination to the container. The task sees the client's address.
/// 4. The reply has the mark, so node 2 routes it back into the tunnel.
///
/// For that packet, node 2 has:
///
/// | what | example | purpose |
/// |---|---|---|
/// | an address | `240.0.32.0/8`, which is `calledBy(0)` | routes all nodes into the device |
/// | a local route | `240.0.32.0/20` | accepts 240.0.32.1, and the address of each other caller |
/// | a neighbour | `240.0.16.2`, at the host of node 1 | is node 1, as node 2 calls it |
/// | a routing rule | `fwmark 0x53001001` | selects the table for replies to node 1 |
/// | that table | `default via 240.0.16.2` | sends them back through the tunnel |
record PortTunnel(RouteTables tables, Peer self) {
    static final String DEVICE = "swarm0";
    /// The marks of connections that came through the tunnel. The last 12 bits are the caller.
    static final String MARKS = "0x53001000/0xfffff000";

    private static final long FIRST_MARK = 0x53001000L;

    /// Returns the mark of connections from a node. It is also the number of its routing table.
    static long mark(Peer peer) {
        return FIRST_MARK + peer.number();
    }

    /// Returns the commands for `ip` that create the device. `from` is the source address of its
    /// packets, or empty.
    String creation(String from) {
        return "link add " + DEVICE + " address " + mac(self) + " type vxlan id 0 nolearning "
                + "dstport " + tables.port() + (from.isEmpty() ? "" : " local " + from) + "\n";
    }

    /// Returns the commands for `ip` that make the device as it should be; empty if it is.
    String deviceChanges(Interfaces there, String from) {
        String link = there.link(DEVICE);
        if (link.contains(" " + mac(self) + " ") && Tunnel.sends(link, from, tables.port())) {
            return isActive(there) ? "" : activation();
        }
        return (link.isEmpty() ? "" : "link del " + DEVICE + "\n") + creation(from) + activation();
    }

    /// Returns the commands for `ip` that set the device up.
    String activation() {
        return "link set " + DEVICE + " mtu " + mtu() + " nomaster up\n"
                + "address replace " + self.calledBy(0) + "/" + Peer.PAIRS.bits() + " dev "
                + DEVICE + "\n";
    }

    /// Whether the device is as [#activation] leaves it.
    private boolean isActive(Interfaces interfaces) {
        return interfaces.isUp(DEVICE) && interfaces.hasMtu(DEVICE, mtu())
                && interfaces.value(DEVICE, "master").isEmpty()
                && interfaces.hasAddress(DEVICE, self.calledBy(0));
    }

    /// With links of the usual size, larger datagrams pass too: the tunnel's packets are split, and
    /// TCP is kept below that.
    private long mtu() {
        long links = tables.portsMtu();
        return links < Network.ETHERNET_MTU ? links - Network.TUNNEL_BYTES : Network.ETHERNET_MTU;
    }

    Tunnel entries() {
        Tunnel tunnel = Tunnel.empty();
        for (Peer peer : tables.tunnelPeers()) {
            tunnel.neighbours().put(peer.calledBy(self.number()), mac(peer));
            tunnel.hosts().put(mac(peer), peer.wayFrom(self));
        }
        return tunnel;
    }

    static String mac(Peer peer) {
        return TaskNetwork.macAddress(peer.calledBy(0));
    }

    /// Returns the routing rules. Packets from the tunnel and packets without our mark skip those
    /// for the other nodes, which are step 1: they go to step 2, which does nothing.
    static List<RoutingRules.Rule> rules(RouteTables tables) {
        List<RoutingRules.Rule> rules = new ArrayList<>(List.of(
                new RoutingRules.Rule(2, "from all nop"),
                new RoutingRules.Rule(0, "from all iif " + DEVICE + " goto 2"),
                new RoutingRules.Rule(0, "not from all fwmark " + MARKS + " goto 2")));
        tables.tunnelPeers().forEach(peer -> rules.add(new RoutingRules.Rule(1,
                "from all fwmark 0x" + Long.toHexString(mark(peer)) + " lookup " + mark(peer))));
        return rules;
    }

    /// Returns the routes, each as a command of `ip` without its verb.
    List<String> routing() {
        List<String> routing = new ArrayList<>(
                List.of("route local " + self.calledBy(0) + "/20 table local dev " + DEVICE));
        for (Peer peer : tables.tunnelPeers()) {
            routing.add("route default via " + peer.calledBy(self.number()) + " table "
                    + mark(peer) + " dev " + DEVICE);
        }
        return routing;
    }

    /// Returns the commands for `ip` that change the routes to the `wanted` ones. `shown` is the
    /// output of [Listing#readRoutes].
    static String routingChanges(String shown, List<String> wanted) {
        TreeSet<String> there = new TreeSet<>();
        String device = " dev " + DEVICE;
        for (String line : shown.lines().filter(its -> its.contains(device + " ")).toList()) {
            if (line.matches("(default via|local [0-9.]+/20) .*")) {
                String route = line.replace(device, "").replaceFirst("( table \\w+).*", "$1");
                there.add("route " + route + device);
            }
        }
        StringBuilder commands = new StringBuilder();
        TreeSet<String> gone = new TreeSet<>(there);
        wanted.forEach(gone::remove);
        gone.forEach(entry -> commands.append(entry.replaceFirst(" ", " del ")).append('\n'));
        wanted.stream().filter(entry -> !there.contains(entry)).forEach(entry ->
                commands.append(entry.replaceFirst(" ", " replace ")).append('\n'));
        return commands.toString();
    }
}
