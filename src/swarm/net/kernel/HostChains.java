package swarm.net.kernel;

import java.util.List;
import java.util.stream.Stream;

/// The operator's chains that decide on published ports, in iptables or in ip6tables.
///
/// @param user       DOCKER-USER
/// @param input      INPUT of the table `filter`
/// @param entered    true if forwarded packets enter DOCKER-USER. An engine that uses nftables
///                   writes no jump.
/// @param translates true if the table `nat` shows that containers have this family's addresses
/// @param inNftables true if these chains are in tables of nftables, unlike the legacy ones
record HostChains(FilterChain user, FilterChain input, boolean entered,
        boolean translates, boolean inNftables) {
    static final String USER = "DOCKER-USER";
    static final HostChains NONE = parse("");

    /// Reads the output of `iptables-save`.
    static HostChains parse(String saved) {
        List<String> filter = table(saved, "filter");
        return new HostChains(FilterChain.parse(USER, filter), FilterChain.parse("INPUT", filter),
                filter.stream().anyMatch(line -> line.endsWith(" -j " + USER)),
                saved.contains(" -j MASQUERADE") || saved.contains(" -j DNAT"),
                saved.contains("(nf_tables)"));
    }

    static List<String> table(String saved, String name) {
        return saved.lines().dropWhile(line -> !line.equals("*" + name))
                .takeWhile(line -> !line.equals("COMMIT")).toList();
    }

    /// Returns the names of the ipsets that the rules test.
    Stream<String> sets() {
        return Stream.of(user, input).flatMap(FilterChain::rules)
                .flatMap(rule -> rule.conditions().stream()).flatMap(its -> its.set().stream());
    }

    /// Whether INPUT is left to [NftCopies]: it has a rule that only `nft` can list.
    boolean hidesInput() {
        return input.rules().anyMatch(FilterRule::isHidden);
    }

    /// Whether DOCKER-USER treats the packets that the kernel forwards as it does in Docker's
    /// swarm. It then needs no copy, so it still logs, counts and rejects.
    boolean userHasEffect() {
        return entered && user.rules().noneMatch(FilterRule::testsDestination);
    }
}
