package swarm.net.kernel;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
/// | IPv6, mode host | copy | copy |
///
/// A port that is closed to strangers over IPv4 is open over IPv6 only to the clients that INPUT of
/// ip6tables accepts by a rule. Many firewalls are written only for IPv4.
final class PortGuard {
    private final Family ipv4;
    private final Family ipv6;
    private final Map<String, String> sets;
    private final FilterChain userForStranger;

    private record Family(HostChains chains, ChainCopy user, ChainCopy input) {
        Family(HostChains chains, Origin input, Map<String, String> sets) {
            this(chains, new ChainCopy(chains.user(), Origin.USER, sets), new ChainCopy(
                    chains.hidesInput() ? FilterChain.parse("INPUT", List.of()) : chains.input(),
                    input, sets));
        }
    }

    /// `sets` has the names of our copies of ipsets, by those of the originals.
    PortGuard(HostChains ipv4, HostChains ipv6, Map<String, String> sets) {
        this.ipv4 = new Family(ipv4, Origin.INPUT, sets);
        this.ipv6 = new Family(ipv6, ipv6.translates() ? Origin.INPUT : Origin.INPUT_AGAIN, sets);
        this.sets = sets;
        this.userForStranger = ipv4.user().forStranger();
    }

    UserRules userRules() {
        return new UserRules(ipv4.chains(), ipv4.user().chain());
    }

    ClosingRules ipv4(String entry, List<OpenPort> ports) {
        ClosingRules rules = new ClosingRules(entry, sets);
        boolean userHasEffect = ipv4.chains().userHasEffect();
        for (OpenPort open : ports) {
            if (open.way() == Way.PROXY || open.way() == Way.KERNEL && !userHasEffect) {
                rules.add(open.port(), ipv4.user().chain());
            }
            if (open.way() != Way.PROXY) {
                rules.add(open.port(), ipv4.input().chain());
            }
        }
        return rules;
    }

    /// A port with a subnet is not open over IPv6.
    ClosingRules ipv6(String entry, List<OpenPort> ports, List<PortPath.Link> links) {
        ClosingRules rules = new ClosingRules(entry, sets);
        for (OpenPort open : ports.stream().filter(its -> its.port().subnet().isEmpty()).toList()) {
            rules.add(open.port(), ipv6.user().chain());
            if (open.way() == Way.ENGINE) {
                rules.add(open.port(), ipv6.input().chain());
            }
            links.stream().filter(link -> closesOnlyIpv4(open, link)).map(PortPath.Link::name)
                    .distinct().forEach(link ->
                            rules.addStrictly(open.port(), link, ipv6.input().chain()));
        }
        return rules;
    }

    private boolean closesOnlyIpv4(OpenPort open, PortPath.Link link) {
        return !opening(open, link).isEmpty() && !ipv6.chains().hidesInput()
                && !ipv6.input().dropsStranger(open.inDocker(link).untranslated());
    }

    /// Returns the commands that open a port to strangers on an interface; none if it is open.
    List<String> opening(OpenPort open, PortPath.Link link) {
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
        return commands;
    }

    /// Returns the problem of the first rule that a port needs, and that cannot be copied.
    /// [UserRules] has those of DOCKER-USER for the ports that the kernel forwards.
    Optional<Problem> problem(OpenPort open, PortPath.Link link) {
        FirstPacket packet = open.inDocker(link);
        boolean hasIpv6 = link.ipv6() && open.port().subnet().isEmpty();
        boolean bypassesIpv6 = hasIpv6 && open.way() == Way.ENGINE && ipv6.chains().translates();
        Optional<FilterRule> found = (open.way() == Way.PROXY ? ipv4.user().uncopied(packet)
                : ipv4.input().uncopied(packet.untranslated()))
                .or(() -> ipv6.user().uncopied(packet).filter(_ -> hasIpv6))
                .or(() -> ipv6.input().uncopied(packet.untranslated()).filter(_ -> bypassesIpv6));
        return found.map(rule -> Problem.Kind.NETWORKS.of("the firewall rule "
                + "\"" + rule + "\" cannot be copied, so published port " + open.port().name()
                + " may be open to clients that the firewall turns away").withRemedy(remedy(rule)));
    }

    private static String remedy(FilterRule rule) {
        return "Accept or drop that port in an earlier rule; see swarm-net(7)."
                + (rule.match().contains("--match-set") ? " Sets need the package ipset." : "");
    }
}
