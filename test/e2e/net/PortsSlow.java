package e2e.net;

import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestEngine;
import e2e.TestNetwork;
import java.io.IOException;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import swarm.core.model.TaskNetwork;

/// Published ports lead to their tasks from everywhere, and nothing else does.
class PortsSlow extends PortHosts {
    @Order(1)
    @Test void tasksSeeTheClientThroughEveryNode() throws IOException {
        for (int host = 0; host < HOSTS; host++) {
            lab.start(lab.in(host, "web"), "serve 82");
            lab.awaitClientSeen(net.address(host) + ":8080");
            lab.awaitClientSeen(net.address(host) + ":9080");
        }
        for (int host = 0; host < HOSTS; host++) {
            assertEquals(HOSTS, pages(lab.client, net.address(host)).size());
            for (int size : new int[] {40, 1_400, 8_000}) {
                assertEquals(TrafficLab.CLIENT, TestNetwork.sh(lab.client, TrafficLab.PEER + "udp "
                        + net.address(host) + " 8082 " + size).ok().text());
            }
        }
        assertEquals("whole", TestNetwork.sh(lab.client,
                TrafficLab.PEER + "echo 10.77.0.1 8081 2000000").ok().text());
    }

    /// Returns the different pages at port 8080 of an address. Each request must succeed.
    private static TreeSet<String> pages(List<String> from, String address) throws IOException {
        return inTurn(TestNetwork.sh(from, "for i in $(seq 9); do timeout 20 busybox wget "
                + "-q -O - http://" + address + ":8080/ || exit 1; done").ok().lines());
    }

    private static TreeSet<String> inTurn(List<String> pages) {
        assertEquals(pages.subList(0, pages.size() - HOSTS), pages.subList(HOSTS, pages.size()),
                "the tasks take turns");
        return new TreeSet<>(pages);
    }

    @Order(2)
    @Test void hostsAndTheirContainersReachEveryTask() throws IOException {
        for (int host = 0; host < HOSTS; host++) {
            assertEquals(HOSTS, pages(net.on(host), "127.0.0.1").size());
            assertEquals(HOSTS, pages(lab.in(host, "web"), net.address(host)).size());
        }
        assertEquals(HOSTS, pages(lab.in(1, "echo"), net.address(1)).size());
        assertEquals(HOSTS, pages(net.on(0), "[::1]").size(), "through the proxy");
        assertEquals(HOSTS, inTurn(lab.exec(1, "inner",
                "for i in $(seq 9); do wget -q -O - http://web/; done").ok().lines()).size());
    }

    /// The rules are those of an engine without docker-proxy, and of a strict firewall.
    @Order(2)
    @Test void ipv6ClientAppearsWithTheNodesAddressInTheTunnel() throws IOException {
        String rule = " POSTROUTING -o br-vx+ -m addrtype --src-type LOCAL -j MASQUERADE";
        net.sh(1, "iptables -t nat -A" + rule);
        String reserved = " INPUT %s -i br-vx+ -d 240.0.0.0/5 -j DROP";
        String first = net.sh(1, "iptables -S INPUT | grep -c -e '^-P' -e SWARM");
        net.sh(1, "iptables -I" + reserved.formatted(first));
        connectByIpv6();
        String node = net.sh(1, "ip -4 -o addr show swarm0 | grep -o '240[0-9.]*'");
        assertEquals(node, TrafficLab.seenAs(lab.client, "[fd00:77::2]:9080"));
        for (int task = 0; task < HOSTS; task++) {
            assertEquals(node, TrafficLab.seenAs(lab.client, "[fd00:77::2]:8080"));
            assertEquals(node, TestNetwork.sh(lab.client,
                    TrafficLab.PEER + "udp fd00:77::2 8082 40").ok().text());
        }
        net.sh(1, "iptables -t nat -D" + rule + "; iptables -D" + reserved.formatted(""));
        String gateway = lab.exec(1, "echo", "ip route | awk '/^default/ {print $3}'").ok().text();
        assertEquals(gateway, TrafficLab.seenAs(net.on(1), "[::1]:9080"), "a client on loopback");
    }

    private static void connectByIpv6() throws IOException {
        net.sh(1, "ip addr replace fd00:77::2/64 dev eth0 nodad");
        TestNetwork.sh(lab.client, "ip addr replace fd00:77::200/64 dev eth0 nodad").ok();
    }

    /// A segment that is not translated reaches the host itself, which answers with a reset.
    @Order(2)
    @Test void connectionSurvivesASegmentBeyondTheWindow() throws IOException {
        for (int host = 0; host < 2; host++) {
            net.sh(host, "iptables -P INPUT ACCEPT");
            CommandResult sent = TestNetwork.sh(lab.client,
                    TrafficLab.PEER + "stray " + net.address(host) + " 8081");
            net.sh(host, "iptables -P INPUT DROP");
            assertEquals("whole", sent.ok().text());
        }
    }

    @Order(3)
    @Test void strangersReachOnlyThePublishedPorts() throws IOException {
        net.sh(1, "iptables -P INPUT ACCEPT");
        String address = lab.resolve(1, "inner", "tasks.inner");
        String gateway = address.replaceFirst("[0-9]+$", "1");
        String id = lab.docker("network inspect back --format {{.Options}}").ok().text()
                .replaceAll("[^0-9]", "");
        String received = "grep ^Icmp: /proc/net/snmp | tail -1 | cut -d ' ' -f 2";
        String before = lab.exec(1, "inner", received).ok().text();
        String forge = """
                ip link add vx up type vxlan id %s dstport 4789 remote 10.77.0.2
                ip addr add %s/24 dev vx; ip neigh add %s lladdr %s dev vx
                busybox ping -I vx -c 1 -W 1 %3$s; ip link del vx
                """.formatted(id, address.replaceFirst("[0-9]+$", "99"), address,
                        TaskNetwork.macAddress(address));
        TestNetwork.sh(lab.client, forge).ok();
        TestNetwork.sh(lab.in(0, "web"), forge).ok();
        assertEquals(before, lab.exec(1, "inner", received).ok().text(), "through the tunnel");
        assertEquals("", TrafficLab.seenAs(lab.client, enginePort(1, "echo")));
        assertEquals("", TrafficLab.seenAs(lab.in(1, "inner"), gateway + ":9080"));
        net.sh(1, "iptables -P INPUT DROP");
        net.sh(0, "iptables -I DOCKER-USER -s " + TrafficLab.CLIENT + " -j DROP");
        assertEquals("", TrafficLab.seenAs(lab.client, "10.77.0.1:9080"));
        net.sh(0, "iptables -D DOCKER-USER 1");
    }

    private static String enginePort(int host, String service) throws IOException {
        TestEngine engine = cluster.engine(host);
        return engine.docker("port", engine.container(service), "80/tcp").ok().text();
    }

    @Order(3)
    @Test void strangersReachNoTaskByARoute() throws IOException {
        net.sh(1, "iptables -P FORWARD ACCEPT");
        TestEngine engine = cluster.engine(1);
        for (String service : List.of("web", "echo")) {
            for (String address : engine.docker("inspect", "--format",
                    "{{range .NetworkSettings.Networks}}{{println .IPAddress}}{{end}}",
                    engine.container(service)).ok().text().split("\\s+")) {
                assertEquals("closed", TestNetwork.sh(lab.client, "ip route add " + address
                        + " via 10.77.0.2; busybox ping -c 1 -W 1 " + address
                        + " >/dev/null || echo closed").ok().text(), service + " at " + address);
            }
        }
        net.sh(1, "iptables -P FORWARD DROP");
    }

    /// The proxy would pass by DOCKER-USER.
    @Order(3)
    @Test void proxyServesNoStrangerWhileTheRulesAreMissing() throws IOException {
        net.sh(0, "iptables -P INPUT ACCEPT; iptables -I DOCKER-USER -s " + TrafficLab.CLIENT
                + " -j DROP; iptables -t nat -F SWARM-NODE");
        assertEquals("", TrafficLab.seenAs(lab.client, "10.77.0.1:9080"));
        net.sh(0, "iptables -P INPUT DROP; iptables -D DOCKER-USER 1");
        lab.awaitClientSeen("10.77.0.1:9080");
    }

    @Order(4)
    @Test void nothingFailsWhileADaemonRestartsAndANodeIsDrained() throws IOException {
        assertNothingFailsWhileRestarting(1);
    }

    @Order(5)
    @Test void proxyObeysDockerUserToo() throws IOException {
        lab.docker("service rm echo inner").ok();
        net.sh(0, "iptables -I DOCKER-USER -i eth0 -m conntrack --ctorigdstport 8080 -j DROP");
        cluster.node(0).swarm("update", "--port-forwarding", "proxy").ok();
        Lab.await("the rules are gone", () -> !net.sh(0, "iptables-save -t nat").contains("8080"));
        assertEquals("", TrafficLab.seenAs(lab.client, "10.77.0.1:8080"));
        net.sh(0, "iptables -D DOCKER-USER 1");
        Lab.await("the port opens",
                () -> !TrafficLab.seenAs(lab.client, "10.77.0.1:8080").isEmpty());
        Lab.await("the proxy answers", () ->
                !TrafficLab.seenAs(net.on(0), "127.0.0.1:8080").isEmpty());
        connectByIpv6();
        Lab.await("the second host has switched too",
                () -> !net.sh(1, "iptables-save -t nat").contains("8080"));
        // The other tasks are behind the firewall, and the proxy first waits for them.
        Lab.await("the local task sees the address of its node",
                () -> TrafficLab.seenAs(lab.client, "[fd00:77::2]:8080").equals("10.77.0.2"));
        cluster.node(0).swarm("update", "--port-forwarding", "kernel").ok();
        lab.awaitClientSeen("10.77.0.1:8080");
        cluster.node(2).swarm("leave").ok();
        assertEquals("", net.sh(2, "(iptables-save; ip link; ip rule) | grep -iE 'swarm|^8'; :"));
    }
}
