package e2e.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestCluster;
import e2e.TestEngine;
import e2e.TestNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/// Other software changes the routing and the firewall of two hosts with engines. The client is
/// their default router. `web` has its task on the second host, and `idle` on the first.
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class HostSlow {
    private static final String OUR_JUMPS = "nft list ruleset | sed '/chain SWARM/,/^.}/d' "
            + "| grep -o 'jump SWARM[^ ]*' | sort";

    private static TrafficLab lab;
    private static TestCluster cluster;
    private static TestNetwork net;

    @BeforeAll static void formSwarm() throws IOException {
        TestEngine.need(CommandResult.run("sh", "-c", "command -v nft").status() == 0,
                "this needs nft");
        cluster = TestCluster.onEngines(1, 1, hosts -> {
            for (int host = 0; host < 2; host++) {
                hosts.sh(host, "echo 1 >/proc/sys/net/ipv4/conf/all/rp_filter; "
                        + "ip route add default via " + TrafficLab.CLIENT);
            }
        });
        net = cluster.net();
        lab = new TrafficLab(cluster);
        lab.docker("network create -d overlay --subnet 10.0.1.0/24 front").ok();
        lab.create("web", 1, "--network front -p 8080:80");
        lab.create("idle", 0, "--network front --host host.docker.internal:host-gateway");
        lab.awaitTasks(2);
        lab.awaitClientSeen("10.77.0.1:8080");
    }

    @AfterAll static void close() throws IOException {
        if (lab != null) {
            lab.close();
        }
    }

    /// Returns a machine behind the router with this address.
    private static List<String> behindRouter(String address) throws IOException {
        List<String> machine = net.addStranger("10.77.1.1");
        TestNetwork.sh(lab.client, "echo 1 >/proc/sys/net/ipv4/ip_forward; "
                + "ip route add " + address + " dev eth0").ok();
        TestNetwork.sh(machine, "ip addr flush dev eth0; ip addr add " + address + " dev eth0; "
                + "ip route add default via " + TrafficLab.CLIENT + " dev eth0 onlink").ok();
        return machine;
    }

    private static boolean pings(List<String> from, String address) throws IOException {
        return TestNetwork.sh(from, "busybox ping -c 1 -W 3 " + address).status() == 0;
    }

    @Order(0)
    @Test void hostThatDoesNotForwardIsNamedUntilTheRemedyIsRun() throws IOException {
        net.sh(1, "sysctl -w net.ipv4.ip_forward=0");
        Lab.await("the status names it", () -> lab.status().matches(".*node2.*ip_forward=0.*"));
        net.sh(1, lab.status().replaceFirst(".*`(sysctl [^`]*)`.*", "$1"));
        lab.awaitClientSeen("10.77.0.2:8080");
        Lab.await("the status is clean", () -> !lab.status().contains("sysctl"));
    }

    @Order(0)
    @Test void taskReachesItsHostWithTheRuleOfTheGuide() throws IOException {
        Path guide = Path.of(System.getProperty("test.dir")).resolveSibling("man/swarm-guide.7");
        String rule = Files.readString(guide).replace("\\-", "-")
                .replaceFirst("(?s).*(iptables -I INPUT -i br-vx[^\n]*).*", "$1");
        String ask = "timeout 2 nc host.docker.internal 5432";
        net.sh(0, "iptables -A INPUT -p tcp --dport 5432 -j DROP; "
                + "timeout 120 busybox nc -l -p 5432 -e echo hello >/dev/null 2>&1 &");
        assertEquals("", lab.exec(0, "idle", ask).text());
        net.sh(0, rule);
        Lab.await("the host answers", () -> lab.exec(0, "idle", ask).text().equals("hello"));
    }

    @Order(1)
    @Test void machinesInTheSubnetOfANetworkReachTheHostsAndTheirPorts() throws IOException {
        String task = lab.resolve(1, "web", "tasks.web");
        for (String address : List.of("10.0.1.77", task)) {
            List<String> machine = behindRouter(address);
            for (int host = 0; host < 2; host++) {
                assertTrue(pings(machine, net.address(host)), address + " to " + host);
                assertNotEquals("", TrafficLab.seenAs(machine, net.address(host) + ":8080"));
            }
        }
        assertTrue(pings(net.on(1), "10.0.1.77"), "from the host");
        assertNotEquals("", TrafficLab.seenAs(net.on(1), task + ":80"), "its own container");
        assertNotEquals("", TrafficLab.seenAs(net.on(1), "127.0.0.1:8080"));
        assertNotEquals("", TrafficLab.seenAs(lab.in(0, "idle"),
                lab.resolve(0, "idle", "web") + ":80"));
        assertEquals(TrafficLab.CLIENT, TrafficLab.seenAs(lab.client, "10.77.0.1:8080"));
    }

    @Order(2)
    @Test void repliesReturnThroughTheTunnelBesideTheRulesOfAVpn() throws IOException {
        List<String> machine = behindRouter("192.0.2.7");
        String before = net.sh(1, "ip rule");
        net.sh(1, "ip route add blackhole default table 51820; "
                + "ip rule add not fwmark 51820 table 51820; "
                + "ip rule add table main suppress_prefixlength 0");
        Lab.await("the task answers", () ->
                TrafficLab.seenAs(machine, "10.77.0.1:8080").equals("192.0.2.7"));
        net.sh(1, "ip rule add pref 5 not fwmark 51820 table 51820; "
                + "ip rule add pref 4 table main suppress_prefixlength 0");
        Lab.await("the status names the rule", () -> lab.status().contains(
                "the routing rule \"pref 5 not from all fwmark 0xca6c lookup 51820\" takes"));
        net.sh(1, "for twice in 1 2; do ip rule del table 51820; "
                + "ip rule del table main suppress_prefixlength 0; done");
        Lab.await("our rules are back", () -> net.sh(1, "ip rule").equals(before));
        assertFalse(net.sh(1, "ip -d rule").contains("proto unspec"), "networkd deletes those");
    }

    @Order(3)
    @Test void rulesOfNftHideNothing() throws IOException {
        String before = net.sh(1, OUR_JUMPS);
        cluster.node(1).kill();
        net.sh(1, """
                set -e
                iptables -D FORWARD -j SWARM-NODE-FORWARD; iptables -I FORWARD -j SWARM-NODE-FORWARD
                iptables-save | grep -E '^[*]|^COMMIT|^-A [A-Z]+ .*-j SWARM' | sed 's/^-A/-I/' \\
                        | iptables-restore --noflush
                nft add rule ip nat POSTROUTING ip saddr 198.51.100.0/24 masquerade
                nft add rule ip filter FORWARD ip saddr '{198.51.100.1, 198.51.100.9}' drop
                iptables -t nat -F SWARM-NODE
                """);
        cluster.start(1);
        lab.awaitClientSeen("10.77.0.2:8080");
        Lab.await("each jump is there once", () -> net.sh(1, OUR_JUMPS).equals(before));
        assertTrue(net.sh(1, "nft list chain ip filter FORWARD")
                .matches("(?s).*jump DOCKER-USER.*jump SWARM-NODE-FORWARD.*"));
        lab.docker("service update -d --publish-add 8081:80 web").ok();
        lab.awaitClientSeen("10.77.0.2:8081");
        assertEquals(before, net.sh(1, OUR_JUMPS));
    }

    @Order(4)
    @Test void foreignMasqueradeRuleLeavesNetworksAlone() throws IOException {
        String other = lab.resolve(1, "web", "tasks.idle");
        net.sh(1, "nft add rule ip nat POSTROUTING ip saddr 10.0.1.0/24 masquerade");
        assertEquals(0, lab.exec(1, "web", "ping -c 1 -W 10 " + other).status());
    }

    @Order(5)
    @Test void statusBlamesTheTunnelsPortOnlyIfItIsClosed() throws IOException {
        net.sh(1, "nft add table inet own; "
                + "nft add chain inet own in '{ type filter hook input priority -1; }'; "
                + "nft add rule inet own in iifname swarm0 ct state new drop");
        Lab.await("the status names the interface", () -> lab.status().contains("on node2: the "
                + "tunnel is open, but probes"));
        assertFalse(lab.status().contains("4789"), lab.status());
        lab.cluster.heartbeat("4s");
        net.sh(1, "nft add rule inet own in iifname eth0 udp dport 4789 drop");
        Lab.await("the status names the port", () -> lab.status().contains("on node2: no answer "
                + "from 10.77.0.2 on 4789/udp"));
        lab.cluster.unhurried();
        net.sh(1, "nft delete table inet own");
        Lab.await("the status is clean", () -> !lab.status().contains("cannot reach"));
    }

    @Order(6)
    @Test void nodeThatLosesTheEnginesRulesIsNamedAndKeepsItsTasks() throws IOException {
        String container = cluster.engine(0).container("idle");
        net.sh(0, "nft flush ruleset");
        Lab.await("the status names it", () -> lab.status().matches(".*node1.* another program has "
                + "removed the engine's firewall rules.* `systemctl restart docker`.*"));
        lab.docker("service update -d --publish-add 8082:80 idle").ok();
        Lab.await("the new task waits", () -> lab.docker("service ps --no-trunc idle").text()
                .contains("container engine not usable on 1 node"));
        assertEquals(container, cluster.engine(0).container("idle"));
        cluster.engine(0).restart();
        lab.awaitClientSeen("10.77.0.1:8082");
        Lab.await("the status is clean", () -> !lab.status().contains("firewall"));
    }

    @Order(7)
    @Test void leaveRemovesEverything() throws IOException {
        cluster.node(1).swarm("leave").ok();
        assertEquals("", net.sh(1, "(nft list ruleset; ip link; ip rule; ip route show table all) "
                + "| grep -E 'SWARM|swarm|nop|fwmark|table 139'; :"));
    }
}
