package swarm.net.kernel;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A chain of iptables with all chains that it jumps to, except ours. It follows a packet through
/// them as the kernel does. The kernel refuses jumps in a circle.
///
/// @param dropsRest true if the policy is DROP
/// @param chains    the rules by chain, beginning with those of `name`
record FilterChain(String name, boolean dropsRest, Map<String, List<FilterRule>> chains) {
    private static final Pattern OUR_JUMP = Pattern.compile(" -j " + Ruleset.NAME + "$");

    /// Reads a chain from the lines of its table.
    static FilterChain parse(String name, List<String> table) {
        TreeMap<String, List<String>> lines = new TreeMap<>();
        lines.put(name, new ArrayList<>());
        for (String line : table) {
            if (line.startsWith(":")) {
                lines.putIfAbsent(line.substring(1).split(" ")[0], new ArrayList<>());
            } else if (line.startsWith("-A ") && !OUR_JUMP.matcher(line).find()) {
                lines.computeIfAbsent(line.split(" ", 3)[1], _ -> new ArrayList<>()).add(line);
            }
        }
        FilterChain parsed = new FilterChain(name,
                table.stream().anyMatch(line -> line.startsWith(":" + name + " DROP")),
                new LinkedHashMap<>());
        parsed.read(name, lines);
        return parsed;
    }

    /// The jumps of a chain that only `nft` can list have lost their conditions, and are left out.
    private void read(String chain, Map<String, List<String>> lines) {
        if (lines.containsKey(chain) && !chains.containsKey(chain)) {
            List<FilterRule> rules = lines.get(chain).stream().map(FilterRule::parse).toList();
            List<FilterRule> hidden = rules.stream().filter(FilterRule::isHidden).toList();
            chains.put(chain, hidden.isEmpty() ? rules : hidden);
            chains.get(chain).forEach(rule -> read(rule.target(), lines));
        }
    }

    Stream<FilterRule> rules() {
        return chains.values().stream().flatMap(List::stream);
    }

    boolean mayDrop() {
        return dropsRest || rules().anyMatch(FilterRule::drops);
    }

    /// Whether the target of a rule is a chain.
    boolean isJump(FilterRule rule) {
        return chains.containsKey(rule.target());
    }

    /// Returns a rule, and those of all chains that it leads to.
    Stream<FilterRule> withTargets(FilterRule rule) {
        return Stream.concat(Stream.of(rule),
                chains.getOrDefault(rule.target(), List.of()).stream().flatMap(this::withTargets));
    }

    /// Returns the chain with only the rules for a client that has these traits.
    FilterChain forClient(List<FilterRule.Option> traits) {
        return only(rule -> rule.appliesTo(traits));
    }

    /// Returns the chain for a client that no rule names, and that keeps within all rates.
    FilterChain forStranger() {
        return only(rule -> rule.appliesTo(rule.traits().stream().filter(trait -> trait.isCommon()
                || trait.isRate() && rule.target().matches("ACCEPT|RETURN")).toList()));
    }

    private FilterChain only(Predicate<FilterRule> wanted) {
        Map<String, List<FilterRule>> kept = new LinkedHashMap<>(chains);
        kept.replaceAll((_, rules) -> rules.stream().filter(wanted).toList());
        return new FilterChain(name, dropsRest, kept);
    }

    /// Returns the rule that drops a packet; empty if the packet passes.
    Optional<FilterRule> dropping(FirstPacket packet) {
        return verdict(name, packet).or(this::policy).filter(FilterRule::drops);
    }

    private Optional<FilterRule> policy() {
        return Optional.of("-A " + name + " -j DROP").filter(_ -> dropsRest).map(FilterRule::parse);
    }

    boolean drops(FirstPacket packet) {
        return dropping(packet).isPresent();
    }

    /// Returns the rules that the packet of any client may meet, and last the policy.
    List<FilterRule> met(FirstPacket packet) {
        List<FilterRule> met = new ArrayList<>();
        if (!decidesOnAll(name, packet, met, new TreeMap<>())) {
            policy().ifPresent(met::add);
        }
        return met;
    }

    /// Returns whether no client's packet returns from a chain. `known` has earlier results.
    private boolean decidesOnAll(String chain, FirstPacket packet, List<FilterRule> met,
            Map<String, Boolean> known) {
        if (known.putIfAbsent(chain, false) != null) {
            return known.get(chain);
        }
        boolean mayReturn = false;
        for (FilterRule rule : chains.getOrDefault(chain, List.of())) {
            if (rule.matches(packet)) {
                met.add(rule);
                boolean decides = isFinal(rule) || decidesOnAll(rule.target(), packet, met, known);
                boolean returns = !decides && (rule.isGoto() || rule.target().equals("RETURN"));
                mayReturn |= returns;
                if (rule.traits().isEmpty() && (decides || returns)) {
                    known.put(chain, !mayReturn);
                    break;
                }
            }
        }
        return known.get(chain);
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
}
