package swarm.net.kernel;

import static java.util.function.Predicate.not;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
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
    private static final String UNREADABLE = "cannot read the firewall";

    /// The copies of all daemons that the kernel has, as `inet NAME`.
    private final List<String> present = new ArrayList<>();
    /// The copies that this daemon needs, by name. Each has the name of its original.
    private final Map<String, NftTable> wanted = new TreeMap<>();
    /// Why the last write has left a table without its copy; empty if each has one.
    private Optional<Problem> problem = Optional.empty();

    /// Returns the operator's tables that have an input chain that may drop, or that sets a mark
    /// for such a chain. The arguments are the chains that iptables has listed.
    ///
    /// Of two chains with one priority the kernel runs the older one last, but it lists only the
    /// tables by age. So those that test a mark come first here, and no ban by a mark is lost.
    List<NftTable> read(HostChains ipv4, HostChains ipv6) throws IOException {
        Subprocess.Result listed = Subprocess.find("nft").isEmpty() ? Subprocess.Result.NOTHING
                : Command.run("", "nft", "list", "chains");
        // A kernel with only the legacy iptables may lack nftables.
        String chains = ipv4.inNftables() ? listed.orFail(UNREADABLE) : listed.output();
        Map<String, List<String>> inputs = new LinkedHashMap<>();
        present.clear();
        String table = "";
        String chain = "";
        for (String line : chains.lines().toList()) {
            table = line.startsWith("table ") ? line.replaceAll("^table | \\{.*", "") : table;
            chain = line.startsWith("\tchain ") ? line.split(" ")[1] : chain;
            if (line.startsWith("table ") && table.matches("\\w+ " + Ruleset.NAME)) {
                present.add(table);
            } else if (line.contains(NftTable.HOOK) && table.matches("(inet|ip6?) .*")
                    && !isListed(table + " " + chain, table.startsWith("ip6 ") ? ipv6 : ipv4)) {
                inputs.computeIfAbsent(table, _ -> new ArrayList<>()).add(chain);
            }
        }
        List<NftTable> tables = new ArrayList<>();
        for (String name : inputs.keySet()) {
            String text = Command.run("", "nft", "--stateless", "--numeric-priority",
                    "list table " + name).orFail(UNREADABLE);
            tables.add(NftTable.parse(name, text, inputs.get(name)));
        }
        return tables.stream().filter(its -> its.mayDrop()
                || tables.stream().anyMatch(other -> other.needs(its)))
                .sorted(Comparator.comparing(its -> !its.testsMark())).toList();
    }

    private static boolean isListed(String chain, HostChains listed) {
        return chain.matches("ip6? filter INPUT") && listed.inNftables() && !listed.hidesInput();
    }

    /// Has the next write apply tables to the ports whose clients bypass the input chains.
    void plan(List<NftTable> tables, String entry, List<OpenPort> open, PortRules.Host host) {
        List<RouteTables.Port> ports = open.stream().filter(its -> its.way() != OpenPort.Way.PROXY)
                .map(OpenPort::port).toList();
        wanted.clear();
        tables.stream().filter(_ -> !ports.isEmpty()).map(table -> table.copy(ports, host, tables))
                .forEach(copy -> wanted.put(copy.name().replace(" ", " " + entry + "-") + "-"
                        + Ruleset.digest(List.of(copy.objects())), copy));
    }

    /// Creates the copies that are missing, and then deletes the others that are `own`. An old copy
    /// also goes if the new one is refused, because it may lock clients out.
    void write(Predicate<String> own) throws IOException {
        problem = Optional.empty();
        for (String name : wanted.keySet()) {
            if (!present.contains(name)) {
                create(name, wanted.get(name));
            }
        }
        for (String name : present.stream().filter(own.and(not(wanted::containsKey))).toList()) {
            present.remove(name);
            Command.run("", "nft", "delete table " + name).orFail("cannot remove a firewall rule");
        }
    }

    private void create(String name, NftTable copy) throws IOException {
        Optional<String> obstacle = copy.obstacle();
        Subprocess.Result done = obstacle.isEmpty()
                ? Command.run("table " + name + " {\n" + copy.objects() + "}\n", "nft", "-f", "-")
                : new Subprocess.Result(false, "", obstacle.get());
        if (done.succeeded()) {
            present.add(name);
        } else {
            problem = Optional.of(Problem.Kind.NETWORKS.of(done.failure("published ports do not "
                    + "obey the table " + copy.name() + ", which cannot be copied").getMessage()));
        }
    }

    Optional<Problem> problem() {
        return problem;
    }
}
