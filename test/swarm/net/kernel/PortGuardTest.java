package swarm.net.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import swarm.core.model.NodeId;
import swarm.core.model.Problem;
import swarm.core.routes.RouteTables;
import swarm.net.kernel.OpenPort.Way;

/// Which of the operator's rules are copied for a port, and what the status says about them.
/// `HostFirewallSlow` has the kernel judge the copies.
class PortGuardTest {
    private static final PortPath.Link LINK = new PortPath.Link("eth0", "10.77.0.1", true);
    private static final PortRules.Host HOST =
            new PortRules.Host(List.of(), List.of("-i docker0"), List.of(), _ -> true, Set::of);
    private static final String DENY = "-A DOCKER-USER -i eth0 -p tcp -m tcp --dport 8080 -j DROP";
    private static final String POLICY = ":INPUT DROP [0:0]\n";
    private static final String MARKED = "-m mark --mark 0x1";

    private static OpenPort port(long number, Way way) {
        return new OpenPort(new RouteTables.Port(number, "tcp", Optional.empty(),
                List.of(new RouteTables.Destination(new NodeId("n1"), 80, Optional.empty()))), way);
    }

    private static PortGuard guard(String ipv4, String ipv6) {
        return new PortGuard(
                HostChains.parse("*filter\n-A FORWARD -j DOCKER-USER\n" + ipv4 + "\nCOMMIT\n"),
                HostChains.parse("*filter\n" + ipv6 + "\nCOMMIT\n"), Map.of("friends", "swarm-1"));
    }

    private static PortGuard.Verdict decide(String ipv4, String ipv6, Way way) {
        return guard(ipv4, ipv6).decide("C", List.of(port(8_080, way)), List.of(LINK), HOST);
    }

    private static String text(Ruleset rules) {
        return rules.changes(new Ruleset(), 1).replaceAll("-m comment --comment \\w+ ", "");
    }

    private static String written(String rules, Way way) {
        return text(decide(rules, "", way).ipv4());
    }

    private static String writtenIpv6(String ipv4, String ipv6, Way way) {
        return text(decide(ipv4, ipv6, way).ipv6());
    }

    /// Returns the commands that the status offers to open port 8080; none if it is open.
    static List<String> opening(String rules) {
        return decide(rules, "", Way.KERNEL).closed().stream()
                .flatMap(notice -> Stream.of(notice.remedy().split("`")[1].split("; "))).toList();
    }

    private static String problem(String rules, Way way) {
        return decide(rules, "", way).uncopied().map(Problem::cause).orElse("");
    }

    @Test void rulesOnlyDropAndSpareTheHostItsContainersAndTheTunnel() {
        String rules = written("-A DOCKER-USER -m set --match-set friends src -j ACCEPT\n" + DENY,
                Way.KERNEL);
        assertTrue(rules.contains("""
                -A C -i lo -j RETURN
                -A C -i swarm0 -j RETURN
                -A C -i docker0 -j RETURN
                -A C -g C-PORTS
                """), rules);
        assertTrue(rules.contains(" -m set --match-set swarm-1 src -g C-PASS\n"), rules);
        assertFalse(rules.contains("ACCEPT"), rules);
    }

    @Test void clientsGetOnlyTheCopiesOfChainsThatTheyBypass() {
        String byOriginalPort = "-A DOCKER-USER -m conntrack --ctorigdstport 8080 -j REJECT";
        assertEquals("", written(byOriginalPort, Way.KERNEL));
        assertTrue(written(byOriginalPort, Way.PROXY).contains("--ctorigdstport 8080 -j DROP"));
        assertEquals("", written(DENY, Way.ENGINE));
        assertEquals("", written(POLICY, Way.PROXY));
        assertTrue(written(POLICY, Way.KERNEL).contains("-j DROP"));
        assertTrue(written(POLICY, Way.ENGINE).contains("-j DROP"));
        assertTrue(writtenIpv6("", DENY, Way.KERNEL).contains("--dport 8080 -j DROP"));
    }

    @Test void bansAndPortsAddUpInsteadOfMultiplying() {
        String bans = IntStream.range(0, 1_000)
                .mapToObj(ban -> "-A bans -s 10.0." + ban / 250 + "." + ban % 250 + " -j REJECT\n")
                .collect(Collectors.joining()) + "-A INPUT -j bans";
        List<OpenPort> ports =
                LongStream.range(9_000, 9_100).mapToObj(its -> port(its, Way.KERNEL)).toList();
        long lines =
                text(guard(bans, "").decide("C", ports, List.of(), HOST).ipv4()).lines().count();
        assertTrue(1_100 < lines && lines < 1_130, lines + " lines");
    }

    @Test void ruleThatCannotBeCopiedLocksNobodyOutAndIsNamed() {
        for (String rule : List.of(MARKED + " -j ACCEPT", MARKED + " -j RETURN", "-j NFQUEUE",
                "-m socket -j ACCEPT", "-m set --match-set lost src -j ACCEPT",
                MARKED + " -j office\n-A office -j ACCEPT")) {
            String rules = POLICY + "-A INPUT -p tcp " + rule;
            assertEquals(List.of(), opening(rules), rule);
            assertTrue(problem(rules, Way.KERNEL).contains("published port 8080/tcp"), rule);
        }
        for (String rule : List.of(MARKED + " -j DROP", "-j TARPIT")) {
            assertEquals("", written("-A INPUT " + rule, Way.KERNEL));
            assertTrue(problem("-A INPUT " + rule, Way.ENGINE).contains(rule), rule);
        }
        assertTrue(problem("-A DOCKER-USER " + MARKED + " -j DROP", Way.PROXY).contains(MARKED));
    }

    @Test void ruleThatCannotBeCopiedIsNoProblemIfNoPortDependsOnIt() {
        for (String rules : List.of("-A INPUT " + MARKED + " -j ACCEPT",
                "-A INPUT -p tcp -m tcp --dport 22 " + MARKED + " -j DROP",
                "-A INPUT -j web\n-A web -p tcp -m tcp --dport 8080 -j ACCEPT\n-A INPUT " + MARKED
                        + " -j DROP")) {
            assertEquals("", problem(rules, Way.KERNEL), rules);
        }
    }

    @Test void chainsTooDeepForTheKernelAreNamed() {
        String rules = IntStream.range(0, 12).mapToObj(n -> "-A c" + n + " -j c" + (n + 1) + "\n")
                .collect(Collectors.joining()) + "-A c12 -j DROP\n-A INPUT -j c0";
        assertEquals("", written(rules, Way.KERNEL));
        assertTrue(problem(rules, Way.KERNEL).contains("-A INPUT -j c0"));
    }

    @Test void closedPortComesWithTheCommandsThatOpenIt() {
        assertEquals(List.of("iptables -I INPUT -p tcp --dport 8080 -j ACCEPT"), opening(POLICY));
        assertEquals(List.of("ufw allow 8080/tcp", "iptables -I DOCKER-USER -p tcp -m conntrack "
                + "--ctorigdstport 8080 -j RETURN"), opening(POLICY + """
                :ufw-user-input - [0:0]
                -A INPUT -j ufw-user-input
                -A DOCKER-USER -d 172.16.0.0/12 -p tcp -j DROP"""));
        assertEquals(List.of(), opening(POLICY + "-A INPUT -m limit --limit 9/sec -j ACCEPT"));
        assertEquals(List.of(), opening("-A INPUT -s 192.0.2.66/32 -j DROP"));
    }

    @Test void ruleForOneNetworkOfTheEngineClosesNoPort() {
        assertEquals(List.of(), opening("-A DOCKER-USER -d 172.18.0.0/16 -i eth0 -j DROP"));
    }

    @Test void closedPortIsClosedOverIpv6UnlessIp6tablesDoesThat() {
        assertTrue(writtenIpv6(DENY, "", Way.KERNEL).contains("-i eth0 -p tcp --dport 8080 -j C-"));
        assertEquals("", writtenIpv6(DENY, POLICY, Way.KERNEL));
        assertEquals("", writtenIpv6("-A DOCKER-USER -s 192.0.2.66/32 -j DROP", "", Way.KERNEL));
    }

    @Test void copiesShareNoCounterThatAPacketMeetsTwice() {
        String recent = "-A INPUT -m recent --update --name DEFAULT -j DROP";
        assertEquals("", writtenIpv6("", recent, Way.ENGINE));
        assertFalse(written("-A INPUT -m hashlimit --hashlimit-above 9/sec --hashlimit-name web "
                + "-j DROP", Way.KERNEL).contains(" web "));
    }

    @Test void strangerHasAHighPortAndIsAddedToAList() {
        for (String match : List.of("-m tcp --sport 1024:65535",
                "-m recent --set --name web --mask 255.255.255.255 --rsource",
                "-m addrtype --dst-type LOCAL --limit-iface-in")) {
            assertEquals(List.of(), opening(POLICY + "-A INPUT " + match + " -j ACCEPT"), match);
        }
        for (String match : List.of("-m tcp --sport 53", "-m recent --rcheck --name web")) {
            assertEquals(1, opening(POLICY + "-A INPUT " + match + " -j ACCEPT").size(), match);
        }
    }

    @Test void containersPortInModeHostLocksNobodyOutOverIpv6() {
        String allowed =
                "-A DOCKER-USER -p tcp -m tcp --dport 80 -j RETURN\n-A DOCKER-USER -j DROP";
        assertEquals("", writtenIpv6("", allowed, Way.ENGINE));
        assertEquals(Optional.empty(), decide("", allowed, Way.ENGINE).uncopied());
        assertTrue(decide("", DENY.replace("8080", "80"), Way.ENGINE).uncopied().isPresent());
        assertTrue(writtenIpv6("", "-A DOCKER-USER -j DROP", Way.ENGINE).contains("-j DROP"));
    }

    @Test void allowListInDockerUserOfIp6tablesDecidesAlone() {
        String list = "-A DOCKER-USER -s 2001:db8::7/128 -j RETURN\n" + DENY;
        assertEquals(writtenIpv6("", list, Way.KERNEL), writtenIpv6(DENY, list, Way.KERNEL));
    }

    @Test void ipv6ClientIsNotCountedTwiceWhereOnlySomeContainersHaveIpv6() {
        assertEquals("", writtenIpv6("", """
                -A INPUT -m recent --set --name DEFAULT
                -A INPUT -m recent --update --hitcount 6 --name DEFAULT -j REJECT
                COMMIT
                *nat
                -A POSTROUTING -s fd00::/64 -j MASQUERADE""", Way.ENGINE));
    }

    @Test void noticeNamesTheAddressesIfAPortIsOpenAtAnother() {
        assertEquals("the firewall closes published port 8080/tcp at 10.77.0.1 to unknown clients",
                guard(POLICY + "-A INPUT -d 10.77.0.50/32 -j ACCEPT", "").decide("C",
                        List.of(port(8_080, Way.KERNEL)),
                        List.of(LINK, new PortPath.Link("eth0", "10.77.0.50", true)), HOST)
                .closed().orElseThrow().cause());
    }
}
