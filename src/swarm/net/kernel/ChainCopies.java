package swarm.net.kernel;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import swarm.net.kernel.ChainCopy.Scope;

/// The results of [ChainCopy] for one chain. Packets that no rule tells apart share a copy, because
/// a list of thousands of addresses would otherwise be copied for each port at each check.
final class ChainCopies {
    private final FilterChain chain;
    /// Each condition of the chain that a packet decides, as a rule of its own.
    private final List<FilterRule> conditions;
    private final Map<Key, Decision> known = new LinkedHashMap<>();

    private record Key(Scope scope, boolean isForwarded, List<FilterRule> met) { }

    ChainCopies(FilterChain chain) {
        this.chain = chain;
        this.conditions = chain.rules().flatMap(rule -> rule.conditions().stream())
                .filter(option -> !option.isTrait() && !option.name().equals("--comment"))
                .distinct().map(option -> FilterRule.of(List.of(option))).toList();
    }

    Decision of(FirstPacket packet, Scope scope) {
        Key key = new Key(scope, packet.isForwarded(),
                conditions.stream().filter(condition -> condition.matches(packet)).toList());
        return known.computeIfAbsent(key, _ -> ChainCopy.of(chain, packet, scope));
    }

    boolean mayDrop() {
        return chain.rules().anyMatch(FilterRule::drops);
    }
}
