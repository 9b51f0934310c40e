package swarm.net.kernel;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import swarm.core.model.Network;
import swarm.core.model.NetworkEndpoint;
import swarm.core.model.TaskNetwork;
import swarm.core.routes.NetworkTable;

/// The entries of a network's tunnel, a vxlan device in the network's bridge. `neighbours` has the
/// hardware address for each IP address, so that the device answers ARP requests itself and none
/// leaves the host. `hosts` has the host behind each hardware address. Nothing is learnt or
/// flooded: the bridge has these hardware addresses as static entries. If it learnt them from
/// packets, a task with an address that another host had before would be unreachable for minutes.
///
/// Virtual addresses have the hardware address of the bridge: their packets go to this host, where
/// [FirewallRules] forward them.
record Tunnel(SortedMap<String, String> neighbours, SortedMap<String, String> hosts) {
    private static final Pattern DEVICE = Pattern.compile("vx[0-9]+");

    /// Returns the entries for a table. `way` gives the host for each container that needs one.
    static Tunnel of(NetworkTable table, Function<NetworkEndpoint, Optional<String>> way) {
        return of(table, table.endpoints().values(), way);
    }

    /// Returns those of a table's entries that are for the addresses of some endpoints, which need
    /// not be in the table.
    static Tunnel of(NetworkTable table, List<NetworkEndpoint> some,
            Function<NetworkEndpoint, Optional<String>> way) {
        Tunnel tunnel = new Tunnel(new TreeMap<>(), new TreeMap<>());
        String gateway = TaskNetwork.macAddress(table.network().gateway());
        for (String address : addresses(some)) {
            Optional<String> host = table.at(address).flatMap(way);
            if (host.isPresent()) {
                tunnel.neighbours.put(address, TaskNetwork.macAddress(address));
                tunnel.hosts.put(TaskNetwork.macAddress(address), host.get());
            } else if (table.isVirtual(address)) {
                tunnel.neighbours.put(address, gateway);
            }
        }
        return tunnel;
    }

    private static List<String> addresses(List<NetworkEndpoint> endpoints) {
        return endpoints.stream().flatMap(its -> Stream.of(its.address(), its.virtualIp()))
                .filter(address -> !address.isEmpty()).distinct().toList();
    }

    /// Returns the entries that the kernel has, as `ip neigh show` and `bridge fdb show` list them:
    ///
    /// ```
    /// 10.0.1.12 lladdr 02:42:0a:00:01:0c PERMANENT
    /// 02:42:0a:00:01:0c dst 10.77.0.2 self permanent
    /// ```
    static Tunnel parse(String neighbours, String hosts) {
        Tunnel tunnel = new Tunnel(new TreeMap<>(), new TreeMap<>());
        words(neighbours, "lladdr", tunnel.neighbours::put);
        words(hosts, "dst", tunnel.hosts::put);
        return tunnel;
    }

    private static void words(String lines, String verb, BiConsumer<String, String> entry) {
        lines.lines().map(line -> line.split(" ")).filter(words -> words.length > 2
                && words[1].equals(verb)).forEach(words -> entry.accept(words[0], words[2]));
    }

    /// Returns the name of a network's device.
    static String device(Network network) {
        return "vx" + network.vxlanId();
    }

    /// Whether an interface has such a name.
    static boolean isDevice(String name) {
        return DEVICE.matcher(name).matches();
    }

    /// Returns the commands for `ip` that create the device. It has its bridge from the beginning,
    /// so a device without one is left over. `from` names the source address of the tunnel; if it
    /// is empty, the kernel chooses one.
    static String creation(Network network, String from, long port) {
        return "link set " + network.bridge() + " address "
                + TaskNetwork.macAddress(network.gateway()) + " type bridge nf_call_iptables 1\n"
                + "link add " + device(network) + " address " + macAddress(network)
                + " mtu " + network.mtu() + " master " + network.bridge()
                + " up type vxlan id " + network.vxlanId()
                + " nolearning proxy dstport " + port + (from.isEmpty() ? "" : " local " + from)
                + "\nlink set " + device(network) + " type bridge_slave learning off\n";
    }

    /// Returns a hardware address for the device that no container has. A device that is created
    /// without one gets it from udev a moment later, and the kernel then drops all its neighbours.
    private static String macAddress(Network network) {
        byte[] id = ByteBuffer.allocate(Integer.BYTES).putInt((int) network.vxlanId()).array();
        return "02:53:" + HexFormat.ofDelimiter(":").formatHex(id);
    }

    /// Whether a line of `ip -d -o link` shows a tunnel with this source address and port.
    static boolean sends(String link, String from, long port) {
        return link.contains(" dstport " + port + " ")
                && (from.isEmpty() ? !link.contains(" local ")
                        : link.contains(" local " + from + " "));
    }

    /// Returns the commands for `ip` that change the neighbours from `before` to these.
    String neighbourChanges(Tunnel before, String device) {
        return changes("neigh # dev " + device, " lladdr # nud permanent", before.neighbours,
                neighbours);
    }

    /// Returns the commands for `bridge` that change the hosts from `before` to these.
    String deviceChanges(Tunnel before, String device) {
        return changes("fdb # dev " + device + " self", " dst #", before.hosts, hosts);
    }

    /// Like [#deviceChanges], in the device's bridge too.
    String hostChanges(Tunnel before, String device) {
        return deviceChanges(before, device)
                + changes("fdb # dev " + device + " master", " static", before.hosts, hosts);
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
