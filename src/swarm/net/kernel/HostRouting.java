package swarm.net.kernel;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import swarm.core.model.Network;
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

    /// Applies the tables. With `check` the kernel is compared even if they are the same.
    void apply(RouteTables tables, Interfaces interfaces, boolean check) throws IOException {
        List<NetworkTable> present = KernelNetworks.present(tables, interfaces);
        List<Network> networks = present.stream().map(NetworkTable::network).toList();
        SharedSubnets shared = written.filter(last -> !check && last.networks().equals(networks))
                .isPresent() ? written.get().shared() : SharedSubnets.parse(
                        Command.output("ip", "-4", "-o", "route", "show", "table", "all"), present);
        List<RoutingRules.Rule> rules = new ArrayList<>(shared.routing());
        tables.forwarding().ifPresent(_ -> rules.addAll(PortTunnel.rules(tables)));
        policy.apply(rules, check);
        if (written.filter(last -> last.shared() == shared).isEmpty()) {
            written = Optional.empty();
            shared.write();
            written = Optional.of(new Written(networks, shared));
        }
        firewall.write(SharedSubnets.OWNER, rules(tables, interfaces), false)
                .orFail("cannot write the firewall rules for networks");
    }

    /// Returns the firewall's rules, for the routes that `apply` has found.
    Ruleset rules(RouteTables tables, Interfaces interfaces) throws IOException {
        return written.orElseThrow().shared().rules(KernelNetworks.present(tables, interfaces),
                KernelNetworks.local(tables, interfaces), firewall.rules(SharedSubnets.OWNER));
    }

    /// @throws IOException if a routing rule of others keeps replies out of the tunnel
    void checkReplies(RouteTables tables) throws IOException {
        if (tables.forwarding().isPresent() && !tables.tunnelPeers().isEmpty()) {
            policy.checkReplies(PortTunnel.mark(tables.tunnelPeers().getFirst()));
        }
    }

    @Override public void close() {
        policy.close();
    }
}
