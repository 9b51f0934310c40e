package swarm.net.kernel;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import swarm.core.model.Network;
import swarm.core.model.Peer;
import swarm.core.model.TaskNetwork;
import swarm.core.routes.RouteTables;

/// The tunnel for published ports: one routed vxlan device with the id 0, which no network can
/// have. Each other node has a neighbour entry, and a routing table for the replies to it.
record PortTunnel(RouteTables tables, Peer self) {
    static final String DEVICE = "swarm0";
    /// The marks of connections that came through the tunnel. The last 12 bits are the caller.
    static final String MARKS = "0x53001000/0xfffff000";
    /// The commands for `ip` that show the routes and neighbours of the device.
    static final String SHOW = "route show table all dev " + DEVICE + "\nneigh show dev " + DEVICE
            + " nud permanent\n";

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

    /// Whether a line of `ip -d -o link` shows the device as [#creation] makes it.
    boolean isCreated(String link, String from) {
        return link.contains(" " + mac(self) + " ") && Tunnel.sends(link, from, tables.port());
    }

    /// Returns the commands for `ip` that set the device up.
    String activation() {
        return "link set " + DEVICE + " mtu " + mtu() + " up\n"
                + "address replace " + self.calledBy(0) + "/" + Peer.PAIRS.bits() + " dev "
                + DEVICE + "\n";
    }

    /// Whether the device is as [#activation] leaves it.
    boolean isActive(Interfaces interfaces) {
        String link = interfaces.link(DEVICE);
        return link.contains(",UP") && link.contains(" mtu " + mtu() + " ")
                && interfaces.isOwn(self.calledBy(0));
    }

    /// With links of the usual size, larger datagrams pass too: the tunnel's packets are split, and
    /// TCP is kept below that.
    private long mtu() {
        long links = tables.portsMtu();
        return links < Network.ETHERNET_MTU ? links - Network.TUNNEL_BYTES : Network.ETHERNET_MTU;
    }

    Tunnel entries() {
        Tunnel tunnel = new Tunnel(new TreeMap<>(), new TreeMap<>());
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
    /// for the other nodes.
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
    /// output of `ip route` for the device.
    static String routingChanges(String shown, List<String> wanted) {
        TreeSet<String> there = new TreeSet<>();
        for (String line : shown.lines().toList()) {
            if (line.matches("(default via|local [0-9.]+/20) .*")) {
                there.add("route " + line.replaceFirst("( table \\w+).*", "$1") + " dev " + DEVICE);
            }
        }
        StringBuilder commands = new StringBuilder();
        TreeSet<String> gone = new TreeSet<>(there);
        wanted.forEach(gone::remove);
        gone.forEach(entry -> commands.append(entry.replaceFirst(" ", " del ")).append('\n'));
        wanted.stream().filter(entry -> !there.contains(entry))
                .forEach(entry -> commands.append(entry.replaceFirst(" ", " add ")).append('\n'));
        return commands.toString();
    }
}
