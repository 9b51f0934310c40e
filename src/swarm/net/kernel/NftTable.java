package swarm.net.kernel;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import swarm.core.model.Problem;
import swarm.core.routes.RouteTables;

/// The input chains of one of the operator's tables of nftables, with all chains, sets and other
/// objects that they name. The copy has these chains at the hook `prerouting`, so the kernel reads
/// the rules, and this class does not.
///
/// @param name    family and name, `inet filter`
/// @param objects their text, as `nft` lists it
record NftTable(String name, String objects) {
    static final String HOOK = "type filter hook input ";
    /// A chain, a set or another object of a table. The group is its name.
    private static final Pattern OBJECT = Pattern.compile("(?ms)^\t(?:\\w+ )+(\\S+) \\{$.*?^\t}\n");
    private static final Pattern OUR_JUMP =
            Pattern.compile("(?m)^.*\\sjump " + Ruleset.NAME + "\n");
    private static final Pattern WORD = Pattern.compile("[\\w./-]+");
    /// `reject` is not valid at that hook before Linux 5.11. Quoted text is the group.
    private static final Pattern REJECT = Pattern.compile(
            "(\"[^\"\n]*\")|(?<=[\t ])reject(?: with (?:tcp reset|\\w+ (?:type )?\\S+))?(?=\\s)");
    /// How `nft` lists a match of iptables that it cannot translate.
    private static final Pattern UNTRANSLATED = Pattern.compile("(?m)^[^\"\n]*(#|\\bxt \\w+ )");
    private static final Pattern DROPS = Pattern.compile("\\b(drop|reject|queue|xt)\\b|#");
    /// After the marks of `mangle`, and before the translation.
    private static final int PRIORITY = -101;
    /// The chains that a copy has in addition.
    private static final String GATE = PortRules.OWNER + "-GATE";
    private static final String PORTS = PortRules.OWNER + "-PORTS";

    /// Reads the output of `nft --stateless list table`, for these of its input chains.
    static NftTable parse(String name, String listed, List<String> chains) {
        List<MatchResult> all = OBJECT.matcher(OUR_JUMP.matcher(listed).replaceAll(""))
                .results().toList();
        Set<String> named = new TreeSet<>(listed.contains("\tflags dormant") ? List.of() : chains);
        List<MatchResult> kept = new ArrayList<>();
        for (int before = -1; before < kept.size(); ) {
            before = kept.size();
            for (MatchResult object : all) {
                boolean isOtherHook = object.group().matches("(?s)\tchain .*\ttype \\w+ hook .*")
                        && !chains.contains(object.group(1));
                if (named.contains(object.group(1)) && !isOtherHook && !kept.contains(object)) {
                    kept.add(object);
                    WORD.matcher(object.group()).results().forEach(word -> named.add(word.group()));
                }
            }
        }
        return new NftTable(name, all.stream().filter(kept::contains).map(MatchResult::group)
                .collect(Collectors.joining()));
    }

    boolean mayDrop() {
        return DROPS.matcher(objects).find();
    }

    /// Returns the notice for a table that closes all ports but some. Only the kernel knows which.
    Optional<Problem> notice() {
        boolean isFirewalld = name.equals("inet firewalld");
        String remedy = !isFirewalld ? "accept it in the input chain"
                : "run `firewall-cmd --permanent --add-port=PORT/tcp; firewall-cmd --reload`";
        return Optional.of(Problem.Kind.CLOSED_PORTS.of("the table " + name + " closes each "
                + "published port that it does not allow").withRemedy("To open one, " + remedy
                + " there.")).filter(_ -> isFirewalld || objects.contains(" policy drop;"));
    }

    /// Whether the text has all that the kernel tests.
    boolean isComplete() {
        return !UNTRANSLATED.matcher(objects).find();
    }

    /// Returns a table that applies these rules to other machines' new connections to some ports.
    NftTable copy(List<RouteTables.Port> ports, PortRules.Host host) {
        List<String> gate = new ArrayList<>(List.of("chain " + GATE + " {", "ct state != new accept",
                "fib daddr type != local accept", link("-i lo") + "accept",
                link("-i " + PortTunnel.DEVICE) + "accept"));
        host.outside().forEach(match -> gate.add(link(match) + "goto " + PORTS));
        host.inside().forEach(match -> gate.add(link(match) + "accept"));
        gate.add("goto " + PORTS + "\n}\nchain " + PORTS + " {");
        ports.stream().filter(port -> port.subnet().isEmpty() || !name.startsWith("ip6 "))
                .forEach(port -> gate.add(port.subnet().map(its -> "ip daddr " + its + " ")
                        .orElse("") + port.protocol() + " dport " + port.number() + " return"));
        gate.add("accept\n}\n");
        return new NftTable(name, String.join("\n", gate) + REJECT.matcher(objects)
                .replaceAll(found -> found.group(1) == null ? "drop" : "$1")
                .replaceAll(HOOK + "priority [^;]+;(.*)", "type filter hook prerouting priority "
                        + PRIORITY + ";$1\njump " + GATE));
    }

    /// Translates a match of iptables for an interface.
    private static String link(String match) {
        return "iifname \"" + match.substring("-i ".length()).replace('+', '*') + "\" ";
    }
}
