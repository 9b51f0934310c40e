package swarm.net.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import swarm.core.routes.RouteTables;

/// The daemon drops those clients of a published port that the operator's rules are meant to drop,
/// and no others.
class PortDecisionsTest {
    private static final String FRIEND = "192.0.2.7";
    private static final String BANNED = "192.0.2.66";
    private static final String STRANGER = "198.51.100.1";
    private static final List<String> ALL = List.of(FRIEND, BANNED, STRANGER);
    private static final String DENY = "-A DOCKER-USER -i eth0 -p tcp -m tcp --dport 8080 -j DROP";
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    /// What `ufw enable` writes, shortened.
    private static final String UFW = """
            -A INPUT -j ufw-before-input
            -A INPUT -j ufw-after-input
            -A ufw-before-input -i lo -j ACCEPT
            -A ufw-before-input -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
            -A ufw-before-input -m conntrack --ctstate INVALID -j DROP
            -A ufw-before-input -j ufw-not-local
            -A ufw-before-input -j ufw-user-input
            -A ufw-not-local -m addrtype --dst-type LOCAL -j RETURN
            -A ufw-not-local -j DROP
            -A ufw-after-input -p tcp -m tcp --dport 445 -j ufw-skip-to-policy-input
            -A ufw-skip-to-policy-input -j DROP
            """;

    private static RouteTables.Port port(long number) {
        return new RouteTables.Port(number, "tcp", Optional.empty(), List.of());
    }

    private static UserRules rules(String ipv4, String ipv6) {
        return new UserRules("*filter\n-A FORWARD -j DOCKER-USER\n" + ipv4.strip() + "\nCOMMIT\n",
                () -> ipv6);
    }

    private static List<String> dropped(String rules) {
        return dropped(rules, 8_080, "eth0");
    }

    private static List<String> dropped(String rules, long number, String link) {
        PortDecisions decisions = rules(rules, "").decisions();
        return ALL.stream().filter(client -> decisions.closes(
                List.of(new FilterRule.Option(false, "-s", client + "/32")),
                PortPath.remote(port(number), link))).toList();
    }

    /// Returns the input of `iptables-restore` for ports 8080 and 8443.
    private static String written(String rules) {
        PortDecisions decisions = rules(rules, "").decisions();
        PortRules.Host host = new PortRules.Host(List.of(), List.of("-i docker0"), List.of(),
                _ -> true, Set::of);
        return ClosingRules.of(Stream.of(port(8_080), port(8_443)).collect(Collectors.toMap(
                port -> port, port -> decisions.ipv4(List.of(PortPath.remote(port, "eth0"))))),
                host).changes(new Ruleset(), 1).replaceAll("-m comment --comment \\w+ ", "");
    }

    @Test void ruleThatClosesThePortInDockerClosesItAndIsNoProblem() {
        assertEquals(ALL, dropped(DENY));
        assertEquals(List.of(), dropped(DENY, 8_081, "eth0"));
        assertEquals(List.of(), dropped(DENY, 8_080, "wg0"));
        assertEquals(Netfilter.NONE,
                rules(DENY, "").problem(List.of(PortPath.remote(port(8_080), "eth0"))));
    }

    @Test void rulesOnlyDropAndSpareTheHostItsContainersAndTheTunnel() {
        assertEquals("""
                *mangle
                :SWARM-NODE-CLOSE -
                :SWARM-NODE-CLOSE-0 -
                :SWARM-NODE-CLOSE-PORTS -
                -A SWARM-NODE-CLOSE -i lo -j RETURN
                -A SWARM-NODE-CLOSE -i swarm0 -j RETURN
                -A SWARM-NODE-CLOSE -i docker0 -j RETURN
                -A SWARM-NODE-CLOSE -g SWARM-NODE-CLOSE-PORTS
                -A SWARM-NODE-CLOSE-0 -p tcp -m set --match-set swarm-21ee7069 src -j RETURN
                -A SWARM-NODE-CLOSE-0 -p tcp -i eth0 -j DROP
                -A SWARM-NODE-CLOSE-PORTS -p tcp --dport 8080 -j SWARM-NODE-CLOSE-0
                -I PREROUTING -m conntrack --ctstate NEW -m addrtype --dst-type LOCAL \
                -j SWARM-NODE-CLOSE
                COMMIT
                """, written("-A DOCKER-USER -m set --match-set friends src -j ACCEPT\n" + DENY));
    }

    @Test void rulesThatHaveTheirEffectGetNoCopy() {
        assertEquals("", written("""
                -A DOCKER-USER -s 192.0.2.66/32 -j REJECT
                -A DOCKER-USER -i eth0 -m conntrack --ctorigdstport 8080 -j DROP"""));
    }

    @Test void allowListKeepsItsOrder() {
        assertEquals(List.of(BANNED, STRANGER), dropped("""
                -A DOCKER-USER -p tcp -m tcp --dport 8080 -j office
                -A office -s 192.0.2.66/32 -j RETURN
                -A office -s 192.0.2.0/24 -j ACCEPT
                """ + DENY));
        assertEquals(List.of(STRANGER), dropped("""
                -A DOCKER-USER -s 192.0.2.0/24 -g office
                -A office -j LOG
                """ + DENY));
    }

    @Test void ufwClosesOnlyThePortsThatItsUserDenies() {
        String rules = UFW + """
                -A ufw-user-input -s 192.0.2.7/32 -p tcp -m tcp --dport 8080 -j ACCEPT
                -A ufw-user-input -s 192.0.2.66/32 -j DROP
                -A ufw-user-input -p tcp -m tcp --dport 8080 -j DROP""";
        assertEquals(List.of(BANNED, STRANGER), dropped(rules));
        assertEquals(List.of(), dropped(rules, 9_080, "eth0"));
        assertEquals(List.of(), dropped(rules, 445, "eth0"));
    }

    @Test void bansOfManyJailsAreOneChainForAllTheirPorts() {
        String jails = IntStream.range(0, 30).mapToObj(jail -> """
                -A INPUT -p tcp -m multiport --dports 8080,8443 -j f2b-N
                -A f2b-N -s 192.0.2.6N/32 -j REJECT --reject-with icmp-port-unreachable
                -A f2b-N -j RETURN
                """.replace("6N", "" + (60 + jail)).replace("-N", "-" + jail))
                .collect(Collectors.joining());
        assertEquals(List.of(BANNED), dropped(jails));
        assertFalse(written(jails).matches("(?s).*(f2b|CLOSE-1).*"), written(jails));
    }

    @Test void clientsThatDockerUserAdmitsAreOnlyBannedByInput() {
        String rules = """
                -A DOCKER-USER ! -s 192.0.2.0/24 -i eth0 -m conntrack --ctorigdstport 8080 -j DROP
                -A INPUT -s 192.0.2.66/32 -p tcp -m tcp --dport 8080 -j DROP
                -A INPUT -p tcp -m tcp --dport 8080 -j DROP""";
        assertEquals(List.of(BANNED), dropped(rules));
        assertEquals(ALL, dropped(rules, 8_080, "eth1"));
    }

    @Test void ruleThatCannotBeCopiedAdmitsItsClients() {
        for (String match : List.of("-m mark --mark 0x1", "-m limit --limit 5/sec", "-m socket",
                "-o swarm0", "-d 240.0.0.0/8", "-m set --match-set tasks dst")) {
            assertEquals(List.of(STRANGER), dropped(
                    "-A DOCKER-USER -s 192.0.2.0/24 " + match + " -j ACCEPT\n" + DENY), match);
            assertEquals(List.of(), dropped(DENY.replace("-j", match + " -j")), match);
        }
        assertEquals(List.of(), dropped(DENY + "\n-A DOCKER-USER -m nft"));
    }

    @Test void chainsTooDeepForTheKernelGetNoCopy() {
        String lists = IntStream.range(0, 12).mapToObj(list -> """
                -A DOCKER-USER -j listN
                -A listN -s 10.N.0.0/24 -j RETURN
                -A listN -s 10.N.0.0/16 -j ACCEPT
                """.replace("listN", "list" + list).replace(".N", "." + list))
                .collect(Collectors.joining());
        assertEquals("", written(lists + DENY));
    }

    @Test void ruleForOneNetworkOfTheEngineClosesNoPort() {
        String rule = "-A DOCKER-USER -d %s -i eth0 -j DROP";
        assertEquals(List.of(), dropped(rule.formatted("172.18.0.0/16")));
        assertEquals(List.of(), dropped(rule.formatted("172.18.0.2/32")));
        assertEquals(ALL, dropped(rule.formatted("172.16.0.0/12")));
    }

    @Test void allowListWithManyJumpsIsCopied() {
        String offices = IntStream.range(0, 60)
                .mapToObj(host -> "-A DOCKER-USER -s 192.0.2." + host + "/32 -j office\n")
                .collect(Collectors.joining()) + "-A office -i eth0 -j ACCEPT\n" + DENY;
        assertTimeoutPreemptively(PATIENCE, () -> {
            assertEquals(List.of(BANNED, STRANGER), dropped(offices));
            assertTrue(written(offices).contains("-p tcp -s 192.0.2.7/32 -i eth0 -j RETURN"));
        });
    }

    @Test void jumpAndRuleThatBothNameASourceStayTwoRules() {
        String rules = """
                -A DOCKER-USER -s 192.0.2.0/24 -j office
                -A office ! -s 192.0.2.66/32 -j ACCEPT
                """ + DENY;
        assertEquals(List.of(BANNED, STRANGER), dropped(rules));
        assertFalse(written(rules).matches("(?s).* -s [^\n]* -s .*"), written(rules));
    }

    @Test void chainsWithTooManyWaysThroughThemGetNoCopy() {
        StringBuilder lists = new StringBuilder();
        for (int list = 0; list < 8; list++) {
            lists.append("-A DOCKER-USER -j list" + list + "\n");
            for (int host = 0; host < 50; host++) {
                lists.append("-A list" + list + " -s 10.0.0." + host + "/32 -j RETURN\n");
            }
            lists.append("-A list" + list + " -s 10.0.0.0/8 -j ACCEPT\n");
        }
        assertTimeoutPreemptively(PATIENCE, () -> assertEquals("", written(lists + DENY)));
    }

    @Test void portsThatNoRuleTellsApartShareOneCopy() {
        ChainCopies copies = new ChainCopies(FilterChain.parse("DOCKER-USER",
                List.of("-A DOCKER-USER -s 192.0.2.66/32 -j DROP", DENY)));
        List<Decision> all = Stream.of(8_080, 8_081, 8_082).map(number -> copies.of(
                PortPath.remote(port(number), "eth0").inDocker(), ChainCopy.Scope.ALL)).toList();
        assertNotEquals(all.get(0), all.get(1));
        assertSame(all.get(1), all.get(2));
    }

    @Test void closedPortIsClosedOverIpv6UnlessIp6tablesDecides() {
        PortPath path = PortPath.remote(port(8_080), "eth0");
        String open = "-P INPUT ACCEPT\n";
        assertTrue(rules(DENY, open).decisions().closesIpv6(path));
        for (String decided : List.of("", "-P INPUT DROP",
                open + "-A INPUT -p tcp --dport 8080 -j ACCEPT")) {
            assertEquals(List.of(), rules(DENY, decided).decisions().ipv6(List.of(path)), decided);
        }
        Decision friends = rules(DENY, open + "-A INPUT -s 2001:db8::/32 -j ACCEPT").decisions()
                .ipv6(List.of(path)).getFirst();
        assertFalse(friends.drops(Collections.singletonList(
                new FilterRule.Option(false, "-s", "2001:db8::/32")), path.inDocker()));
        assertFalse(rules(DENY.replace("-i eth0", "-s 192.0.2.66/32"), open).decisions()
                .closesIpv6(path));
    }
}
