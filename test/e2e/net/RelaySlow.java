package e2e.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import e2e.TestCluster;
import e2e.TestNetwork;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Networks and published ports on a manager, a worker with an MTU of 1380, and a worker behind a
/// NAT. `RelaySoak` has more hosts, and loses a manager.
class RelaySlow extends RelayHosts {
    private static final int NARROW = 1;
    private static final int HIDDEN = 2;

    @BeforeAll static void formSwarm() throws IOException {
        cluster = TestCluster.onEngines(1, 2, hosts -> {
            hosts.hide(HIDDEN);
            hosts.sh(NARROW, "ip link set eth0 mtu 1380");
        });
        deploy(List.of(0, NARROW, HIDDEN));
    }

    @Test void hiddenTaskReachesTheOthersOnBothNetworks() throws IOException {
        for (String name : List.of("s0.plain", "s1.plain", "s1.secret")) {
            assertEquals("whole", TestNetwork.sh(List.of(), echo(HIDDEN, name)).ok().text(), name);
        }
        assertTrue(cluster.node(0).swarm("node", "inspect", "--pretty", "node3").ok().out()
                .contains("Relayed:"));
    }

    @Test void publishedPortsLeadIntoTheNatAndOutOfIt() throws IOException {
        lab.awaitClientSeen("10.77.0.2:8020");
        Lab.await("the hidden host reaches a port", () ->
                !TrafficLab.seenAs(cluster.net().on(HIDDEN), "127.0.0.1:8010").isEmpty());
    }

    @Test void encryptedNetworkIsNotInClear() throws IOException {
        assertEquals("whole in clear", capture(echo(0, "s1.plain")));
        assertEquals("whole not in clear", capture(echo(0, "s1.secret")));
    }
}
