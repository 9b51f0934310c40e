package swarm.net.kernel;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import swarm.core.model.IpAddress;
import swarm.core.model.Problem;
import swarm.core.routes.RouteTables;

/// Writes our rules in ip6tables. They close the tunnels of a node with an IPv6 address to
/// strangers, and published ports as [PortGuard] decides. Networks and ports work without them, so
/// a failure is only reported.
///
/// Owned by one thread.
final class Ipv6Guard {
    private final Firewall firewall;
    /// False once a pass has removed the rules. An earlier daemon may have left some.
    private boolean mayHaveRules = true;
    /// Why the last pass has not written the rules; empty if it has, or none are needed.
    private Optional<Problem> problem = Optional.empty();

    /// `onDamage` receives the name of each part that another program has changed.
    Ipv6Guard(Consumer<String> onDamage) {
        firewall = new Firewall(Iptables.forIpv6(), onDamage);
    }

    /// Reads all rules now. Returns them in the form of `ip6tables-save`; none if that fails.
    String read() {
        firewall.forget();
        try {
            return firewall.saved();
        } catch (IOException unreadable) {
            // The next write fails too, and that is reported.
            return "";
        }
    }

    /// Writes the rules, or removes them if they are no longer needed. `closing` has those of the
    /// published ports.
    void write(Pass pass, Ruleset closing) {
        RouteTables tables = pass.tables();
        boolean hasTunnels = tables.owner() && !tables.networks().isEmpty()
                && tables.self().filter(self -> IpAddress.isV6(self.address())).isPresent();
        boolean needed = hasTunnels || !closing.isEmpty();
        if (!needed && !mayHaveRules) {
            return;
        }
        if (problem.isPresent()) {
            requestLegacyModule();
        }
        List<Problem> failures = new ArrayList<>();
        ClosedPorts.stage(firewall, tables, "IPv6", closing,
                _ -> hasTunnels ? PortRules.forIpv6(tables) : new Ruleset());
        firewall.commit(failures);
        mayHaveRules = needed;
        String harm = hasTunnels ? "the tunnel accepts any sender: "
                : "published ports are closed only for IPv4: ";
        problem = failures.stream().findFirst()
                .filter(_ -> hasTunnels || needed && hasIpv6(pass))
                .map(failure -> failure.withCause(harm + failure.cause())
                .withRemedy("Install ip6tables and its kernel modules there."));
    }

    private static boolean hasIpv6(Pass pass) {
        return pass.interfaces().outward().stream().anyMatch(PortPath.Link::ipv6);
    }

    /// The legacy ip6tables loads its module with `modprobe`, which fails in a container.
    private static void requestLegacyModule() {
        try {
            Command.requestModule("ip6_tables");
        } catch (IOException unavailable) {
            // The rules then fail again, and that is reported.
        }
    }

    Optional<Problem> problem() {
        return problem;
    }
}
