package swarm.net.kernel;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import swarm.core.model.Problem;
import swarm.runtime.Subprocess;

/// Finds out whether the firewall has what the container engine has put there at its start. An
/// engine does not notice when another program removes that, and only a restart brings it back.
public final class EngineRules {
    /// Exists while firewalld runs, and perhaps afterwards.
    static final Path FIREWALLD = Path.of("/run/firewalld");
    /// A rule by which the operator forwards everything, or the packets of the tunnel.
    private static final Pattern ADMITS_TUNNEL =
            Pattern.compile("-A (FORWARD|DOCKER-USER)( -o " + PortTunnel.DEVICE + ")? -j ACCEPT");
    /// The tables of the legacy iptables. Its program would create those that it is asked for.
    private static final Path LEGACY_TABLES = Path.of("/proc/self/net/ip_tables_names");

    private EngineRules() { }

    /// Returns whether the rules of the engine with this default bridge are gone. False if that
    /// cannot be found out, as for an engine in another network namespace.
    public static boolean gone(String bridge, boolean nftables) throws IOException {
        if (!Interfaces.any(bridge::equals)) {
            return false;
        }
        if (nftables) {
            return Subprocess.find("nft").isPresent() && !Command.output("nft", "list", "tables")
                    .contains(" docker-bridges");
        }
        // The engine may have come with another variant of iptables than this host's.
        return !hasChains("iptables") && !hasChains("iptables-nft")
                && !(hasLegacyTables() && hasChains("iptables-legacy"));
    }

    private static boolean hasLegacyTables() throws IOException {
        return Files.isReadable(LEGACY_TABLES)
                && Files.readAllLines(LEGACY_TABLES).containsAll(List.of("filter", "nat"));
    }

    /// Returns the problem if the engine's rules are in another variant of iptables than ours, and
    /// drop what we forward to other nodes. A packet has to pass both variants. `saved` is the
    /// output of our `iptables-save`.
    static Optional<Problem> inOtherVariant(String saved) throws IOException {
        if (areIn(saved) || !hasLegacyTables()) {
            return Optional.empty();
        }
        for (String iptables : List.of("iptables-legacy", "iptables-nft")) {
            if (dropsWithoutOurRules(iptables)) {
                return Optional.of(Problem.Kind.NETWORKS.of("published ports do not reach the "
                        + "tasks on other nodes: the engine uses " + iptables + ", which drops "
                        + "their packets, and this daemon the other variant")
                        .withRemedy("Run `update-alternatives --set iptables /usr/sbin/" + iptables
                                + "` there, and reboot."));
            }
        }
        return Optional.empty();
    }

    private static boolean dropsWithoutOurRules(String iptables) throws IOException {
        if (Subprocess.find(iptables).isEmpty()) {
            return false;
        }
        String rules = Command.run("", iptables, "--wait", "-S").output();
        return rules.contains("-P FORWARD DROP") && rules.contains(" -j DOCKER")
                && !rules.contains(" -j " + Ruleset.AFTER_USER)
                && !ADMITS_TUNNEL.matcher(rules).find();
    }

    /// Whether the output of `iptables-save` shows what [#gone] looks for. If not, the rules may
    /// still be in a table that this program does not list.
    public static boolean areIn(String saved) {
        boolean hasChain = HostChains.table(saved, "filter").stream()
                .anyMatch(line -> line.startsWith(":DOCKER "));
        return hasChain
                && saved.contains("\n-A PREROUTING -m addrtype --dst-type LOCAL -j DOCKER\n");
    }

    /// Engines of all versions need these two to start a container with a port.
    private static boolean hasChains(String iptables) throws IOException {
        return Subprocess.find(iptables).isPresent()
                && Command.run("", iptables, "--wait", "-S", "DOCKER").succeeded()
                && Command.run("", iptables, "--wait", "-t", "nat", "-C", "PREROUTING", "-m",
                        "addrtype", "--dst-type", "LOCAL", "-j", "DOCKER").succeeded();
    }

    /// Returns whether firewalld runs and has the bridge in none of its zones. An engine puts its
    /// bridges there only if firewalld has started before it.
    public static boolean unknownToFirewalld(String bridge) throws IOException {
        if (!Files.exists(FIREWALLD) || Subprocess.find("nft").isEmpty()
                || !Interfaces.any(bridge::equals)) {
            return false;
        }
        String table = Command.run("", "nft", "list", "table", "inet", "firewalld").output();
        return table.contains(" hook forward ") && !table.contains("\"" + bridge + "\"");
    }
}
