package swarm.net.kernel;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import swarm.core.model.Problem;
import swarm.core.routes.RouteTables;
import swarm.runtime.Subprocess;

/// Keeps a copy of each [NftTable] in the kernel. The name of a copy ends with a digest of its
/// text, so nothing is written while that is the same, also after a restart of the daemon.
///
/// Owned by one thread.
final class NftCopies {
    /// The copies of all daemons that the kernel has, as `inet NAME`.
    private final List<String> present = new ArrayList<>();

    /// Returns the operator's tables that have an input chain that may drop. `ipv4` and `ipv6` tell which chains
    /// iptables has listed.
    List<NftTable> read(HostChains ipv4, HostChains ipv6) throws IOException {
        Map<String, List<String>> inputs = new TreeMap<>();
        present.clear();
        String table = "";
        String chain = "";
        for (String line : Subprocess.find("nft").isEmpty() ? List.<String>of()
                : Command.run("", "nft", "list", "chains").output().lines().toList()) {
            table = line.startsWith("table ") ? line.replaceAll("^table | \\{.*", "") : table;
            chain = line.startsWith("\tchain ") ? line.split(" ")[1] : chain;
            if (line.startsWith("table ") && table.contains(" SWARM-")) {
                present.add(table);
            } else if (line.contains(NftTable.HOOK) && table.matches("(inet|ip6?) .*")
                    && !isListed(table + " " + chain, table.startsWith("ip6 ") ? ipv6 : ipv4)) {
                inputs.computeIfAbsent(table, _ -> new ArrayList<>()).add(chain);
            }
        }
        List<NftTable> tables = new ArrayList<>();
        for (String name : inputs.keySet()) {
            tables.add(NftTable.parse(name, Command.run("", "nft", "--stateless", "list table "
                    + name).orFail("cannot read the firewall"), inputs.get(name)));
        }
        return tables.stream().filter(NftTable::mayDrop).toList();
    }

    private static boolean isListed(String chain, HostChains listed) {
        return chain.matches("ip6? filter INPUT") && listed.inNftables() && !listed.hidesInput();
    }

    /// Returns the copies for some ports, by their names.
    static Map<String, Copy> of(List<NftTable> tables, String entry, List<RouteTables.Port> ports,
            PortRules.Host host) {
        Map<String, Copy> copies = new TreeMap<>();
        for (NftTable table : ports.isEmpty() ? List.<NftTable>of() : tables) {
            String text = table.copy(ports, host);
            copies.put(table.name().replace(" ", " " + entry + "-") + "-"
                    + Ruleset.digest(List.of(text)), new Copy(table, text));
        }
        return copies;
    }

    record Copy(NftTable original, String objects) { }

    /// Creates the copies that are missing, and then deletes the others that are `own`. Returns the
    /// problem of a table that cannot be copied. Its old copy goes too: it may lock clients out.
    Optional<Problem> write(Map<String, Copy> wanted, Predicate<String> own) throws IOException {
        Optional<Problem> problem = Optional.empty();
        for (String name : wanted.keySet().stream().filter(its -> !present.contains(its)).toList()) {
            NftTable original = wanted.get(name).original();
            Subprocess.Result done = !original.isCopyable()
                    ? new Subprocess.Result(false, "", "it mixes rules of nft and of iptables")
                    : Command.run("table " + name + " {\n" + wanted.get(name).objects() + "}\n",
                            "nft", "--file", "-");
            if (done.succeeded()) {
                present.add(name);
            } else {
                problem = Optional.of(Problem.Kind.NETWORKS.of(done.failure("published ports do "
                        + "not obey the table " + original.name() + ", which cannot be copied")
                        .getMessage()).withRemedy("Change that rule, or see swarm-net(7)."));
            }
        }
        for (String name : present.stream().filter(own.and(its -> !wanted.containsKey(its)))
                .toList()) {
            present.remove(name);
            Command.run("", "nft", "delete table " + name).orFail("cannot remove a firewall rule");
        }
        return problem;
    }
}
