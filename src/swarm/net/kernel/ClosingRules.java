package swarm.net.kernel;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import swarm.core.routes.RouteTables;

/// The rules that apply [PortDecisions] to the new connections of other machines. They are in
/// `mangle PREROUTING`, where a packet still has its published port, and no rule of the engine
/// comes first. They only drop or return. This host, its containers and the tunnel pass.
final class ClosingRules {
    static final String ENTRY = PortRules.OWNER + "-CLOSE";
    private static final String PORTS = ENTRY + "-PORTS";
    private static final String NEW_TO_HOST =
            "-m conntrack --ctstate NEW -m addrtype --dst-type LOCAL";

    private final Ruleset rules = new Ruleset();
    /// The names of the chains, by their rules. Ports with the same decision share them.
    private final Map<List<String>, String> chains = new LinkedHashMap<>();

    private ClosingRules() { }

    /// Returns the rules; none if no port has a decision.
    static Ruleset of(Map<RouteTables.Port, List<Decision>> ports, PortRules.Host host) {
        ClosingRules closing = new ClosingRules();
        ports.forEach((port, decisions) -> decisions.forEach(its -> closing.add(port, its)));
        if (!closing.rules.isEmpty()) {
            closing.enter(host);
        }
        return closing.rules;
    }

    private void enter(PortRules.Host host) {
        List<String> chain = rules.enter("mangle", "PREROUTING", NEW_TO_HOST, ENTRY);
        chain.add("-i lo -j RETURN");
        chain.add("-i " + PortTunnel.DEVICE + " -j RETURN");
        host.outside().forEach(match -> chain.add(match + " -g " + PORTS));
        host.inside().forEach(match -> chain.add(match + " -j RETURN"));
        chain.add("-g " + PORTS);
    }

    private void add(RouteTables.Port port, Decision decision) {
        String protocol = "-p " + port.protocol() + " ";
        String address = port.subnet().map(subnet -> "-d " + subnet + " ").orElse("");
        rules.chain("mangle", PORTS).add(address + protocol + "--dport " + port.number() + " -j "
                + target(protocol, decision));
    }

    /// Returns the target for a decision. Its chains are entered with `-g`, so RETURN in any of
    /// them ends the decision.
    private String target(String protocol, Decision decision) {
        if (decision.branches().isEmpty()) {
            return decision.drops() ? "DROP" : "RETURN";
        }
        List<String> lines = new ArrayList<>();
        for (Decision.Branch branch : decision.branches()) {
            String action = branch.then().branches().isEmpty() ? "-j " : "-g ";
            lines.add(protocol + SetCopies.inCopies(branch.test().match()) + action
                    + target(protocol, branch.then()));
        }
        if (decision.drops()) {
            lines.add("-j DROP");
        }
        if (!chains.containsKey(lines)) {
            chains.put(lines, ENTRY + "-" + chains.size());
            rules.chain("mangle", chains.get(lines)).addAll(lines);
        }
        return chains.get(lines);
    }
}
