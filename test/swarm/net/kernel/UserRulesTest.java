package swarm.net.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import swarm.core.model.Problem;
import swarm.core.routes.RouteTables;

/// Which rules in DOCKER-USER are reported because they miss a published port.
class UserRulesTest {
    private static final List<RouteTables.Port> PORTS = List.of(port(443, "tcp"),
            port(8_080, "tcp"), port(8_080, "udp"));
    private static final FirstPacket ARRIVING = new FirstPacket("swarm0", "tcp", "240.0.32.1",
            40_001, new FirstPacket.Destination("docker0", "172.17.0.2", 80));
    private static final String CLOSE_IPV6 =
            "ip6tables -I INPUT -i eth0 -p tcp --dport 8080 -j DROP";
    /// The daemon copies no rule that follows these, because it cannot tell whom they admit.
    private static final String MARKED = "-A DOCKER-USER -m mark --mark 0x1 -j ACCEPT\n";
    private static final String MARKED_INPUT = "-A INPUT -m mark --mark 0x1 -j NFQUEUE\n";
    /// The rules of ufw-docker, shortened.
    private static final String UFW_DOCKER = """
            -A DOCKER-USER -j ufw-user-forward
            -A DOCKER-USER -s 172.16.0.0/12 -j RETURN
            -A DOCKER-USER -d 192.168.0.0/16 -p tcp --tcp-flags SYN SYN -j ufw-docker-deny
            -A DOCKER-USER -d 172.16.0.0/12 -p tcp --tcp-flags SYN SYN -j ufw-docker-deny
            -A DOCKER-USER -j RETURN
            -A ufw-docker-deny -m limit --limit 3/min -j LOG --log-prefix "[UFW DOCKER] "
            -A ufw-docker-deny -j DROP
            """;

    private static RouteTables.Port port(long number, String protocol) {
        return new RouteTables.Port(number, protocol, Optional.empty(), List.of());
    }

    private static String problem(String rules) {
        return rules(rules, "")
                .problem(PORTS.stream().map(port -> PortPath.remote(port, "eth0")).toList())
                .text();
    }

    private static UserRules rules(String ipv4, String ipv6) {
        return new UserRules("*filter\n-A FORWARD -j DOCKER-USER\n" + ipv4.strip() + "\nCOMMIT\n",
                () -> ipv6);
    }

    private static String command(Problem problem) {
        return command(problem.remedy());
    }

    private static String command(String problem) {
        return problem.replaceFirst(".*`(.*)`.*", "$1");
    }

    /// Returns the command for port 8080 at 10.77.0.1, with a task on this node.
    private static String commandAtHost(String ipv4, boolean ipv6) {
        FirstPacket packet = new FirstPacket("eth0", "tcp", "10.77.0.1", 8_080,
                new FirstPacket.Destination("docker_gwbridge", "172.18.0.2", 8_080));
        PortPath path = new PortPath(packet, List.of(packet.towards(ARRIVING.to())),
                List.of(ARRIVING), ipv6);
        UserRules rules = rules(ipv4, "");
        return rules.mayClosePorts() ? command(rules.problem(List.of(path))) : "";
    }

    private static void assertCorrectedBy(String rule, String rules) {
        assertCorrectedBy("", rule, rules);
    }

    private static void assertCorrectedBy(String before, String rule, String rules) {
        String all = MARKED_INPUT + rules;
        assertEquals(before + "iptables -I DOCKER-USER " + rule, commandAtHost(all, false));
        assertEquals("", commandAtHost("-A DOCKER-USER " + rule + "\n" + all, false));
    }

    private static String open(String rules) {
        return problem(MARKED + MARKED_INPUT + rules)
                .replaceFirst(".* published port (.*)\\. Run .*", "$1");
    }

    @Test void ruleForTheDestinationPortIsNamedWithTheRemedy() {
        assertEquals("the firewall rule \"-A DOCKER-USER -p tcp -m tcp --dport 8080 -j DROP\" does "
                + "not close published port 8080/tcp. Run `iptables -I DOCKER-USER 2 -i eth0 -p "
                + "tcp -m conntrack --ctorigdstport 8080 --ctdir ORIGINAL -j DROP` there, also at "
                + "boot; see swarm-net(7).",
                problem(MARKED + "-A DOCKER-USER -p tcp -m tcp --dport 8080 -j DROP"));
        assertEquals("443/tcp, 8080/tcp", open("-A DOCKER-USER -p tcp -m multiport --dports "
                + "443,8000:9999 -j REJECT --reject-with tcp-reset"));
        assertEquals("8080/udp", open("""
                -A DOCKER-USER -p udp -m udp --dport 8080 -j mine
                -A mine -s 192.0.2.0/24 -j RETURN
                -A mine -j DROP"""));
    }

    @Test void rulesOfUfwDockerAreNamedUntilEachPortHasARuleOfItsOwn() {
        assertEquals("443/tcp, 8080/tcp", open(UFW_DOCKER));
        String own = "-A DOCKER-USER -p tcp -m conntrack --ctorigdstport ";
        assertEquals("8080/tcp", open(own + "443 -j RETURN\n" + UFW_DOCKER));
        assertEquals("", open(own + "443 -j RETURN\n" + own + "8000:8100 -j DROP\n" + UFW_DOCKER));
    }

    @Test void otherRulesAreNoProblem() {
        assertEquals("", problem("""
                -A INPUT -j DROP
                -A DOCKER-USER -s 192.0.2.7/32 -j DROP
                -A DOCKER-USER -p tcp -m tcp --dport 8080 -j ACCEPT
                -A DOCKER-USER -p tcp -m tcp --dport 5432 -j DROP
                -A DOCKER-USER -d 169.254.169.254/32 -j DROP
                -A DOCKER-USER -d 192.0.2.9/32 -p tcp -m tcp --dport 443 -j DROP"""));
    }

    @Test void allowListIsCorrectedForTheClientsThatItNames() {
        assertEquals("iptables -I DOCKER-USER 2 -i eth0 -p tcp -s 192.0.2.0/24 -m conntrack "
                + "--ctorigdstport 443 --ctdir ORIGINAL -j RETURN", command(problem("""
                -A DOCKER-USER -m conntrack --ctstate RELATED,ESTABLISHED -j RETURN
                -A DOCKER-USER -s 192.0.2.0/24 -p tcp -m tcp --dport 443 -j RETURN
                -A DOCKER-USER -i eth0 -j DROP""")));
        assertEquals("iptables -R DOCKER-USER 1 -p tcp ! --dport 443 -m conntrack "
                + "! --ctorigdstport 443 -j DROP",
                command(problem("-A DOCKER-USER -p tcp ! --dport 443 -j DROP")));
    }

    @Test void ruleInInputAndAChainWithoutAJumpAreNamed() {
        assertEquals("8080/tcp", open("-A INPUT -p tcp -m tcp --dport 8080 -j DROP"));
        assertEquals("iptables -I FORWARD -j DOCKER-USER",
                command(new UserRules("*filter\n" + MARKED + "-A DOCKER-USER -j DROP", () -> "")
                        .problem(List.of(PortPath.remote(PORTS.getFirst(), "eth0")))));
    }

    @Test void ruleThatDropsTheTunnelIsNamed() {
        PortPath path = PortPath.remote(PORTS.getFirst(), "eth0");
        UserRules rules = rules("-A DOCKER-USER -m conntrack ! --ctorigdstport 443 -j DROP", "");
        assertEquals("iptables -I DOCKER-USER -i swarm0 -j RETURN", command(rules.problem(List.of(
                new PortPath(path.inDocker(), path.forwarded(), List.of(ARRIVING), false)))));
    }

    @Test void closedPortMustStayOpenToTheOtherHostsAndTheirContainers() {
        assertCorrectedBy("-i swarm0 -s 240.0.0.0/8 -j RETURN", UFW_DOCKER);
    }

    @Test void banInInputIsNamedOnlyIfItIsForThePort() {
        StringBuilder others = new StringBuilder("""
                -A INPUT -s 198.51.100.1/32 -j DROP
                -A INPUT -p tcp -m multiport --dports 22 -j f2b-sshd
                """);
        for (int host = 0; host < 100; host++) {
            others.append("-A f2b-sshd -s 192.0.2." + host + "/32 -j REJECT\n");
        }
        String allow = "-A INPUT -p tcp -m tcp --dport 8080 -j ACCEPT";
        String port = "-m conntrack --ctorigdstport 8080 --ctdir ORIGINAL";
        assertEquals("", commandAtHost(others + allow, true));
        assertCorrectedBy("-i eth0 -p tcp -s 203.0.113.9/32 " + port + " -j DROP", others + """
                -A INPUT -j ufw
                -A ufw -s 203.0.113.9/32 -p tcp -m tcp --dport 8080 -j DROP
                """ + allow);
        String create = "iptables -N f2b-web 2>/dev/null || true; ";
        assertCorrectedBy(create, "-i eth0 -p tcp " + port + " -j f2b-web", others + """
                -A INPUT -p tcp -m multiport --dports 443,8080 -j f2b-web
                -A f2b-web -s 203.0.113.9/32 -j REJECT
                -A f2b-web -j RETURN
                """ + allow);
    }

    /// fail2ban creates its chain at the first ban after a boot.
    @Test void commandCreatesTheChainThatItJumpsTo() {
        assertEquals("iptables -N f2b 2>/dev/null || true; iptables -I DOCKER-USER 2 -i eth0 -p "
                + "tcp -m conntrack --ctorigdstport 8080 --ctdir ORIGINAL -j f2b",
                command(problem(MARKED + """
                        -A DOCKER-USER -p tcp -m tcp --dport 8080 -j f2b
                        -A f2b -s 203.0.113.9/32 -j REJECT""")));
    }

    @Test void ruleInInputForAnAddressOfTheHostIsNamed() {
        String rule = "-A INPUT -d %s -p tcp -m tcp --dport 8080 -j DROP";
        assertCorrectedBy("-i eth0 -p tcp -m conntrack --ctorigdst 10.77.0.0/24 --ctorigdstport "
                + "8080 --ctdir ORIGINAL -j DROP", rule.formatted("10.77.0.0/24"));
        assertEquals("", commandAtHost(rule.formatted("10.78.0.0/24"), false));
    }

    @Test void originalProtocolIsComparedWithThatOfThePort() {
        String rule = "-A DOCKER-USER -m conntrack --ctproto %s --ctorigdstport 8080 -j DROP";
        assertEquals(CLOSE_IPV6, commandAtHost(rule.formatted("6"), true));
        assertEquals("", commandAtHost(rule.formatted("17"), true));
    }

    @Test void originalAddressIsComparedWithThatOfTheHost() {
        String rule = "-A DOCKER-USER -m conntrack --ctorigdst %s --ctorigdstport 8080 -j DROP";
        assertEquals(CLOSE_IPV6, commandAtHost(rule.formatted("10.77.0.1"), true));
        assertEquals("", commandAtHost(rule.formatted("10.77.0.99"), true));
    }

    @Test void portOfModeHostIsNamedIfItIsOpenOverIpv6() {
        UserRules rules = rules("""
                -A DOCKER-USER -i eth0 -m conntrack --ctorigdstport 8080 -j DROP
                -A DOCKER-USER -i eth0 -j DROP
                COMMIT
                *nat
                -A DOCKER -p tcp -m tcp --dport 40001 -j DNAT --to-destination 172.17.0.2:80
                -A DOCKER -d 10.77.0.1/32 -p udp -m udp --dport 8080 -j DNAT \
                --to-destination 172.17.0.3:80
                -A DOCKER ! -i docker0 -p tcp -m tcp --dport 8080 -j DNAT \
                --to-destination 172.17.0.4:80""", "");
        assertEquals(CLOSE_IPV6, command(rules.problem(
                rules.enginePaths(List.of(new PortPath.Link("eth0", "10.77.0.1", true))))));
    }

    @Test void bridgeIsOutwardOnlyIfItHasMoreThanContainers() {
        assertEquals(List.of(new PortPath.Link("lan", "10.77.0.1", true)), Interfaces.parse("""
                2: eth0: <UP> master lan bridge_slave state forwarding
                3: lan: <UP> bridge forward_delay 1500
                4: used: <UP> bridge forward_delay 1500
                5: unused: <UP> bridge forward_delay 1500
                6: veth1@if2: <UP> master used bridge_slave state forwarding
                3: lan    inet 10.77.0.1/24
                3: lan    inet6 2001:db8::1/64
                4: used    inet 172.17.0.1/16
                5: unused    inet 172.18.0.1/16""").outward());
    }

    @Test void closedPortIsNamedUnlessItIsClosedOverIpv6Too() {
        PortPath path = PortPath.remote(PORTS.getFirst(), "eth0");
        List<PortPath> paths =
                List.of(new PortPath(path.inDocker(), path.forwarded(), List.of(), true));
        String closed = "-A DOCKER-USER ! -s 192.0.2.0/24 -j DROP";
        for (String open : List.of("", "-P INPUT DROP\n-A INPUT -p tcp --dport 443 -j ACCEPT")) {
            assertEquals("ip6tables -I INPUT -i eth0 -p tcp --dport 443 -j DROP",
                    command(rules(closed, open).problem(paths)));
        }
        assertEquals("", rules(closed, "-P INPUT DROP\n-A INPUT -s 2001:db8::/32 -j ACCEPT")
                .problem(paths).text());
        assertEquals("", rules("-A DOCKER-USER -s 192.0.2.7/32 -j DROP", "").problem(paths).text());
    }
}
