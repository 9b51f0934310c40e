package swarm.net.kernel;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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
/// Each chain is made by one method, in the order in which a packet meets them.
///
/// @param routes   by destination, the next hop of each route of the host that overlaps a subnet
/// @param outdated the destinations in our table that the host has no such route for
/// @param written  true if our table has the routes already
record SharedSubnets(TreeMap<String, String> routes, List<String> outdated, boolean written) {
    static final String OWNER = "SWARM-LAN";

    /// Also the number of the routing table.
    static final long MARK = 0x53000100L;
    private static final String IS_MARKED = "-m connmark --mark 0x" + Long.toHexString(MARK);
    static final String IS_UNMARKED = "-m connmark ! --mark 0x" + Long.toHexString(MARK);
    private static final String NEW = "-m conntrack --ctstate NEW";
    /// The destination of a line of `ip -o route`, and its first next hop.
    private static final Pattern ROUTE =
            Pattern.compile("(default|[0-9./]+) .*?((?:via (?:inet6 )?\\S+ )?dev (\\S+))");

    /// Returns the routes for these networks in the output of `ip -o route show table all`.
    static SharedSubnets parse(String shown, List<NetworkTable> networks) {
        TreeMap<String, String> main = new TreeMap<>();
        TreeMap<String, String> copied = new TreeMap<>();
        TreeMap<String, String> others = new TreeMap<>();
        for (String line : shown.lines().toList()) {
            Matcher route = ROUTE.matcher(line);
            if (route.lookingAt() && line.contains(" table " + MARK + " ")) {
                copied.put(route.group(1), route.group(2));
            } else if (route.lookingAt() && !route.group(3).startsWith("br-vx") && networks.stream()
                    .anyMatch(table -> overlaps(route.group(1), table.network()))) {
                (line.contains(" table ") ? others : main)
                        .putIfAbsent(route.group(1), route.group(2));
            }
        }
        // Another table, such as a VPN's, names machines too. Its default route is only for some.
        others.remove("default");
        others.forEach(main::putIfAbsent);
        return new SharedSubnets(main,
                copied.keySet().stream().filter(to -> !main.containsKey(to)).toList(),
                main.equals(copied));
    }

    /// `ip` prints the route to one machine without a prefix length.
    private static boolean overlaps(String destination, Network network) {
        String prefix = destination.contains("/") ? destination : destination + "/32";
        return destination.equals("default")
                || Subnet.parse(prefix).filter(network.subnet()::overlaps).isPresent();
    }

    /// Writes the routing table. A strict check of source addresses has to use it too. Returns
    /// whether the kernel lacked either.
    boolean write() throws IOException {
        StringBuilder commands = new StringBuilder();
        outdated.forEach(to -> commands.append("route del " + inOurTable(to) + "\n"));
        routes.forEach((to, hop) -> commands.append("route replace " + inOurTable(to)
                + " proto kernel " + hop + (hop.startsWith("via ") ? " onlink\n" : "\n")));
        Command.batch("ip", written ? "" : commands.toString())
                .orFail("cannot copy the routes of this machine");
        boolean lacked = !written;
        for (String device : devices()) {
            if (isStrict("all") || isStrict(device)) {
                lacked |= Interfaces.enable(device, "src_valid_mark");
            }
        }
        return lacked;
    }

    /// `ip` would take `default` for an IPv6 route if its next hop has an IPv6 address.
    private static String inOurTable(String destination) {
        return destination.replace("default", "0.0.0.0/0") + " table " + MARK;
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
        sortNew(rules);
        findSource(rules, networks);
        findDestination(rules, networks);
        networks.forEach(table -> rules.block(chain(table.network()), table, before,
                _ -> skipContainers(table, local)));
        mark(rules);
        masquerade(rules);
        masqueradeFromTunnel(rules, networks);
        return rules;
    }

    /// Sorts new connections into those that come from a router and those that may leave by one.
    private void sortNew(Ruleset rules) {
        rules.enter("mangle", "PREROUTING", NEW, OWNER);
        List<String> chain = rules.enter("mangle", "OUTPUT", NEW, OWNER);
        devices().forEach(device -> chain.add("-i " + device + " -g " + OWNER + "-FROM"));
        chain.add("-i " + PortTunnel.DEVICE + " -j RETURN");
        chain.add("-m addrtype ! --dst-type LOCAL -g " + OWNER + "-TO");
    }

    /// Finds the connections from a subnet. Those to a subnet stay unmarked, because the name
    /// servers would take their source for a container.
    private static void findSource(Ruleset rules, List<NetworkTable> networks) {
        List<Subnet> subnets = networks.stream().map(table -> table.network().subnet()).toList();
        List<String> chain = rules.chain("mangle", OWNER + "-FROM");
        subnets.forEach(subnet -> chain.add("-d " + subnet + " -j RETURN"));
        subnets.forEach(subnet -> chain.add("-s " + subnet + " -g " + OWNER + "-MARK"));
    }

    /// Finds the connections to a subnet that do not come from its own containers.
    private static void findDestination(Ruleset rules, List<NetworkTable> networks) {
        List<String> chain = rules.chain("mangle", OWNER + "-TO");
        networks.stream().map(NetworkTable::network).forEach(network -> chain.add(
                "-d " + network.subnet() + " ! -i " + network.bridge() + " -g " + chain(network)));
    }

    /// Returns the chain that marks a connection to a subnet, unless it is to a local container.
    private static Ruleset skipContainers(NetworkTable table, Predicate<NetworkEndpoint> local) {
        Ruleset rules = new Ruleset();
        List<String> chain = rules.chain("mangle", chain(table.network()));
        table.network().engineRange().ifPresent(range -> chain.add("-d " + range + " -j RETURN"));
        table.places().select(local).stream().map(NetworkEndpoint::address).sorted()
                .forEach(address -> chain.add("-d " + address + " -j RETURN"));
        chain.add("-m addrtype --dst-type UNICAST -g " + OWNER + "-MARK");
        return rules;
    }

    /// Marks a new connection, and each packet of a marked one.
    private static void mark(Ruleset rules) {
        rules.enter("mangle", "PREROUTING", IS_MARKED, OWNER + "-MARK");
        rules.enter("mangle", "OUTPUT", IS_MARKED, OWNER + "-MARK").addAll(List.of(
                "-j CONNMARK --set-mark " + MARK,
                "-j MARK --set-mark " + MARK));
    }

    private static void masquerade(Ruleset rules) {
        rules.enter("nat", "POSTROUTING", "! -o " + PortTunnel.DEVICE + " " + IS_MARKED,
                OWNER + "-MASQ").add("-j MASQUERADE");
    }

    /// Replaces the address of a client in a subnet that another node has forwarded.
    private static void masqueradeFromTunnel(Ruleset rules, List<NetworkTable> networks) {
        List<String> chain = rules.enter("nat", "POSTROUTING",
                "-m connmark --mark " + PortTunnel.MARKS, OWNER + "-TUNNEL");
        networks.forEach(table -> chain.add("-s " + table.network().subnet() + " -j MASQUERADE"));
    }

    private static String chain(Network network) {
        return OWNER + "-" + network.vxlanId();
    }
}
