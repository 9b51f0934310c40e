package swarm.net.kernel;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import swarm.core.model.IpAddress;
import swarm.core.model.Network;
import swarm.core.model.NetworkEndpoint;
import swarm.core.model.NodeId;
import swarm.core.model.Peer;
import swarm.core.routes.NetworkTable;
import swarm.core.routes.RouteTables;
import swarm.core.store.SharedMap;

/// Configures the kernel for each network whose bridge the engine has created. Several daemons of a
/// test lab may configure the same machine; they have the same tables and do the same.
///
/// Owned by one thread.
final class KernelNetworks {
    /// Exists only if packets in a bridge can pass iptables.
    private static final Path BRIDGE_NETFILTER = Path.of("/proc/sys/net/bridge");

    /// By tunnel, the index of the bridge that a network is or was to be configured for. An engine
    /// that creates a bridge again gives it another index.
    private final TreeMap<String, Integer> configured = new TreeMap<>();
    /// What the kernel has of these, as far as that is certain. Other networks are read from it.
    private final TreeMap<String, Written> written = new TreeMap<>();
    private final Firewall firewall;
    /// The containers' interfaces in the bridges that reflect, as last seen.
    private final TreeSet<String> reflecting = new TreeSet<>();
    private final NameService names;

    /// A network's tunnel, with its source address and entries, and what these depend on.
    private record Written(NetworkTable table, SortedMap<NodeId, Peer> peers,
            List<String> ownHosts, String from, Tunnel tunnel) { }

    KernelNetworks(Firewall firewall, NameService names) {
        this.firewall = firewall;
        this.names = names;
    }

    /// Whether this machine has a tunnel, perhaps from before the daemon was started.
    static boolean anyTunnel() {
        return Interfaces.any(Tunnel::isDevice);
    }

    /// Applies the tables. With `check`, also those that have not changed. If the kernel refuses
    /// one network, the others are configured all the same.
    ///
    /// @throws IOException with a one-sentence message if the kernel refuses something
    void apply(RouteTables tables, Interfaces interfaces, boolean check) throws IOException {
        List<NetworkTable> present = present(tables, interfaces);
        TreeMap<String, Integer> bridges = new TreeMap<>();
        present.stream().map(table -> table.network().bridge())
                .forEach(bridge -> bridges.put(bridge, interfaces.index(bridge)));
        if (configured.isEmpty()) {
            // After a restart the rules exist, and containers may ask as soon as a server listens.
            names.publish(present);
        }
        for (String device : List.copyOf(configured.keySet())) {
            if (!configured.get(device).equals(bridges.get("br-" + device))) {
                configured.remove(device);
                names.remove(device);
                written.remove(device);
                remove(device);
            }
        }
        // Another daemon of a test lab may have written the rules of a network that is new here.
        if (written.size() < present.size() && tables.self().filter(Peer::tunnel).isEmpty()) {
            firewall.forget();
        }
        String failure = "";
        for (NetworkTable table : present) {
            try {
                configure(table, tables, interfaces, check);
            } catch (IOException e) {
                failure = failure.isEmpty() ? String.valueOf(e.getMessage()) : failure;
            }
        }
        names.publish(present);
        updateInterfaces(interfaces);
        names.writeRules(firewall, local(tables, interfaces), check);
        failure = failure.isEmpty() ? names.problem() : failure;
        if (!failure.isEmpty()) {
            throw new IOException(failure);
        }
    }

    /// Writes the tunnels for tables that differ only in their tasks from those that were applied
    /// last, with success and on the same interfaces. Returns the rules of the changed networks by
    /// owner, which the caller has to write before [#publishNames].
    TreeMap<String, Ruleset> writeTunnels(RouteTables tables, Interfaces interfaces)
            throws IOException {
        TreeMap<String, Ruleset> rules = new TreeMap<>();
        for (NetworkTable table : present(tables, interfaces)) {
            String device = Tunnel.device(table.network());
            if (!written.get(device).table().equals(table)) {
                written.put(device, writeTunnel(table, tables, interfaces,
                        Optional.of(written.remove(device))));
                rules.put(FirewallRules.chain(device), rules(table, tables, interfaces));
            }
        }
        return rules;
    }

    void publishNames(RouteTables tables, Interfaces interfaces) throws IOException {
        names.publish(present(tables, interfaces));
        names.writeRules(firewall, local(tables, interfaces), false);
    }

    static List<NetworkTable> present(RouteTables tables, Interfaces interfaces) {
        return tables.networks().stream()
                .filter(table -> interfaces.index(table.network().bridge()) > 0).toList();
    }

    /// Returns the test for containers on this machine. Behind a NAT, a host elsewhere may have the
    /// same address.
    static Predicate<NetworkEndpoint> local(RouteTables tables, Interfaces interfaces) {
        boolean relayed = tables.isRelayed();
        return its -> its.node().equals(tables.node()) || !relayed && interfaces.isOwn(its.host());
    }

    private void configure(NetworkTable table, RouteTables tables, Interfaces interfaces,
            boolean check) throws IOException {
        int bridge = interfaces.index(table.network().bridge());
        String device = Tunnel.device(table.network());
        configured.putIfAbsent(device, bridge);
        Optional<Written> last = Optional.ofNullable(written.get(device));
        if (check || last.filter(its -> its.table().equals(table)
                && its.peers().equals(tables.peers())).isEmpty()) {
            written.remove(device);
            Written tunnel = writeTunnel(table, tables, interfaces,
                    interfaces.index(device) > 0 ? last : Optional.empty());
            firewall.write(FirewallRules.chain(device), rules(table, tables, interfaces), false)
                    .orFail("cannot write the firewall rules for networks");
            written.put(device, tunnel);
        }
        Mtu.set(interfaces, table.network().bridge(), tables.mtu(table.network()));
        names.serve(table.network());
    }

    private Ruleset rules(NetworkTable table, RouteTables tables, Interfaces interfaces)
            throws IOException {
        Network network = table.network();
        boolean closed = network.encrypted() || table.places().samples().stream()
                .map(NetworkEndpoint::host).allMatch(IpAddress::isLoopback);
        Ruleset before = firewall.rules(FirewallRules.chain(Tunnel.device(network)));
        return new FirewallRules(network, tables.port(network), closed)
                .of(table, local(tables, interfaces), before);
    }

    /// Changes the tunnel of a network, which is as in `last` or, if that is empty, unknown.
    private static Written writeTunnel(NetworkTable table, RouteTables tables,
            Interfaces interfaces, Optional<Written> last) throws IOException {
        Network network = table.network();
        String device = Tunnel.device(network);
        Predicate<NetworkEndpoint> local = local(tables, interfaces);
        List<String> own = table.places().samples().stream().filter(local)
                .map(NetworkEndpoint::host).distinct().toList();
        String from = own.stream().filter(host -> !network.encrypted() && interfaces.isOwn(host)
                && !IpAddress.isLoopback(host)).findFirst().orElse("");
        Optional<Written> before = last.filter(its -> its.from().equals(from));
        if (before.isEmpty()) {
            createTunnel(network, from, tables.port(network));
        }
        Function<NetworkEndpoint, Optional<String>> way =
                to -> local.test(to) ? Optional.empty() : tables.way(network, to);
        // While all other tasks keep their ways, only the entries of the changed ones are compared.
        Optional<List<NetworkEndpoint>> changed = before
                .filter(its -> its.peers().equals(tables.peers()) && its.ownHosts().equals(own))
                .map(its -> table.endpoints().since(its.table().endpoints()).stream()
                        .flatMap(SharedMap.Difference::values).toList());
        Tunnel all = before.isPresent() ? before.get().tunnel() : read(device);
        Tunnel there = changed.map(all::take).orElse(all);
        Tunnel wanted = changed.map(some -> Tunnel.of(table, some, way))
                .orElseGet(() -> Tunnel.of(table, way));
        for (Command.Result done : List.of(
                Command.batch("ip", wanted.neighbourChanges(there, device)),
                Command.batch("bridge", wanted.hostChanges(there, device)))) {
            if (!done.succeeded() && before.isPresent()) {
                // Somebody else has changed the entries.
                return writeTunnel(table, tables, interfaces, Optional.empty());
            }
            done.orFail("cannot set up the tunnel of network " + network.name());
        }
        return new Written(table, tables.peers(), own, from,
                changed.isPresent() ? all.add(wanted) : wanted);
    }

    private static Tunnel read(String device) throws IOException {
        return Tunnel.parse(
                Command.output("ip", "-4", "neigh", "show", "dev", device, "nud", "permanent"),
                Command.output("bridge", "fdb", "show", "dev", device));
    }

    /// Creates the tunnel, unless it is there as it should be.
    private static void createTunnel(Network network, String from, long port) throws IOException {
        if (!Files.exists(BRIDGE_NETFILTER) && Command.find("modprobe").isPresent()) {
            Command.run("", "modprobe", "br_netfilter");
        }
        if (!isConnected(network, from, port)) {
            // The bridge gets another hardware address, and containers may know the old one.
            Path announces = Interfaces.setting(network.bridge(), "arp_notify");
            if (Files.isWritable(announces)) {
                Files.writeString(announces, "1");
            }
            Command.run("", "ip", "link", "del", Tunnel.device(network));
            Command.Result made =
                    Command.run(Tunnel.creation(network, from, port), "ip", "-batch", "-");
            // Another daemon of a test lab may have been faster.
            if (!made.succeeded() && !isConnected(network, from, port)) {
                made.orFail("cannot connect network " + network.name() + " to other nodes");
            }
        }
    }

    private static boolean isConnected(Network network, String from, long port)
            throws IOException {
        String there = Command.run("", "ip", "-d", "link", "show", "dev", Tunnel.device(network))
                .output() + " ";
        return there.contains(" master " + network.bridge() + " ")
                && there.contains(" learning off ") && Tunnel.sends(there, from, port);
    }

    /// Removes a tunnel and the chains of its network. If the chains are in use, by another daemon
    /// of a test lab, all stays until the tunnel has no bridge.
    private void remove(String device) throws IOException {
        firewall.forget();
        if (firewall.write(FirewallRules.chain(device), new Ruleset(), false).succeeded()) {
            Command.run("", "ip", "link", "del", device);
        }
    }

    /// Lets packets leave a bridge through the interface by which they came: a container that calls
    /// its own service may be routed to itself. Removes tunnels without a bridge: their networks
    /// were removed while no daemon ran, or by a daemon that was killed. An interface without
    /// chains is somebody else's.
    private void updateInterfaces(Interfaces interfaces) throws IOException {
        for (String name : interfaces.names()) {
            if (Tunnel.isDevice(name) && interfaces.value(name, "master").isEmpty()
                    && !written.containsKey(name)
                    && !firewall.rules(FirewallRules.chain(name)).isEmpty()) {
                remove(name);
            }
        }
        List<String> now = interfaces.onNetworks().stream()
                .filter(name -> !Tunnel.isDevice(name)).toList();
        boolean done = Command.batch("bridge", now.stream()
                .filter(name -> !reflecting.contains(name))
                .map(name -> "link set dev " + name + " hairpin on\n")
                .collect(Collectors.joining())).succeeded();
        reflecting.clear();
        reflecting.addAll(done ? now : List.of());
    }
}
