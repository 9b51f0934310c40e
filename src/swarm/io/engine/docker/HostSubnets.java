package swarm.io.engine.docker;

import java.io.IOException;
import java.net.InetAddress;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import swarm.core.model.Subnet;
import swarm.runtime.HostInterface;

/// The subnets that this machine reaches by its interfaces and routes. A network of the swarm must
/// not overlap one of them, since its bridge would take the traffic.
final class HostSubnets {
    /// What the bridges of the swarm's own networks begin with.
    private static final String OWN = "br-vx";

    /// The routes of all tables; VPNs often have one of their own. A line with an address is
    /// followed by one for each of its routes: `|-- 10.0.0.0`, `/16 universe UNICAST`.
    private static final Path ROUTES = Path.of("/proc/self/net/fib_trie");
    /// Shorter prefixes stand for the whole internet, as the default route does.
    private static final int ROUTE_BITS_MIN = 8;
    /// A router has many routes, and the managers store them with the node.
    private static final int ROUTES_MAX = 256;

    private HostSubnets() { }

    /// Returns how each subnet is reached: `interface eth0`, or `routes`. The swarm's own bridges
    /// and devices do not count.
    static TreeMap<String, String> all() throws IOException {
        TreeMap<String, String> found = new TreeMap<>();
        // Read before and after the interfaces, because our bridges come and go.
        List<Subnet> routes = routes();
        List<Subnet> known = new ArrayList<>();
        for (HostInterface each : HostInterface.readAll()) {
            for (HostInterface.Address address : each.addresses()) {
                Subnet.parse(address.ip().getHostAddress() + "/" + address.prefixBits())
                        .ifPresent(subnet -> {
                            known.add(subnet);
                            if (!each.name().startsWith(OWN) && subnet.reserved().isEmpty()) {
                                found.put(subnet.toString(), "interface " + each.name());
                            }
                        });
            }
        }
        routes.stream().filter(route -> route.bits() >= ROUTE_BITS_MIN && !known.contains(route)
                && route.reserved().isEmpty()).distinct()
                .sorted(Comparator.comparing(Subnet::bits)).limit(ROUTES_MAX)
                .filter(routes()::contains).forEach(route -> found.put(route.toString(), "routes"));
        return found;
    }

    private static List<Subnet> routes() throws IOException {
        List<Subnet> routes = new ArrayList<>();
        String address = "";
        for (String line : Files.exists(ROUTES) ? Files.readAllLines(ROUTES) : List.<String>of()) {
            String[] words = line.strip().split(" +");
            if (words[0].equals("|--")) {
                address = words[1];
            } else if (words.length > 2 && words[2].equals("UNICAST")) {
                Subnet.parse(address + words[0]).ifPresent(routes::add);
            }
        }
        return routes;
    }

    /// Returns this machine's addresses in a subnet.
    static List<String> addressesIn(Subnet subnet) throws SocketException {
        return HostInterface.readAll().stream().flatMap(each -> each.ips().stream())
                .map(InetAddress::getHostAddress).filter(address -> Subnet.parse(address + "/32")
                        .filter(subnet::overlaps).isPresent()).distinct().sorted().toList();
    }
}
