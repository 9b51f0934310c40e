package e2e.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import e2e.TestNetwork;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/// Traffic continues beside the routes and rules of a LAN, a VPN and `nft`.
class HostSoak extends RoutedHosts {
    private static final String OUR_JUMPS = "nft list ruleset | sed '/chain SWARM/,/^.}/d' "
            + "| grep -o 'jump SWARM[^ ]*' | sort";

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

    @Order(2)
    @Test void machineOfAVpnInTheSubnetOfANetworkGetsTheRouteOfItsTable() throws IOException {
        String machine = lab.resolve(1, "web", "tasks.web").replaceFirst("\\d+$", "250");
        net.sh(1, "ip route add " + machine + " via " + net.address(0) + " table 52");
        try {
            Lab.await("a reply would take that route", () -> net.sh(1, "ip route get " + machine
                    + " mark 0x53000100").contains("via " + net.address(0) + " "));
        } finally {
            net.sh(1, "ip route flush table 52");
        }
        Lab.await("our copy is gone", () -> !net.sh(1, "ip route show table all")
                .contains(machine + " via"));
    }

    @Order(2)
    @Test void routeOfAVpnThatIncludesANetworkHidesNoTask() throws IOException {
        String before = net.sh(1, "ip rule");
        String task = lab.resolve(1, "web", "tasks.web");
        net.sh(1, "ip route add blackhole 10.0.0.0/16 table 52; ip rule add pref 5270 lookup 52");
        try {
            assertNotEquals("", TrafficLab.seenAs(net.on(1), task + ":80"), "its own container");
            assertNotEquals("", TrafficLab.seenAs(lab.client, net.address(1) + ":8080"));
        } finally {
            net.sh(1, "ip rule del pref 5270; ip route flush table 52");
        }
        assertEquals(before, net.sh(1, "ip rule"));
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
}
