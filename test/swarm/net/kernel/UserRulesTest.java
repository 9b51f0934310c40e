package swarm.net.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import swarm.core.model.Subnet;
import swarm.core.routes.RouteTables;

/// Which rules in DOCKER-USER are reported because they leave a published port open.
class UserRulesTest {
    private static final List<RouteTables.Port> PORTS = List.of(port(443, "tcp", ""),
            port(8_080, "tcp", ""), port(8_080, "udp", ""), port(9_000, "tcp", "127.0.0.1/32"));
    /// The rules of ufw-docker, shortened.
    private static final String UFW_DOCKER = """
            -A DOCKER-USER -j ufw-user-forward
            -A DOCKER-USER -s 172.16.0.0/12 -j RETURN
            -A DOCKER-USER -d 192.168.0.0/16 -p tcp -m tcp --syn -j ufw-docker-logging-deny
            -A DOCKER-USER -d 172.16.0.0/12 -p tcp -m tcp --syn -j ufw-docker-logging-deny
            -A DOCKER-USER -j RETURN
            -A ufw-docker-logging-deny -m limit --limit 3/min -j LOG --log-prefix "[UFW DOCKER] "
            -A ufw-docker-logging-deny -j DROP
            """;

    private static RouteTables.Port port(long number, String protocol, String subnet) {
        return new RouteTables.Port(number, protocol,
                subnet.isEmpty() ? Optional.empty() : Subnet.parse(subnet), List.of());
    }

    private static String problem(String rules) {
        return new UserRules("*filter\n" + rules.strip() + "\nCOMMIT\n").problem(PORTS);
    }

    private static String open(String rules) {
        return problem(rules).replaceFirst(".* published port (.*); accept .*", "$1");
    }

    @Test void ruleForTheDestinationPortIsNamedWithTheRemedy() {
        assertEquals("the firewall rule \"-A DOCKER-USER -p tcp -m tcp --dport 8080 -j DROP\" does "
                + "not close published port 8080/tcp; accept or drop each in DOCKER-USER with -m "
                + "conntrack --ctorigdstport, see swarm-net(7)",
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
                -A INPUT -p tcp -m tcp --dport 8080 -j DROP
                -A DOCKER-USER -s 192.0.2.7/32 -j DROP
                -A DOCKER-USER -p tcp -m tcp --dport 8080 -j ACCEPT
                -A DOCKER-USER -p tcp -m tcp --dport 5432 -j DROP
                -A DOCKER-USER -p tcp -m tcp ! --dport 443 -j DROP
                -A DOCKER-USER -d 169.254.169.254/32 -j DROP
                -A DOCKER-USER -d 192.0.2.9/32 -p tcp -m tcp --dport 443 -j DROP"""));
    }
}
