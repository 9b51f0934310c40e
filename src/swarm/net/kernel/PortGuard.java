package swarm.net.kernel;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import swarm.core.model.Problem;
import swarm.net.kernel.OpenPort.Way;
import swarm.net.kernel.RuleCopy.Origin;

/// Decides which copies of the operator's chains the clients of each port have to pass: those
/// whose originals they bypass. It is valid for one state of these chains.
///
/// | clients | INPUT | DOCKER-USER |
/// |---|---|---|
/// | IPv4, through the kernel | copy | copy, unless the original has its effect |
/// | IPv4, through the proxy | | copy |
/// | IPv4, mode host | copy | |
/// | IPv6, through the proxy | | copy |
/// | IPv6, mode host | copy | copy, unless it tests the container's address or port |
///
/// A port that is closed to strangers over IPv4 is open over IPv6 only to the clients that
/// ip6tables accepts by a rule. Many firewalls are written only for IPv4.
final class PortGuard {
    final UserRules userRules;
    private final Family ipv4;
    private final Family ipv6;
    private final Map<String, String> sets;
    private final FilterChain userForStranger;
    private final boolean userHasEffect;
    /// True if DOCKER-USER of ip6tables tests a destination, which in mode host is the container.
    private final boolean testsContainer;

    private record Family(HostChains chains, ChainCopy user, ChainCopy input) {
        Family(HostChains chains, Origin input, Map<String, String> sets) {
            this(chains, new ChainCopy(chains.user(), Origin.USER, sets), new ChainCopy(
                    chains.hidesInput() ? HostChains.NONE.input() : chains.input(), input, sets));
        }

        /// Whether the operator has written rules that keep strangers out, or may have.
        boolean guards(FirstPacket packet) {
            return chains.hidesInput() || input.dropsStranger(packet.untranslated())
                    || user.dropsStranger(packet);
        }
    }

    /// The rules to write, the first rule that a port needs and that cannot be copied, and the
    /// notice of the ports that are closed to strangers.
    record Verdict(Ruleset ipv4, Ruleset ipv6, Optional<Problem> uncopied,
            Optional<Problem> closed) {
        static final Verdict NONE =
                new Verdict(new Ruleset(), new Ruleset(), Optional.empty(), Optional.empty());
    }

    /// `sets` has the names of our copies of ipsets, by those of the originals.
    PortGuard(HostChains ipv4, HostChains ipv6, Map<String, String> sets) {
        this.ipv4 = new Family(ipv4, Origin.INPUT, sets);
        this.ipv6 = new Family(ipv6, Origin.INPUT_AGAIN, sets);
        this.sets = sets;
        this.userForStranger = ipv4.user().forStranger();
        this.userHasEffect = ipv4.userHasEffect();
        this.testsContainer = ipv6.user().rules().anyMatch(FilterRule::testsDestination);
        this.userRules = new UserRules(ipv4, this.ipv4.user().chain());
    }

    /// `entry` is the name of the first chain.
    Verdict decide(String entry, List<OpenPort> ports, List<PortPath.Link> links,
            PortRules.Host host) {
        ClosingRules rules = new ClosingRules(entry, sets);
        ClosingRules rulesIpv6 = new ClosingRules(entry, sets);
        Map<String, String> closed = new LinkedHashMap<>();
        for (OpenPort open : ports) {
            addIpv4(open, rules);
            List<PortPath.Link> closing =
                    links.stream().filter(link -> opening(open, link).isPresent()).toList();
            if (!closing.isEmpty()) {
                closed.putIfAbsent(open.port().name() + (closing.equals(links) ? "" : at(closing)),
                        opening(open, closing.getFirst()).orElseThrow());
            }
            if (open.hasIpv6()) {
                addIpv6(open, closing, rulesIpv6);
            }
        }
        Optional<Problem> uncopied = ports.stream().flatMap(open -> links.stream()
                .flatMap(link -> uncopied(open, link).stream())).findFirst();
        Optional<Problem> notice = closed.keySet().stream().findFirst().map(first ->
                Problem.Kind.CLOSED_PORTS.of("the firewall closes " + UserRules.ports(
                        List.copyOf(closed.keySet())) + " to unknown clients")
                .withRemedy("To open " + first + ", run `" + closed.get(first) + "` there."));
        return new Verdict(rules.finish(host), rulesIpv6.finish(host), uncopied, notice);
    }

    private void addIpv4(OpenPort open, ClosingRules rules) {
        if (open.way() == Way.PROXY || open.way() == Way.KERNEL && !userHasEffect) {
            rules.add("", open.port(), ipv4.user().chain());
        }
        if (open.way() != Way.PROXY) {
            rules.add("", open.port(), ipv4.input().chain());
        }
    }

    /// `closing` has the links on which the port is closed to strangers over IPv4.
    private void addIpv6(OpenPort open, List<PortPath.Link> closing, ClosingRules rules) {
        FilterChain input = ipv6.input().chain();
        if (open.way() != Way.ENGINE || !testsContainer) {
            rules.add("", open.port(), ipv6.user().chain());
        }
        if (open.way() == Way.ENGINE) {
            rules.add("", open.port(), input);
        }
        closing.stream().filter(link -> !ipv6.guards(open.inDocker(link)))
                .map(link -> "-i " + link.name() + " ").distinct().forEach(match -> rules.add(match,
                        open.port(), new FilterChain(input.name(), true, input.chains())));
    }

    private static String at(List<PortPath.Link> links) {
        return links.stream().map(link -> link.address().isEmpty() ? link.name() : link.address())
                .collect(Collectors.joining(" and ", " at ", ""));
    }

    /// Returns the command that opens a port to strangers on an interface; empty if it is open.
    private Optional<String> opening(OpenPort open, PortPath.Link link) {
        FirstPacket packet = open.inDocker(link);
        String protocol = " -p " + packet.protocol();
        List<String> commands = new ArrayList<>();
        if (ipv4.input().dropsStranger(packet.untranslated())) {
            commands.add(ipv4.chains().input().chains().containsKey("ufw-user-input")
                    ? "ufw allow " + open.port().name() : "iptables -I INPUT" + protocol
                            + " --dport " + packet.originalPort() + " -j ACCEPT");
        }
        if (open.way() == Way.ENGINE ? ipv4.chains().entered() && userForStranger.drops(packet)
                : ipv4.user().dropsStranger(packet)) {
            commands.add("iptables -I " + HostChains.USER + protocol
                    + " -m conntrack --ctorigdstport " + packet.originalPort() + " -j RETURN");
        }
        return commands.stream().reduce((one, other) -> one + "; " + other);
    }

    /// [UserRules] has the rules of DOCKER-USER for the ports that the kernel forwards.
    private Optional<Problem> uncopied(OpenPort open, PortPath.Link link) {
        FirstPacket packet = open.inDocker(link);
        boolean hasIpv6 = link.ipv6() && open.hasIpv6();
        boolean bypassesIpv6 = hasIpv6 && open.way() == Way.ENGINE && ipv6.chains().translates();
        boolean missesUser = hasIpv6 && open.way() == Way.ENGINE && !bypassesIpv6 && testsContainer;
        Optional<FilterRule> found = (open.way() == Way.PROXY ? ipv4.user().uncopied(packet)
                : ipv4.input().uncopied(packet.untranslated()))
                .or(() -> ipv6.user().uncopied(packet).filter(_ -> hasIpv6))
                .or(() -> ipv6.input().uncopied(packet.untranslated()).filter(_ -> bypassesIpv6))
                .or(() -> ipv6.chains().user().met(packet).stream()
                        .filter(rule -> missesUser && rule.drops()).findFirst());
        return found.map(rule -> Problem.Kind.NETWORKS.of("the firewall rule \"" + rule + "\" "
                + "cannot be copied, so published port " + open.port().name() + " may be open to "
                + "clients that the firewall turns away").withRemedy("Accept or drop that port in "
                + "an earlier rule. A rule with a set needs the package ipset; see swarm-net(7)."));
    }
}
