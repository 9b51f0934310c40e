package swarm.net.kernel;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import swarm.core.model.IpAddress;
import swarm.core.model.Network;
import swarm.core.model.NetworkEndpoint;
import swarm.core.model.NodeId;
import swarm.core.model.Peer;
import swarm.core.routes.NetworkTable;
import swarm.core.routes.RouteTables;
import swarm.runtime.IoAction;
import swarm.runtime.Subprocess;

/// Configures the kernel for each network whose bridge the engine has created. Several daemons of a
/// test lab may configure the same machine; they have the same tables and do the same.
///
/// Owned by one thread.
final class KernelNetworks {
    /// By tunnel, the index of the bridge that a network is or was to be configured for. An engine
    /// that creates a bridge again gives it another index.
    private final TreeMap<String, Integer> configured = new TreeMap<>();
    /// What was written for these, until the kernel is seen to differ. Others are read from it.
    private final TreeMap<String, Written> written = new TreeMap<>();
    private final Firewall firewall;
    /// The containers' interfaces that had hairpin mode after the last pass.
    private final TreeSet<String> reflecting = new TreeSet<>();
    private final NameService names;
    private final Consumer<String> onDamage;

    /// The inputs of a network's tunnel and rules. `way` gives the host for each container that
    /// needs one, and depends only on `peers` and `ownHosts`.
    private record Written(NetworkTable table, SortedMap<NodeId, Peer> peers, List<String> ownHosts,
            NetworkDevices devices, Function<NetworkEndpoint, Optional<String>> way,
            List<NodeId> lost) {
        static Written of(NetworkTable table, Pass pass) {
            Network network = table.network();
            Predicate<NetworkEndpoint> local = pass.local();
            List<String> own = table.places().samples().stream().filter(local)
                    .map(NetworkEndpoint::host).distinct().toList();
            String from = own.stream().filter(host -> !network.encrypted()
                    && pass.interfaces().isOwn(host) && !IpAddress.isLoopback(host))
                    .findFirst().orElse("");
            NetworkDevices devices = new NetworkDevices(network, from, pass.tables().port(network),
                    pass.tables().mtu(network));
            return new Written(table, pass.tables().peers(), own, devices,
                    to -> local.test(to) ? Optional.empty() : pass.tables().way(network, to),
                    pass.tables().lost());
        }

        Tunnel entries() {
            return Tunnel.of(table, way);
        }

        boolean isCurrent(NetworkTable now, RouteTables tables) {
            return table.equals(now) && peers.equals(tables.peers()) && lost.equals(tables.lost());
        }

        /// Returns the addresses whose entries may differ from those of an earlier tunnel.
        List<String> since(Written before) {
            if (peers.equals(before.peers) && ownHosts.equals(before.ownHosts)) {
                return table.addressesSince(before.table);
            }
            return Stream.of(before.table, table)
                    .flatMap(its -> its.allAddresses().stream()).toList();
        }
    }

    /// Commands for `ip` and then for `bridge`. Starting a program costs more than a hundred of
    /// its commands, so all networks share one batch.
    private record Batch(StringBuilder ip, StringBuilder bridge) {
        Batch() {
            this(new StringBuilder(), new StringBuilder());
        }

        void change(String device, Tunnel there, Tunnel wanted) {
            ip.append(wanted.neighbourChanges(there, device));
            bridge.append(wanted.hostChanges(there, device));
        }

        Subprocess.Result run() throws IOException {
            Subprocess.Result done = Command.batch("ip", ip.toString());
            return done.succeeded() ? Command.batch("bridge", bridge.toString()) : done;
        }
    }

    /// `onDamage` receives the name of each part that another program has changed.
    KernelNetworks(Firewall firewall, NameService names, Consumer<String> onDamage) {
        this.onDamage = onDamage;
        this.firewall = firewall;
        this.names = names;
    }

    /// Whether this machine has a tunnel, perhaps from before the daemon was started.
    static boolean anyTunnel() {
        return Interfaces.any(Tunnel::isDevice);
    }

    /// Removes the networks whose bridges are gone, or were created again. Forgets what was
    /// written for those that another program has changed.
    void removeGone(Pass pass) throws IOException {
        if (!pass.readsDevices()) {
            return;
        }
        List<NetworkTable> present = pass.networks();
        TreeMap<String, Integer> bridges = new TreeMap<>();
        present.stream().map(table -> table.network().bridge())
                .forEach(bridge -> bridges.put(bridge, pass.interfaces().index(bridge)));
        if (configured.isEmpty()) {
            // After a restart the rules exist, and containers may ask as soon as a server listens.
            names.publish(present, pass.tables().unreachable());
        }
        for (String device : List.copyOf(configured.keySet())) {
            if (!configured.get(device).equals(bridges.get("br-" + device))) {
                configured.remove(device);
                names.remove(device);
                written.remove(device);
                remove(device);
            }
        }
        for (String device : List.copyOf(written.keySet())) {
            Optional<String> part = findDamage(device, pass);
            if (part.isPresent()) {
                Network network = written.remove(device).table().network();
                onDamage.accept(part.get() + " of network " + network.name());
            }
        }
        // Another daemon of a test lab may have written the rules of a network that is new here.
        if (written.size() < present.size()
                && pass.tables().self().filter(Peer::tunnel).isEmpty()) {
            firewall.forget();
        }
    }

    /// Returns the part of a network that the pass has read, and that is not as it was written.
    private Optional<String> findDamage(String device, Pass pass) {
        Written last = written.get(device);
        if (!last.devices().changes(pass.interfaces()).isEmpty()) {
            return Optional.of("the devices");
        }
        return pass.listing().filter(there -> !there.tunnels().of(device).equals(last.entries()))
                .map(_ -> "the neighbours or forwarding entries");
    }

    /// Writes the tunnels that are new or whose entries are known, and stages their rules. The
    /// others are left to [#repairs], as are all of a batch that the kernel refuses.
    void write(Pass pass) throws IOException {
        Batch batch = new Batch();
        List<Written> batched = new ArrayList<>();
        for (NetworkTable table : pass.networks()) {
            Network network = table.network();
            String device = Tunnel.device(network);
            configured.putIfAbsent(device, pass.interfaces().index(network.bridge()));
            Optional<Written> last = Optional.ofNullable(written.get(device));
            if (!pass.isCheck() && last.isPresent() && last.get().isCurrent(table, pass.tables())) {
                continue;
            }
            written.remove(device);
            Written now = Written.of(table, pass);
            if (last.isPresent() && last.get().devices().equals(now.devices())) {
                List<String> changed = now.since(last.get());
                batch.change(device, Tunnel.of(last.get().table(), changed, last.get().way()),
                        Tunnel.of(table, changed, now.way()));
                batched.add(now);
            } else if (pass.readsDevices() && pass.interfaces().index(device) == 0) {
                prepareBridge(network);
                batch.ip().append(now.devices().changes(pass.interfaces()));
                batch.change(device, Tunnel.empty(), now.entries());
                batched.add(now);
            }
        }
        if (batch.run().succeeded()) {
            batched.forEach(now -> onWritten(now, pass));
        }
    }

    /// Returns an action for each network whose state is not known, which corrects the network and
    /// stages its rules. The kernel is read once for all, because this pass may have changed it.
    List<IoAction> repairs(Pass pass) throws IOException {
        List<NetworkTable> unknown = pass.networks().stream()
                .filter(table -> !written.containsKey(Tunnel.device(table.network()))).toList();
        if (unknown.isEmpty()) {
            return List.of();
        }
        TunnelListing tunnels = TunnelListing.read();
        Interfaces interfaces = Interfaces.read();
        return unknown.stream().filter(table -> interfaces.index(table.network().bridge()) > 0)
                .<IoAction>map(table -> () -> repair(table, pass, interfaces, tunnels)).toList();
    }

    private void repair(NetworkTable table, Pass pass, Interfaces interfaces,
            TunnelListing tunnels) throws IOException {
        Network network = table.network();
        String device = Tunnel.device(network);
        Written now = Written.of(table, pass);
        prepareBridge(network);
        Subprocess.Result made = Command.batch("ip", now.devices().changes(interfaces));
        // Another daemon of a test lab may have been faster.
        if (!made.succeeded() && !now.devices().changes(Interfaces.read()).isEmpty()) {
            made.orFail("cannot connect network " + network.name() + " to other nodes");
        }
        Tunnel there = now.devices().hasTunnel(interfaces) ? tunnels.of(device) : Tunnel.empty();
        Batch batch = new Batch();
        batch.change(device, there, now.entries());
        batch.run().orFail("cannot set up the tunnel of network " + network.name());
        onWritten(now, pass);
    }

    private void onWritten(Written now, Pass pass) {
        Network network = now.table().network();
        written.put(Tunnel.device(network), now);
        boolean closed = network.encrypted() || now.table().places().samples().stream()
                .map(NetworkEndpoint::host).allMatch(IpAddress::isLoopback);
        FirewallRules rules =
                new FirewallRules(network, pass.tables().port(network), closed, now.lost());
        firewall.stage(FirewallRules.chain(Tunnel.device(network)), "networks",
                before -> rules.of(now.table(), pass.local(), before));
    }

    /// Sets the MTU of a network and opens its name server, if it has its tunnel and its rules.
    void serve(Network network, Pass pass) throws IOException {
        String device = Tunnel.device(network);
        if (written.containsKey(device) && firewall.isCommitted(FirewallRules.chain(device))) {
            Mtu.set(pass.interfaces(), network.bridge(), pass.tables().mtu(network));
            boolean overIpv6 = written.get(device).devices().from().contains(":");
            String loopback = overIpv6 ? "::1" : "127.0.0.1";
            names.serve(network,
                    new InetSocketAddress(loopback, (int) pass.tables().port(network)));
        }
    }

    private static void prepareBridge(Network network) throws IOException {
        if (!Netfilter.OF_HOST.filtersBridges()) {
            Command.requestModule("br_netfilter");
        }
        // A host may forbid the kernel to load modules by itself.
        if (!Netfilter.OF_HOST.filtersBridges() && Subprocess.find("modprobe").isPresent()) {
            Command.run("", "modprobe", "br_netfilter");
        }
        // The bridge gets another hardware address, and containers may know the old one.
        if (Files.isWritable(Interfaces.setting(network.bridge(), "arp_notify"))) {
            Interfaces.enable(network.bridge(), "arp_notify");
        }
    }

    /// Removes a tunnel and the chains of its network. If the chains are in use, by another daemon
    /// of a test lab, all stays until the tunnel has no bridge.
    private void remove(String device) throws IOException {
        firewall.forget();
        if (firewall.write(FirewallRules.chain(device), new Ruleset()).succeeded()) {
            Command.run("", "ip", "link", "del", device);
        }
    }

    /// Lets packets leave a bridge through the interface by which they came: a container that calls
    /// its own service may be routed to itself. Removes tunnels without a bridge: their networks
    /// were removed while no daemon ran, or by a daemon that was killed. An interface without
    /// chains is somebody else's.
    void updateInterfaces(Interfaces interfaces) throws IOException {
        for (String name : interfaces.names()) {
            if (Tunnel.isDevice(name) && interfaces.value(name, "master").isEmpty()
                    && !written.containsKey(name)
                    && !firewall.rules(FirewallRules.chain(name)).isEmpty()) {
                remove(name);
            }
        }
        List<String> now = interfaces.onNetworks().stream()
                .filter(name -> !Tunnel.isDevice(name)).toList();
        List<String> lacking = now.stream()
                .filter(name -> !interfaces.value(name, "hairpin").equals("on")).toList();
        if (lacking.stream().anyMatch(reflecting::contains)) {
            onDamage.accept("the hairpin mode of a container's interface");
        }
        boolean done = Command.batch("bridge", lacking.stream()
                .map(name -> "link set dev " + name + " hairpin on\n")
                .collect(Collectors.joining())).succeeded();
        reflecting.clear();
        reflecting.addAll(done ? now : List.of());
    }
}
