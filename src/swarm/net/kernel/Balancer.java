package swarm.net.kernel;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Writes the rules that spread new connections over the tasks of a service.
///
/// The kernel keeps a UDP client with its task as long as the client sends, even if the task is
/// gone. So UDP connections get a conntrack zone that changes whenever a task leaves or the rules
/// were lost, and are then routed again. While tasks are only added, the zone stays.
final class Balancer {
    /// The number of zones besides 0, which all other connections have.
    private static final int ZONES = 0xffff;
    /// A rule that sets a zone, by its address or port.
    private static final Pattern ZONE =
            Pattern.compile("(?:-d|--dport) ([0-9.]+).* --zone-orig ([0-9]+)");

    private final Ruleset before;
    private final Ruleset rules;
    /// The zones in `before`, by address or port.
    private final TreeMap<String, Integer> zones = new TreeMap<>();

    /// `rules` are the new ones. `before` is what the kernel has, with the zones in the chain
    /// `block` of `raw`.
    Balancer(Ruleset before, String block, Ruleset rules) {
        this.before = before;
        this.rules = rules;
        before.rules("raw", block).stream().map(ZONE::matcher).filter(Matcher::find)
                .forEach(rule -> zones.put(rule.group(1), Integer.valueOf(rule.group(2))));
    }

    /// Returns one rule of `nat` for each target, the last first, which choose them in turn. A rule
    /// counts the connections that those before it have left: every third, every second, the rest.
    static List<String> turns(String match, List<String> targets) {
        List<String> turns = new ArrayList<>();
        for (int left = targets.size(); left > 0; left--) {
            String turn =
                    left == 1 ? "" : "-m statistic --mode nth --packet 0 --every " + left + " ";
            turns.add(match + turn + "-j " + targets.get(left - 1));
        }
        return turns;
    }

    /// Returns the target that sets the zone of an address or port, whose chain has been written.
    String zone(String key, String chain) {
        TreeSet<String> now = destinations(rules, chain);
        int first = 1 + Math.floorMod(now.toString().hashCode(), ZONES);
        TreeSet<String> earlier = destinations(before, chain);
        int zone = !zones.containsKey(key) ? first : !earlier.isEmpty() && now.containsAll(earlier)
                ? zones.get(key) : 1 + zones.get(key) % ZONES;
        return "CT --zone-orig " + zone;
    }

    private static TreeSet<String> destinations(Ruleset rules, String chain) {
        return rules.rules("nat", chain).stream()
                .map(rule -> rule.substring(rule.lastIndexOf(' ') + 1))
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
