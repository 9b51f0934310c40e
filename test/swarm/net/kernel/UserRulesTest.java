package swarm.net.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import swarm.core.model.Problem;
import swarm.core.routes.RouteTables;

/// Which rules in DOCKER-USER are reported because they miss a published port.
class UserRulesTest {
    private static final FirstPacket ARRIVING = new FirstPacket("swarm0", "tcp", "240.0.32.1",
            40_001, new FirstPacket.Destination("docker0", "172.17.0.2", 80));
    private static final String ENTERED = "-A FORWARD -j DOCKER-USER\n";
    private static final String DENY = "-A DOCKER-USER -i eth0 -p tcp -m tcp --dport 8080 -j DROP";
    /// The copy accepts every packet here, because it cannot tell whom the rule admits.
    private static final String MARKED = "-A DOCKER-USER -m mark --mark 0x1 -j ACCEPT\n";
    private static final String ALLOW_LIST = """
            -A DOCKER-USER -m conntrack --ctstate RELATED,ESTABLISHED -j RETURN
            -A DOCKER-USER -s 192.0.2.0/24 -p tcp -m multiport --dports 443,8080 -j RETURN
            -A DOCKER-USER -i eth0 -j DROP""";

    /// Returns the path of a port that has a task on this node, and one on another.
    private static PortPath path(long number) {
        PortPath remote = PortPath.remote(
                new RouteTables.Port(number, "tcp", Optional.empty(), List.of()), "eth0");
        return new PortPath(remote.inDocker(), List.of(remote.forwarded().getFirst(),
                remote.inDocker().towards(ARRIVING.to())), List.of(ARRIVING));
    }

    private static PortGuard guard(String rules) {
        return new PortGuard(HostChains.parse("*filter\n" + rules + "\nCOMMIT\n"),
                HostChains.NONE, Map.of());
    }

    private static String problem(String rules) {
        return guard(rules).userRules.problem(List.of(path(443), path(8_080)))
                .map(Problem::text).orElse("");
    }

    private static String command(String rules) {
        return problem(rules).replaceFirst(".*`(.*)`.*", "$1");
    }

    /// Returns the rules after the printed command.
    private static String corrected(String rules) {
        return command(rules).replace("iptables -I", "-A").replace("; ", "\n") + "\n" + rules;
    }

    @Test void rulesThatWorkOrAreCopiedAreNoProblem() {
        assertEquals("", problem(ENTERED + DENY + """

                -A INPUT -j DROP
                -A DOCKER-USER -s 192.0.2.7/32 -j DROP
                -A DOCKER-USER -p tcp -m tcp --dport 5432 -j DROP
                -A DOCKER-USER -p tcp -m tcp --dport 443 -m connlimit --connlimit-above 9 -j DROP
                -A DOCKER-USER -m mark --mark 0x2 -j DROP
                -A DOCKER-USER -d 169.254.169.254/32 -j DROP"""));
        assertEquals("", problem(DENY));
    }

    @Test void ruleThatNeitherWorksNorCanBeCopiedIsNamed() {
        assertEquals("the firewall rule \"" + DENY + "\" cannot be copied, and does not close "
                + "published port 8080/tcp. Put it first, and name the port with `-m conntrack "
                + "--ctorigdstport`.", problem(ENTERED + MARKED + DENY));
        assertEquals("", problem(ENTERED + DENY.replace("tcp --dport", "conntrack --ctorigdstport")
                + "\n" + MARKED + DENY));
        assertEquals("iptables -I FORWARD -j DOCKER-USER", command(MARKED + DENY));
    }

    @Test void allowListByPortIsLeftToTheCopy() {
        assertTrue(problem(ENTERED + ALLOW_LIST).startsWith("the firewall rule \"-A DOCKER-USER -i "
                + "eth0 -j DROP\" blocks published port 443/tcp, 8080/tcp. Run `iptables -I"));
        String corrected = corrected(ENTERED + ALLOW_LIST);
        assertEquals("", problem(corrected));
        assertEquals(1, PortGuardTest.opening(corrected).size(),
                "the port is still closed to strangers");
    }

    @Test void ruleThatDropsTheTunnelIsNamed() {
        assertEquals("iptables -I DOCKER-USER -i swarm0 -j RETURN",
                command(ENTERED + "-A DOCKER-USER -m conntrack ! --ctorigdstport 443 -j DROP"));
    }

    @Test void closedPortMustStayOpenToTheOtherHostsAndTheirContainers() {
        String rules = ENTERED + "-A DOCKER-USER -d 172.16.0.0/12 -p tcp -j DROP";
        assertEquals("iptables -I DOCKER-USER -i swarm0 -s 240.0.0.0/8 -j RETURN", command(rules));
        assertEquals("", problem(corrected(rules)));
    }

    @Test void originalProtocolAndAddressAreComparedWithThoseOfThePort() {
        assertEquals(List.of(1, 0, 1, 0), Stream.of("--ctproto 6", "--ctproto 17",
                "--ctorigdst 10.77.0.1", "--ctorigdst 10.77.0.99")
                .map(match -> PortGuardTest.opening(
                        "-A DOCKER-USER -m conntrack " + match + " -j DROP").size())
                .toList());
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
}
