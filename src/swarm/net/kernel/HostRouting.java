package swarm.net.kernel;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import swarm.core.model.Network;
import swarm.core.model.Peer;
import swarm.core.model.Problem;
import swarm.core.model.Subnet;
import swarm.core.routes.NetworkTable;
import swarm.core.routes.RouteTables;

/// Configures what this machine routes by marks: replies into the [PortTunnel], and connections
/// with the machines in [SharedSubnets]. Owned by one thread.
final class HostRouting implements AutoCloseable {
    private final Firewall firewall;
    private final PolicyRouting policy = new PolicyRouting();
    /// The routes that were written last; empty if they have to be compared.
    private Optional<Written> written = Optional.empty();

    private record Written(List<Network> networks, SharedSubnets shared) { }

    HostRouting(Firewall firewall) {
        this.firewall = firewall;
    }

    /// Writes the routes, and stages the rules that set the marks.
    void write(Pass pass) throws IOException {
        if (pass.devices()) {
            writeRoutes(pass);
        }
        SharedSubnets shared = written.orElseThrow().shared();
        firewall.stage(SharedSubnets.OWNER, "networks",
                before -> shared.rules(pass.networks(), pass.local(), before));
    }

    private void writeRoutes(Pass pass) throws IOException {
        RouteTables tables = pass.tables();
        List<NetworkTable> present = pass.networks();
        List<Network> networks = present.stream().map(NetworkTable::network).toList();
        SharedSubnets shared;
        if (pass.listing().isPresent()) {
            shared = SharedSubnets.parse(pass.listing().get().routes(), present);
            restoreSubnetRoutes(pass, pass.listing().get().routes());
        } else if (written.isPresent() && written.get().networks().equals(networks)) {
            shared = written.get().shared();
        } else {
            shared = SharedSubnets.parse(
                    Command.output("ip", "-4", "-o", "route", "show", "table", "all"), present);
        }
        List<RoutingRules.Rule> rules = new ArrayList<>(shared.routing());
        tables.forwarding().ifPresent(_ -> rules.addAll(PortTunnel.rules(tables)));
        policy.apply(rules, pass.listing().map(Listing::rules));
        if (written.filter(last -> last.shared() == shared).isEmpty()) {
            written = Optional.empty();
            shared.write();
            written = Optional.of(new Written(networks, shared));
        }
    }

    /// The kernel adds the route to a device's subnet only together with the address. A failure is
    /// ignored, because the engine may be creating or removing the bridge.
    private static void restoreSubnetRoutes(Pass pass, String shown) throws IOException {
        StringBuilder commands = new StringBuilder();
        for (NetworkTable table : pass.networks()) {
            Network network = table.network();
            commands.append(missingRoute(network.subnet(), network.bridge(), network.gateway(),
                    shown));
        }
        if (pass.tables().forwarding().isPresent()) {
            String address = pass.tables().self().orElseThrow().calledBy(0);
            commands.append(missingRoute(Peer.PAIRS, PortTunnel.DEVICE, address, shown));
        }
        Command.batch("ip", commands.toString());
    }

    /// Returns the command that adds a route; empty if the route is `shown`, or the address is not.
    private static String missingRoute(Subnet subnet, String device, String address, String shown) {
        String route = subnet + " dev " + device + " proto kernel scope link src " + address;
        boolean hasAddress = shown.contains("local " + address + " dev " + device + " ");
        return hasAddress && !shown.contains(route) ? "route append " + route + "\n" : "";
    }

    /// Returns the problem if a routing rule of others keeps replies out of the tunnel.
    Optional<Problem> checkReplies(RouteTables tables) throws IOException {
        if (tables.forwarding().isPresent() && !tables.tunnelPeers().isEmpty()) {
            return policy.checkReplies(PortTunnel.mark(tables.tunnelPeers().getFirst()));
        }
        return Optional.empty();
    }

    @Override public void close() {
        policy.close();
    }
}
