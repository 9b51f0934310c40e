package swarm.net.kernel;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// A chain of the table `filter` with all chains that it jumps to, except ours. It follows a packet
/// through them as the kernel does. The kernel refuses jumps in a circle.
///
/// @param chains the rules by chain, beginning with those of `name`
record FilterChain(String name, Map<String, List<FilterRule>> chains) {
    /// Reads a chain from the lines of its table. The policy DROP becomes a last rule.
    static FilterChain parse(String name, List<String> table) {
        TreeMap<String, List<String>> lines = new TreeMap<>();
        for (String line : table) {
            if (line.startsWith("-A ") && !line.startsWith("-A SWARM-")) {
                lines.computeIfAbsent(line.split(" ", 3)[1], _ -> new ArrayList<>()).add(line);
            }
        }
        if (table.contains("-P " + name + " DROP")) {
            lines.computeIfAbsent(name, _ -> new ArrayList<>()).add("-A " + name + " -j DROP");
        }
        FilterChain parsed = new FilterChain(name, new LinkedHashMap<>());
        parsed.read(name, lines);
        return parsed;
    }

    private void read(String chain, Map<String, List<String>> lines) {
        if (lines.containsKey(chain) && !chains.containsKey(chain)) {
            List<FilterRule> rules = new ArrayList<>();
            lines.get(chain).forEach(line -> rules.add(FilterRule.parse(line, rules.size() + 1)));
            chains.put(chain, rules);
            rules.forEach(rule -> read(rule.target(), lines));
        }
    }

    Stream<FilterRule> rules() {
        return chains.values().stream().flatMap(List::stream);
    }

    /// Whether the target of a rule is a chain that has rules.
    boolean isJump(FilterRule rule) {
        return chains.containsKey(rule.target());
    }

    /// Returns a rule, and those of the chain that it jumps to.
    Stream<FilterRule> withTarget(FilterRule rule) {
        return Stream.concat(Stream.of(rule),
                chains.getOrDefault(rule.target(), List.of()).stream());
    }

    /// Returns the chain with only the rules for a client that has these traits.
    FilterChain forClient(List<FilterRule.Option> traits) {
        Map<String, List<FilterRule>> kept = new LinkedHashMap<>(chains);
        kept.replaceAll(
                (_, rules) -> rules.stream().filter(rule -> rule.appliesTo(traits)).toList());
        return new FilterChain(name, kept);
    }

    /// Returns the rule that drops a packet; empty if the packet passes.
    Optional<FilterRule> dropping(FirstPacket packet) {
        return verdict(name, packet).filter(FilterRule::drops);
    }

    boolean drops(FirstPacket packet) {
        return dropping(packet).isPresent();
    }

    /// Returns the last rule that names ports among the one that drops a packet and the jumps that
    /// lead there. Empty if the packet passes, or is dropped whatever its port.
    Optional<FilterRule> closingPort(FirstPacket packet) {
        return drops(packet) ? closingPort(name, packet) : Optional.empty();
    }

    private Optional<FilterRule> closingPort(String chain, FirstPacket packet) {
        for (FilterRule rule : chains.getOrDefault(chain, List.of())) {
            if (endsChain(rule, packet)) {
                Optional<FilterRule> later = closingPort(rule.target(), packet);
                return later.isEmpty() && rule.namesPorts() ? Optional.of(rule) : later;
            }
        }
        return Optional.empty();
    }

    /// Returns the rule that accepts or drops a packet; empty if the packet returns from the chain.
    private Optional<FilterRule> verdict(String chain, FirstPacket packet) {
        for (FilterRule rule : chains.getOrDefault(chain, List.of())) {
            if (endsChain(rule, packet)) {
                return isFinal(rule) ? Optional.of(rule) : verdict(rule.target(), packet);
            }
        }
        return Optional.empty();
    }

    /// Whether a rule keeps a packet from the later rules of its chain.
    private boolean endsChain(FilterRule rule, FirstPacket packet) {
        return rule.matches(packet) && (isFinal(rule) || rule.isGoto()
                || rule.target().equals("RETURN") || verdict(rule.target(), packet).isPresent());
    }

    private static boolean isFinal(FilterRule rule) {
        return rule.drops() || rule.target().equals("ACCEPT");
    }

    /// Returns the rule at which the ways of two packets part, if just one of them is dropped.
    Optional<FilterRule> separating(FirstPacket one, FirstPacket other) {
        return drops(one) == drops(other) ? Optional.empty() : separating(name, one, other);
    }

    private Optional<FilterRule> separating(String chain, FirstPacket one, FirstPacket other) {
        for (FilterRule rule : chains.getOrDefault(chain, List.of())) {
            if (endsChain(rule, one) || endsChain(rule, other)) {
                boolean bothEnter = rule.matches(one) && rule.matches(other);
                return bothEnter ? separating(rule.target(), one, other) : Optional.of(rule);
            }
        }
        return Optional.empty();
    }
}
