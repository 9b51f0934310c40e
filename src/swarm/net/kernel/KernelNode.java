package swarm.net.kernel;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import swarm.core.model.Peer;
import swarm.core.routes.RouteTables;

/// Configures what a node's kernel has only once: the rules of [PortRules], the [PortTunnel], and
/// the device through which packets enter the relay. It compares with what the kernel has, so a
/// restart of the daemon changes nothing. Owned by one thread.
final class KernelNode {
    private static final String RELAY = RouteTables.RELAY_DEVICE;
    /// Without the device, packets for the relay must not take the default route. systemd-networkd
    /// would delete this route if it had another protocol than `kernel`.
    private static final String BLACKHOLE = " blackhole " + Peer.RELAY + " metric 1000";

    private final Firewall firewall;
    /// The tunnel's settings that were written last; empty if they have to be compared.
    private Optional<List<Object>> written = Optional.empty();

    /// This machine when its interfaces were last read; empty before the first pass.
    private Optional<PortRules.Host> host = Optional.empty();

    KernelNode(Firewall firewall) {
        this.firewall = firewall;
    }

    /// Creates the relay's device if it is needed. It outlives the daemon, so that nothing for the
    /// relay leaves the host meanwhile.
    void writeRelay(Pass pass) throws IOException {
        boolean there = pass.interfaces().index(RELAY) > 0;
        if (pass.devices() && pass.tables().needsRelay() && (pass.check() || !there)) {
            Command.batch("ip", "route replace" + BLACKHOLE + " proto kernel\n"
                    + (there ? "" : "tuntap add " + RELAY + " mode tun\n")
                    + "link set " + RELAY + " mtu 65535 txqueuelen 1000 up\n"
                    + "route replace " + Peer.RELAY + " dev " + RELAY + "\n")
                    .orFail("cannot set up the relay");
        }
    }

    /// Removes the relay's device, unless the tunnel of a network may still send into it.
    void removeRelay(Interfaces interfaces) throws IOException {
        if (interfaces.index(RELAY) > 0 && !KernelNetworks.anyTunnel()) {
            Command.batch("ip", "link del " + RELAY + "\nroute del" + BLACKHOLE + "\n");
        }
    }

    /// Stages the rules, with those of the published ports that are `bound`.
    void stageRules(Pass pass, Set<String> bound) {
        if (pass.devices()) {
            host = Optional.of(pass.interfaces().host());
        }
        firewall.stage(PortRules.OWNER,
                "published ports (they need none after `swarm update --port-forwarding proxy`)",
                before -> PortRules.of(pass.tables(), host.orElseThrow(), bound, before));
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
            if (pass.check() || !there || !wanted.equals(written)) {
                written = Optional.empty();
                write(tunnel, from, pass);
                written = wanted;
            }
        } else if (there) {
            Command.batch("ip", "link del " + PortTunnel.DEVICE + "\n");
        }
    }

    private static void write(PortTunnel tunnel, String from, Pass pass) throws IOException {
        String failure = "cannot set up the tunnel for published ports";
        String device = PortTunnel.DEVICE;
        String link = pass.interfaces().link(device);
        boolean created = tunnel.isCreated(link, from);
        String shown;
        String hosts;
        if (pass.listing().isPresent() && created && tunnel.isActive(pass.interfaces())) {
            shown = pass.listing().get().tunnel();
            hosts = pass.listing().get().tunnelHosts();
        } else {
            shown = Command.batch("ip",
                    (created || link.isEmpty() ? "" : "link del " + device + "\n")
                    + (created ? "" : tunnel.creation(from)) + tunnel.activation()
                    + PortTunnel.SHOW).orFail(failure);
            hosts = Command.output("bridge", "fdb", "show", "dev", device);
        }
        for (String key : List.of("src_valid_mark", "route_localnet")) {
            Files.writeString(Interfaces.setting(device, key), "1");
        }
        Tunnel there = Tunnel.parse(shown, hosts);
        Command.batch("bridge", tunnel.entries().deviceChanges(there, device)).orFail(failure);
        Command.batch("ip", tunnel.entries().neighbourChanges(there, device)
                + PortTunnel.routingChanges(shown, tunnel.routing())).orFail(failure);
    }
}
