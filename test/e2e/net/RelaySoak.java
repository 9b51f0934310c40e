package e2e.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import e2e.TestCluster;
import e2e.TestNetwork;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/// Networks and published ports wherever the hosts are: three managers, the second with an MTU of
/// 1380, and two workers behind one NAT. Each host but the third has a task, on a plain and on an
/// encrypted network.
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RelaySoak extends RelayHosts {
    private static final List<Integer> HOSTS = List.of(0, 1, 3, 4);
    private static final int NARROW = 1;
    private static final int HIDDEN = 3;

    @BeforeAll static void formSwarm() throws IOException {
        cluster = TestCluster.onEngines(3, 2, hosts -> {
            hosts.hide(3, 4);
            hosts.sh(NARROW, "ip link set eth0 mtu 1380");
        });
        deploy(HOSTS);
    }

    @Order(1)
    @Test void everyTaskReachesEveryOtherOnBothNetworks() throws IOException {
        for (int from : HOSTS) {
            for (int to : HOSTS.subList(HOSTS.indexOf(from) + 1, HOSTS.size())) {
                for (String network : List.of(".plain", ".secret")) {
                    assertEquals("whole", TestNetwork.sh(List.of(), echo(from, "s" + to + network))
                            .ok().text(), from + " to " + to + network);
                }
            }
        }
        assertEquals(0, lab.exec(0, "s0", "ping -c 1 -W 9 -s 1390 s1.plain").status());
    }

    @Order(2)
    @Test void publishedPortsLeadIntoTheNatAndOutOfIt() throws IOException {
        lab.awaitClientSeen("10.77.0.1:8030");
        lab.awaitClientSeen("10.77.0.3:8040");
        lab.awaitClientSeen("10.77.0.1:8010");
        for (String port : List.of("8011", "8031")) {
            assertEquals("whole", TestNetwork.sh(lab.client,
                    TrafficLab.PEER + "echo 10.77.0.1 " + port + " 1000000").ok().text());
        }
        for (String port : List.of("8000", "8040")) {
            Lab.await("the hidden host reaches " + port, () ->
                    !TrafficLab.seenAs(cluster.net().on(HIDDEN), "127.0.0.1:" + port).isEmpty());
        }
        assertTrue(cluster.node(0).swarm("node", "inspect", "--pretty", "node4").ok().out()
                .contains("Relayed:"));
        assertFalse(cluster.node(0).swarm("node", "inspect", "node2").ok().out()
                .contains("Relayed"));
    }

    @Order(3)
    @Test void encryptedNetworkIsNeverInClearAndOutlivesAManager() throws IOException {
        assertEquals("whole in clear", capture(echo(0, "s1.plain")));
        assertEquals("whole not in clear", capture(echo(0, "s1.secret")));
        String ping = String.join(" ", lab.in(0, "s0")) + " busybox ping -c 2 -W 1 -i 0.1 ";
        String address = lab.resolve(0, "s0", "tasks.s1.secret");
        cluster.node(0).kill();
        cluster.net().sh(0, "ip link del swarm1; ip route add default via 10.77.0.2; "
                + "iptables -A OUTPUT -o eth0 -p udp --dport 4790");
        assertNotEquals(0, TestNetwork.sh(List.of(), ping + address).status());
        assertTrue(cluster.net().sh(0, "iptables-save -c | grep 'OUTPUT.*4790'")
                .startsWith("[0:0]"), "nothing leaves without the daemon and its device");
        awaitAnswer(HIDDEN, "s4.secret");
        awaitAnswer(HIDDEN, "s1.plain");
        cluster.start(0);
        awaitAnswer(0, "s3.secret");
    }

    @Order(4)
    @Test void runningTasksFollowTheSmallestMtu() throws IOException {
        for (int mtu : new int[] {1_300, 1_380}) {
            cluster.net().sh(NARROW, "ip link set eth0 mtu " + mtu);
            cluster.node(NARROW).kill();
            cluster.start(NARROW);
            Lab.await("the task has it", () -> lab.exec(0, "s0", "sort -u /sys/class/net/eth?/mtu")
                    .ok().text().equals("" + (mtu - 50)));
            assertEquals("whole", TestNetwork.sh(List.of(), echo(0, "s1.plain")).ok().text());
        }
    }
}
