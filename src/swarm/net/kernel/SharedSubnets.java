package swarm.net.kernel;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import swarm.core.model.Network;
import swarm.core.model.NetworkEndpoint;
import swarm.core.model.Subnet;
import swarm.core.routes.NetworkTable;

/// Keeps machines reachable whose addresses are in the subnet of a network, behind a router.
///
/// The engine routes the whole subnet into the network's bridge. Connections with such a machine
/// get a mark, which selects a table with the routes that the host would use without the bridge. A
/// container would look for the machine on its own network, so it sees an address of the host.
///
/// Departs: Docker keeps the bridges in namespaces of their own. Here the gateway's address stays
/// the host's, and the host's own connections to the address of a local container reach that.
///
/// | table | `SWARM-LAN…` | purpose |
/// |---|---|---|
/// | mangle | | finds the new connections from and to a subnet |
/// | mangle | `-FROM`, `-TO`, `-4097` | leaves out those of containers, marks the others |
/// | mangle | `-MARK` | gives the packets their connection's mark |
/// | nat | `-MASQ`, `-TUNNEL` | replaces a source that is in a subnet |
///
/// @param routes   by destination, the next hop of each route of the host that overlaps a subnet
/// @param outdated the destinations in our table that the host has no such route for
/// @param written  true if our table has the routes already
record SharedSubnets(TreeMap<String, String> routes, List<String> outdated, boolean written) {
    static final String OWNER = "SWARM-LAN";

    /// Also the number of the routing table.
    private static final long MARK = 0x53000100L;
    private static final String IS_MARKED = "-m connmark --mark 0x" + Long.toHexString(MARK);
    static final String IS_UNMARKED = "-m connmark ! --mark 0x" + Long.toHexString(MARK);
    /// The destination of a line of `ip -o route`, and its first next hop.
    private static final Pattern ROUTE =
            Pattern.compile("(default|[0-9./]+) .*?((?:via (?:inet6 )?\\S+ )?dev (\\S+))");

    /// Returns the routes for these networks in the output of `ip -o route show table all`.
    static SharedSubnets parse(String shown, List<NetworkTable> networks) {
        TreeMap<String, String> main = new TreeMap<>();
        TreeMap<String, String> copied = new TreeMap<>();
        for (String line : shown.lines().toList()) {
            Matcher route = ROUTE.matcher(line);
            if (route.lookingAt() && line.contains(" table " + MARK + " ")) {
                copied.put(route.group(1), route.group(2));
            } else if (route.lookingAt() && !line.contains(" table ")
                    && !route.group(3).startsWith("br-vx") && networks.stream()
                            .anyMatch(table -> overlaps(route.group(1), table.network()))) {
                main.putIfAbsent(route.group(1), route.group(2));
            }
        }
        return new SharedSubnets(main,
                copied.keySet().stream().filter(to -> !main.containsKey(to)).toList(),
                main.equals(copied));
    }

    private static boolean overlaps(String destination, Network network) {
        return destination.equals("default")
                || Subnet.parse(destination).filter(network.subnet()::overlaps).isPresent();
    }

    /// Writes the routing table. A strict check of source addresses has to use it too.
    void write() throws IOException {
        StringBuilder commands = new StringBuilder();
        outdated.forEach(to -> commands.append("route del " + to + " table " + MARK + "\n"));
        routes.forEach((to, hop) -> commands.append("route replace " + to + " table " + MARK
                + " proto kernel " + hop + (hop.startsWith("via ") ? " onlink\n" : "\n")));
        Command.batch("ip", written ? "" : commands.toString())
                .orFail("cannot copy the routes of this machine");
        for (String device : devices()) {
            if (isStrict("all") || isStrict(device)) {
                Files.writeString(Interfaces.setting(device, "src_valid_mark"), "1");
            }
        }
    }

    private static boolean isStrict(String device) throws IOException {
        return Files.readString(Interfaces.setting(device, "rp_filter")).startsWith("1");
    }

    private List<String> devices() {
        return routes.values().stream().map(hop -> hop.substring(hop.lastIndexOf(' ') + 1))
                .distinct().toList();
    }

    /// Returns the routing rules. What comes from outside goes to the bridges as usual.
    List<RoutingRules.Rule> routing() {
        String marked = "from all fwmark 0x" + Long.toHexString(MARK);
        List<RoutingRules.Rule> rules = new ArrayList<>();
        devices().forEach(device ->
                rules.add(new RoutingRules.Rule(3, marked + " iif " + device + " lookup main")));
        if (!routes.isEmpty()) {
            rules.add(new RoutingRules.Rule(4, marked + " lookup " + MARK));
        }
        return rules;
    }

    /// Returns the firewall's rules. `local` recognises the containers on this host.
    Ruleset rules(List<NetworkTable> networks, Predicate<NetworkEndpoint> local, Ruleset before) {
        Ruleset rules = new Ruleset();
        if (routes.isEmpty()) {
            return rules;
        }
        for (String from : List.of("PREROUTING", "OUTPUT")) {
            rules.enter("mangle", from, "-m conntrack --ctstate NEW", OWNER);
            rules.enter("mangle", from, IS_MARKED, OWNER + "-MARK");
        }
        rules.chain("mangle", OWNER + "-MARK").addAll(
                List.of("-j CONNMARK --set-mark " + MARK, "-j MARK --set-mark " + MARK));
        rules.enter("nat", "POSTROUTING", "! -o " + PortTunnel.DEVICE + " " + IS_MARKED,
                OWNER + "-MASQ").add("-j MASQUERADE");
        List<String> tunnel = rules.enter("nat", "POSTROUTING",
                "-m connmark --mark " + PortTunnel.MARKS, OWNER + "-TUNNEL");
        List<String> all = rules.chain("mangle", OWNER);
        List<String> from = rules.chain("mangle", OWNER + "-FROM");
        List<String> to = rules.chain("mangle", OWNER + "-TO");
        devices().forEach(device -> all.add("-i " + device + " -g " + OWNER + "-FROM"));
        all.addAll(List.of("-i " + PortTunnel.DEVICE + " -j RETURN",
                "-m addrtype ! --dst-type LOCAL -g " + OWNER + "-TO"));
        // The name servers take any source in a subnet for a container.
        networks.forEach(table -> from.add("-d " + table.network().subnet() + " -j RETURN"));
        for (NetworkTable table : networks) {
            Network network = table.network();
            String chain = OWNER + "-" + network.vxlanId();
            from.add("-s " + network.subnet() + " -g " + OWNER + "-MARK");
            to.add("-d " + network.subnet() + " ! -i " + network.bridge() + " -g " + chain);
            tunnel.add("-s " + network.subnet() + " -j MASQUERADE");
            rules.block(chain, table, before, _ -> containers(chain, table, local));
        }
        return rules;
    }

    /// Returns the chain that marks a connection to a subnet, unless it is to a local container.
    private static Ruleset containers(String chain, NetworkTable table,
            Predicate<NetworkEndpoint> local) {
        Ruleset rules = new Ruleset();
        Optional<String> engines = table.network().engineRange().map(Subnet::toString);
        Stream.concat(engines.stream(), table.places().select(local).stream()
                .map(NetworkEndpoint::address).sorted())
                .forEach(address ->
                        rules.chain("mangle", chain).add("-d " + address + " -j RETURN"));
        rules.chain("mangle", chain).add("-m addrtype --dst-type UNICAST -g " + OWNER + "-MARK");
        return rules;
    }
}
