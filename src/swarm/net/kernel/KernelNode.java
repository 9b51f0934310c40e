package swarm.net.kernel;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import swarm.core.model.Peer;
import swarm.core.routes.RouteTables;

/// Configures what a node's kernel has only once: the rules of [PortRules], the [PortTunnel], and
/// the device through which packets enter the relay. It compares with what the kernel has, so a
/// restart of the daemon changes nothing. Owned by one thread.
final class KernelNode {
    private static final String RELAY = RouteTables.RELAY_DEVICE;
    /// Without the device, packets for the relay must not take the default route. systemd-networkd
    /// would delete this route if it had another protocol than `kernel`.
    private static final String BLACKHOLE = "blackhole " + Peer.RELAY;
    private static final String RELAY_FALLBACK = BLACKHOLE + " proto kernel metric 1000";
    private static final String RELAY_ROUTE = Peer.RELAY + " dev " + RELAY;
    /// The largest IP packet.
    private static final long RELAY_MTU = 65_535;

    private final Firewall firewall;
    private final Consumer<String> onDamage;
    /// Whether the last pass that read the devices has left the relay's as it should be.
    private boolean hadRelay;
    /// The tunnel's settings that were written last; empty if they have to be compared.
    private Optional<List<Object>> written = Optional.empty();

    /// `onDamage` receives the name of each part that another program has changed.
    KernelNode(Firewall firewall, Consumer<String> onDamage) {
        this.onDamage = onDamage;
        this.firewall = firewall;
    }

    /// Creates the relay's device if it is needed. It outlives the daemon, so that nothing for the
    /// relay leaves the host meanwhile.
    void writeRelay(Pass pass) throws IOException {
        if (!pass.readsDevices()) {
            return;
        }
        if (pass.tables().needsRelay() && !hasRelay(pass)) {
            if (hadRelay) {
                onDamage.accept("the device or the routes of the relay");
            }
            hadRelay = false;
            boolean exists = pass.interfaces().index(RELAY) > 0;
            Command.batch("ip", "route replace " + RELAY_FALLBACK + "\n"
                    + (exists ? "" : "tuntap add " + RELAY + " mode tun\n")
                    + "link set " + RELAY + " mtu " + RELAY_MTU + " txqueuelen 1000 up\n"
                    + "route replace " + RELAY_ROUTE + "\n").orFail("cannot set up the relay");
        }
        hadRelay = pass.tables().needsRelay();
    }

    private static boolean hasRelay(Pass pass) {
        boolean hasRoutes = pass.listing().map(Listing::routes).stream().allMatch(
                routes -> routes.contains(RELAY_ROUTE) && routes.contains(RELAY_FALLBACK));
        return hasRoutes && pass.interfaces().isUp(RELAY)
                && pass.interfaces().hasMtu(RELAY, RELAY_MTU);
    }

    /// Removes the relay's device, unless the tunnel of a network may still send into it.
    void removeRelay(Interfaces interfaces) throws IOException {
        if (interfaces.index(RELAY) > 0 && !KernelNetworks.anyTunnel()) {
            Command.batch("ip", "link del " + RELAY + "\n"
                    + "route del " + BLACKHOLE + " metric 1000\n");
        }
    }

    /// Stages the rules, with those of the published ports that are `bound`. A port is opened in
    /// the same write that closes it to the clients whom the operator's rules drop.
    void stageRules(Pass pass, PortRules.Host host, Set<String> bound, Ruleset closing) {
        ClosedPorts.stage(firewall, pass.tables(),
                "published ports (they need none after `swarm update --port-forwarding proxy`)",
                closing, before -> PortRules.of(pass.tables(), host, bound, before));
    }

    /// Writes the tunnel if the kernel has the rules: other nodes send to it as soon as it answers
    /// their probes.
    void writeTunnel(Pass pass) throws IOException {
        if (!firewall.isCommitted(PortRules.OWNER)) {
            return;
        }
        RouteTables tables = pass.tables();
        Interfaces interfaces = pass.interfaces();
        boolean there = interfaces.index(PortTunnel.DEVICE) > 0;
        if (tables.forwarding().isPresent()) {
            PortTunnel tunnel = new PortTunnel(tables, tables.self().orElseThrow());
            String from = tunnel.self().relayed() || !interfaces.isOwn(tunnel.self().address())
                    ? "" : tunnel.self().address();
            Optional<List<Object>> wanted = Optional.of(
                    List.of(tunnel.creation(from), tunnel.activation(), tunnel.entries()));
            boolean wasWritten = wanted.equals(written);
            if (pass.isCheck() || !there || !wasWritten) {
                written = Optional.empty();
                if (write(tunnel, from, pass) && wasWritten) {
                    onDamage.accept("the tunnel for published ports");
                }
                written = wanted;
            }
        } else if (there) {
            written = Optional.empty();
            Command.batch("ip", "link del " + PortTunnel.DEVICE + "\n");
        }
    }

    /// Writes what differs in the kernel, and returns whether anything did.
    private static boolean write(PortTunnel tunnel, String from, Pass pass) throws IOException {
        String failure = "cannot set up the tunnel for published ports";
        String device = PortTunnel.DEVICE;
        String links = tunnel.deviceChanges(pass.interfaces(), from);
        Command.batch("ip", links).orFail(failure);
        boolean lackedSetting = false;
        for (String key : List.of("src_valid_mark", "route_localnet")) {
            lackedSetting |= Interfaces.enable(device, key);
        }
        Optional<Listing> current = pass.listing().filter(_ -> links.isEmpty());
        TunnelListing there = current.isPresent() ? current.get().tunnels() : TunnelListing.read();
        String shown = current.isPresent() ? current.get().routes() : Listing.readRoutes();
        Tunnel entries = tunnel.entries();
        String hosts = entries.hostChanges(there.of(device), device);
        String routes = entries.neighbourChanges(there.of(device), device)
                + PortTunnel.routingChanges(shown, tunnel.routing());
        Command.batch("bridge", hosts).orFail(failure);
        Command.batch("ip", routes).orFail(failure);
        return lackedSetting || !(links + hosts + routes).isEmpty();
    }
}
