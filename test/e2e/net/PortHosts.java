package e2e.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import e2e.TestCluster;
import e2e.TestNetwork;
import java.io.IOException;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.TestMethodOrder;

/// Published ports in the kernel, on three hosts with engines. The hosts check source addresses
/// strictly and drop what no rule accepts, and only the swarm's two ports are open between them.
///
/// `web` has a task on each host, with the ports 8080 and 8082/udp. `echo` has one on the second,
/// with the ports 8081 and 9080.
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
abstract class PortHosts {
    static final int HOSTS = 3;
    private static final String FIREWALL = """
            echo 1 >/proc/sys/net/ipv4/conf/all/rp_filter
            iptables -P INPUT DROP; iptables -P FORWARD DROP
            iptables -A INPUT -i lo -j ACCEPT
            iptables -A INPUT -m conntrack --ctstate ESTABLISHED,RELATED -j ACCEPT
            iptables -A INPUT -p tcp --dport 2377 -j ACCEPT
            iptables -A INPUT -p tcp --dport 8000:9999 -j ACCEPT
            iptables -A INPUT -p udp --dport 8000:9999 -j ACCEPT
            between='iptables -t mangle -A PREROUTING -i eth0 -s 10.77.0.0/25'
            $between -p tcp --syn ! --dport 2377 -j DROP; $between -p udp ! --dport 4789 -j DROP
            """;

    static TrafficLab lab;
    static TestCluster cluster;
    static TestNetwork net;

    @BeforeAll static void formSwarm() throws IOException {
        cluster = TestCluster.onEngines(1, 2, hosts -> {
            for (int host = 0; host < HOSTS; host++) {
                hosts.sh(host, FIREWALL);
            }
        });
        net = cluster.net();
        lab = new TrafficLab(cluster);
        lab.docker("network create -d overlay front").ok();
        lab.docker("network create -d overlay --internal back").ok();
        lab.create("web", -1, "--replicas 3 --network front --network back -p 8080:80 "
                + "-p 8082:82/udp --update-order start-first --health-cmd true "
                + "--health-interval 3s");
        lab.awaitTasks(HOSTS);
        lab.create("echo", 1, "-p 8081:81 -p 9080:80");
        lab.create("inner", 1, "--network back");
        lab.awaitTasks(HOSTS + 2);
    }

    @AfterAll static void close() throws IOException {
        if (lab != null) {
            lab.close();
        }
    }

    /// Stops and kills the daemons of these hosts in turn, and drains the third host.
    static void assertNothingFailsWhileRestarting(int... hosts) throws IOException {
        TreeMap<String, String> before = cluster.runningTasks(0);
        Process load = lab.start(lab.client, "load 8080 10.77.0.1 10.77.0.2 10.77.0.3");
        lab.exec(1, "inner", "touch /failed; while [ ! -e /over ]; do sleep 0.2; timeout 60 wget "
                + "-q -O /dev/null http://web/ 2>>/failed || date >>/failed; touch /asked; "
                + "done >/dev/null 2>&1 &").ok();
        for (int host : hosts) {
            cluster.node(host).swarm("daemon", "--stop").ok();
            startAndAwaitRequest(host);
            cluster.node(host).kill();
            startAndAwaitRequest(host);
        }
        assertEquals(before, cluster.runningTasks(0));
        lab.docker("node update --availability drain " + cluster.id(2)).ok();
        Lab.await("the node is empty", () -> cluster.engine(2).docker("ps", "-q").ok().text()
                .isEmpty());
        lab.awaitTasks(before.size());
        assertEquals("[]", TrafficLab.failures(load), cluster.logs());
        assertEquals("", lab.exec(1, "inner", "touch /over; cat /failed").ok().text(),
                cluster.logs());
        before.values().removeIf(cluster.id(2)::equals);
        assertTrue(cluster.runningTasks(0).keySet().containsAll(before.keySet()));
    }

    /// A look-up is repeated for 40 s. That covers one restart on a busy machine, but not two.
    private static void startAndAwaitRequest(int host) throws IOException {
        cluster.start(host);
        cluster.awaitStates(TreeMap::new);
        lab.exec(1, "inner", "rm -f /asked; until [ -e /asked ]; do sleep 0.1; done").ok();
    }
}
