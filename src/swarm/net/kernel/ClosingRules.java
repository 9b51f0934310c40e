package swarm.net.kernel;

import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import swarm.core.routes.RouteTables;
import swarm.net.kernel.FilterRule.Option;

/// The rules that send the new connections of other machines through [ChainCopy]s. They are in
/// `mangle PREROUTING`, where no rule of the engine comes first. This host, its containers and the
/// tunnel pass.
///
/// They only drop or return. An ACCEPT would skip the other copies and all later rules of the
/// table. So it becomes a bit of the packet's mark, on which each chain of that copy returns.
final class ClosingRules {
    private static final String NEW_TO_HOST =
            "-m conntrack --ctstate NEW -m addrtype --dst-type LOCAL";
    private static final String BIT = "0x1000000";
    private static final String ACCEPTED = "--mark " + BIT + "/" + BIT;
    private static final String CLEAR = "-j MARK --set-xmark 0x0/" + BIT;

    private final Ruleset rules = new Ruleset();
    /// The first chain, and the beginning of the others' names.
    private final String entry;
    /// The names of our copies of ipsets, by those of the originals.
    private final Map<String, String> sets;

    ClosingRules(String entry, Map<String, String> sets) {
        this.entry = entry;
        this.sets = sets;
    }

    /// Has a copy decide on those clients of a port that meet `match`.
    void add(String match, RouteTables.Port port, FilterChain copy) {
        if (!copy.mayDrop()) {
            return;
        }
        UnaryOperator<String> names =
                chain -> entry + "-" + Ruleset.digest(List.of(copy.name(), chain));
        String test = names.apply("-P " + copy.dropsRest());
        String address = port.subnet().map(subnet -> "-d " + subnet + " ").orElse("");
        rules.chain("mangle", entry + "-PORTS").add(match + address + "-p " + port.protocol()
                + " --dport " + port.number() + " -j " + test);
        List<String> chain = rules.chain("mangle", test);
        if (chain.isEmpty()) {
            chain.addAll(List.of(CLEAR, "-j " + names.apply(copy.name())));
            if (copy.dropsRest()) {
                chain.add("-m mark ! " + ACCEPTED + " -j DROP");
            }
            chain.add(CLEAR);
            copy.chains().keySet().forEach(its -> write(copy, its, names));
        }
    }

    private void write(FilterChain copy, String name, UnaryOperator<String> names) {
        List<String> chain = rules.chain("mangle", names.apply(name));
        chain.clear();
        for (FilterRule rule : copy.chains().get(name)) {
            String match = FilterRule.text(rule.conditions().stream().map(its -> own(its, rule)));
            if (rule.target().equals("ACCEPT")) {
                chain.add(match + "-g " + entry + "-PASS");
            } else if (copy.isJump(rule)) {
                chain.add(match + (rule.isGoto() ? "-g " : "-j ") + names.apply(rule.target()));
                chain.add("-m mark " + ACCEPTED + " -j RETURN");
            } else {
                chain.add((match + FilterRule.text(rule.action().stream())).strip());
            }
        }
    }

    /// Returns a condition with our own set or table in the place of the operator's. A table of
    /// `hashlimit` keeps its first rate for as long as any rule has its name.
    private Option own(Option option, FilterRule rule) {
        String value = option.name().equals("--hashlimit-name")
                ? "swarm-" + Ruleset.digest(List.of(rule.match()))
                : option.set().map(set -> sets.get(set) + option.value().substring(set.length()))
                        .orElse(option.value());
        return new Option(option.negated(), option.name(), value);
    }

    /// Returns the rules, to which no port can be added afterwards; none if no port was added.
    Ruleset finish(PortRules.Host host) {
        if (!rules.isEmpty()) {
            rules.chain("mangle", entry + "-PASS").add("-j MARK --set-xmark " + BIT + "/" + BIT);
            List<String> chain = rules.enter("mangle", "PREROUTING", NEW_TO_HOST, entry);
            chain.add("-i lo -j RETURN");
            chain.add("-i " + PortTunnel.DEVICE + " -j RETURN");
            host.outside().forEach(match -> chain.add(match + " -g " + entry + "-PORTS"));
            host.inside().forEach(match -> chain.add(match + " -j RETURN"));
            chain.add("-g " + entry + "-PORTS");
        }
        return rules;
    }
}
