package swarm.net.kernel;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Writes the rules that spread new connections over the tasks of a service.
///
/// The kernel keeps a UDP client with its task as long as the client sends, even if the task is
/// gone. So UDP connections get a conntrack zone that changes whenever a task leaves, and are then
/// led anew. While tasks are only added, the zone stays, and so do the clients.
final class Balancer {
    /// The number of zones besides 0, which all other connections have.
    private static final int ZONES = 0xffff;
    private static final MathContext DIGITS = new MathContext(9);
    /// A rule that sets a zone, by its address or port.
    private static final Pattern ZONE =
            Pattern.compile("(?:-d|--dport) ([0-9.]+).* --zone-orig ([0-9]+)");

    private final Ruleset before;
    private final Ruleset rules;
    /// The zones in `before`, by address or port.
    private final TreeMap<String, Integer> zones = new TreeMap<>();

    /// Adds to `rules`. `before` is what the kernel has, with the zones in the chain `block` of
    /// `raw`. Earlier releases have no blocks, and keep them in the chain `owner`.
    Balancer(Ruleset before, String owner, String block, Ruleset rules) {
        this.before = before;
        this.rules = rules;
        Stream.of(owner, block).flatMap(chain -> before.rules("raw", chain).stream())
                .map(ZONE::matcher).filter(Matcher::find)
                .forEach(rule -> zones.put(rule.group(1), Integer.valueOf(rule.group(2))));
    }

    /// Adds rules to a chain of `nat` that choose one of the targets, each with the same
    /// probability. A rule is reached if those before it did not match: one of three, one of two,
    /// the last.
    void choose(String chain, String match, List<String> targets) {
        for (int left = targets.size(); left > 0; left--) {
            String chance = left == 1 ? "" : "-m statistic --mode random --probability "
                    + BigDecimal.ONE.divide(BigDecimal.valueOf(left), DIGITS).toPlainString() + " ";
            rules.chain("nat", chain).add(match + chance + "-j " + targets.get(left - 1));
        }
    }

    /// Returns the target that sets the zone of an address or port, whose chain has been written.
    String zone(String key, String chain) {
        TreeSet<String> now = destinations(rules, chain);
        int first = 1 + Math.floorMod(now.toString().hashCode(), ZONES);
        int zone = !zones.containsKey(key) ? first : now.containsAll(destinations(before, chain))
                ? zones.get(key) : 1 + zones.get(key) % ZONES;
        return "CT --zone-orig " + zone;
    }

    private static TreeSet<String> destinations(Ruleset rules, String chain) {
        return rules.rules("nat", chain).stream()
                .map(rule -> rule.substring(rule.lastIndexOf(' ') + 1))
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
