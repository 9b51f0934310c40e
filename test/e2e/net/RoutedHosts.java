package e2e.net;

import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.CommandResult;
import e2e.TestCluster;
import e2e.TestEngine;
import e2e.TestNetwork;
import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/// Other software changes the routing and the firewall of two hosts with engines. The client is
/// their default router. `web` has its task on the second host, and `idle` on the first.
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
abstract class RoutedHosts {
    static TrafficLab lab;
    static TestCluster cluster;
    static TestNetwork net;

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

    /// Runs after the tests of each subclass.
    @Order(Integer.MAX_VALUE)
    @Test void leaveRemovesEverything() throws IOException {
        cluster.node(1).swarm("leave").ok();
        assertEquals("", net.sh(1, "(nft list ruleset; ip link; ip rule; ip route show table all) "
                + "| grep -E 'SWARM|swarm|nop|fwmark|table 139|from all to'; :"));
    }
}
