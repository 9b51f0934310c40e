package swarm.net.kernel;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import swarm.core.model.Problem;
import swarm.runtime.Subprocess;

/// Finds rules of the operator that [ClosedPorts] does not read, and that may drop clients.
final class UnreadRules {
    private UnreadRules() { }

    /// Returns the problem of the first such rules. `ipv4` has the chains that iptables has listed.
    static Optional<Problem> find(HostChains ipv4) throws IOException {
        if (Files.exists(EngineRules.FIREWALLD) && Subprocess.find("nft").isEmpty()) {
            return bypass("firewalld: the program nft is missing",
                    "Install the package nftables there.");
        }
        if (ipv4.user().rules().anyMatch(FilterRule::isHidden)) {
            return bypass("DOCKER-USER: it has a rule of nft", "Write its rules with iptables.");
        }
        for (String family : List.of("ip", "ip6")) {
            for (String table : ipv4.inNftables() ? List.of("filter", "mangle")
                    : List.of("mangle")) {
                if (mayDropInLegacy(family, table)) {
                    return bypass("the rules in the table " + table + " of " + family
                            + "tables-legacy", "Move them to the table filter of `" + family
                            + "tables`.");
                }
            }
        }
        return Optional.empty();
    }

    /// The program would create a table that it is asked for, so the kernel is asked first.
    private static boolean mayDropInLegacy(String family, String table) throws IOException {
        Path names = Path.of("/proc/self/net", family + "_tables_names");
        String save = family + "tables-legacy-save";
        boolean exists = Files.isReadable(names) && Files.readAllLines(names).contains(table);
        if (!exists || Subprocess.find(save).isEmpty()) {
            return false;
        }
        List<String> lines = Command.run("", save, "-t", table).output().lines().toList();
        return FilterChain.parse("INPUT", lines).mayDrop()
                || FilterChain.parse(HostChains.USER, lines).mayDrop();
    }

    private static Optional<Problem> bypass(String rules, String remedy) {
        return Optional.of(
                Problem.Kind.NETWORKS.of("published ports may bypass " + rules).withRemedy(remedy));
    }
}
