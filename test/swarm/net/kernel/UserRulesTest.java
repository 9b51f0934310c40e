package swarm.net.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import swarm.core.routes.RouteTables;

/// Which rules in DOCKER-USER are reported because they miss a published port.
class UserRulesTest {
    private static final List<RouteTables.Port> PORTS = List.of(port(443, "tcp"),
            port(8_080, "tcp"), port(8_080, "udp"));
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
                .problem(PORTS.stream().map(port -> PortPath.remote(port, "eth0")).toList());
    }

    private static UserRules rules(String ipv4, String ipv6) {
        return new UserRules("*filter\n-A FORWARD -j DOCKER-USER\n" + ipv4.strip() + "\nCOMMIT\n",
                () -> ipv6);
    }

    private static String command(String problem) {
        return problem.replaceFirst(".*`(.*)`.*", "$1");
    }

    private static String open(String rules) {
        return problem(rules).replaceFirst(".* published port (.*); run .*", "$1");
    }

    @Test void ruleForTheDestinationPortIsNamedWithTheRemedy() {
        assertEquals("the firewall rule \"-A DOCKER-USER -p tcp -m tcp --dport 8080 -j DROP\" does "
                + "not close published port 8080/tcp; run `iptables -I DOCKER-USER 1 -i eth0 -p "
                + "tcp -m conntrack --ctorigdstport 8080 --ctdir ORIGINAL -j DROP` there, also at "
                + "boot, see swarm-net(7)",
                problem("-A DOCKER-USER -p tcp -m tcp --dport 8080 -j DROP"));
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
                command(new UserRules("*filter\n-A DOCKER-USER -j DROP", () -> "")
                        .problem(List.of(PortPath.remote(PORTS.getFirst(), "eth0")))));
    }

    @Test void ruleThatDropsTheTunnelIsNamed() {
        PortPath path = PortPath.remote(PORTS.getFirst(), "eth0");
        FirstPacket arriving = new FirstPacket("swarm0", "tcp", 40_001,
                new FirstPacket.Destination("docker0", "172.17.0.2", 80));
        UserRules rules = rules("-A DOCKER-USER -m conntrack ! --ctorigdstport 443 -j DROP", "");
        assertEquals("iptables -I DOCKER-USER -i swarm0 -j RETURN", command(rules.problem(List.of(
                new PortPath(path.inDocker(), path.forwarded(), List.of(arriving), false)))));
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
                .problem(paths));
        assertEquals("", rules("-A DOCKER-USER -s 192.0.2.7/32 -j DROP", "").problem(paths));
    }
}
