package swarm.net.kernel;

import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import swarm.core.model.IpAddress;
import swarm.core.model.Network;
import swarm.core.model.NetworkEndpoint;
import swarm.core.model.TaskNetwork;
import swarm.core.routes.NetworkTable;

/// The entries of a network's tunnel, a vxlan device in the network's bridge. `neighbours` has the
/// hardware address for each IP address, so that the device answers ARP requests itself and none
/// leaves the host. `hosts` has the host behind each hardware address. Nothing is learnt or
/// flooded: the bridge has a static entry for each of those in `bridged`. If it learnt them from
/// packets, a task with an address that another host had before would be unreachable for minutes.
///
/// Virtual addresses have the hardware address of the bridge: their packets go to this host, where
/// [FirewallRules] forward them.
record Tunnel(SortedMap<String, String> neighbours, SortedMap<String, String> hosts,
        SortedSet<String> bridged) {
    private static final Pattern DEVICE = Pattern.compile("vx[0-9]+");

    static Tunnel empty() {
        return new Tunnel(new TreeMap<>(), new TreeMap<>(), new TreeSet<>());
    }

    /// Returns the entries for a table. `way` gives the host for each container that needs one.
    static Tunnel of(NetworkTable table, Function<NetworkEndpoint, Optional<String>> way) {
        return of(table, table.allAddresses(), way);
    }

    /// Returns those of a table's entries that are for some addresses, which need not be in it.
    static Tunnel of(NetworkTable table, List<String> some,
            Function<NetworkEndpoint, Optional<String>> way) {
        Tunnel tunnel = empty();
        String gateway = TaskNetwork.macAddress(table.network().gateway());
        for (String address : some) {
            Optional<String> host = table.at(address).flatMap(way);
            if (host.isPresent()) {
                String mac = TaskNetwork.macAddress(address);
                tunnel.neighbours.put(address, mac);
                tunnel.hosts.put(mac, canonical(host.get()));
                tunnel.bridged.add(mac);
            } else if (table.isVirtual(address)) {
                tunnel.neighbours.put(address, gateway);
            }
        }
        return tunnel;
    }

    /// Returns one spelling for all of an IPv6 address, so that ours and the kernel's are equal.
    static String canonical(String host) {
        if (!host.contains(":")) {
            return host;
        }
        return IpAddress.parse(host).filter(bytes -> bytes.length > Integer.BYTES)
                .map(bytes -> HexFormat.of().formatHex(bytes).replaceAll("....(?=.)", "$0:"))
                .orElse(host);
    }

    /// Returns the name of a network's device.
    static String device(Network network) {
        return "vx" + network.vxlanId();
    }

    /// Whether an interface has such a name.
    static boolean isDevice(String name) {
        return DEVICE.matcher(name).matches();
    }

    /// Whether a line of `ip -d -o link` shows a tunnel with this source address and port, which
    /// learns nothing.
    static boolean sends(String link, String from, long port) {
        return link.contains(" dstport " + port + " ") && link.contains(" nolearning ")
                && (from.isEmpty() ? !link.contains(" local ")
                        : link.contains(" local " + from + " "));
    }

    /// Returns the commands for `ip` that change the neighbours from `before` to these.
    String neighbourChanges(Tunnel before, String device) {
        return changes("neigh # dev " + device, " lladdr # nud permanent", before.neighbours,
                neighbours);
    }

    /// Returns the commands for `bridge` that change the other entries from `before` to these.
    String hostChanges(Tunnel before, String device) {
        StringBuilder commands = new StringBuilder(
                changes("fdb # dev " + device + " self", " dst #", before.hosts, hosts));
        before.bridged.stream().filter(mac -> !bridged.contains(mac)).forEach(mac ->
                commands.append("fdb del " + mac + " dev " + device + " master\n"));
        for (String mac : bridged) {
            boolean hasMoved = !hosts.get(mac).equals(before.hosts.get(mac));
            if (hasMoved || !before.bridged.contains(mac)) {
                commands.append("fdb replace " + mac + " dev " + device + " master static\n");
            }
        }
        return commands.toString();
    }

    /// `#` stands for the verb and the key in `entry`, and for the value in `content`.
    private static String changes(String entry, String content, SortedMap<String, String> before,
            SortedMap<String, String> now) {
        StringBuilder commands = new StringBuilder();
        before.keySet().stream().filter(key -> !now.containsKey(key)).forEach(key ->
                commands.append(entry.replace("#", "del " + key)).append('\n'));
        now.forEach((key, value) -> {
            if (!value.equals(before.get(key))) {
                commands.append(entry.replace("#", "replace " + key))
                        .append(content.replace("#", value)).append('\n');
            }
        });
        return commands.toString();
    }
}
