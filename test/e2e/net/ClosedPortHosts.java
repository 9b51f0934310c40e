package e2e.net;

import e2e.Lab;
import e2e.TestCluster;
import e2e.TestNetwork;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.TestMethodOrder;

/// An outside host tries ports of three hosts 20 times a second each, while things fail. The hosts
/// accept everything in INPUT, and all tasks run on the second.
///
/// `public` has port 9080. `closed` has 8080, which the manual's rule closes to that host, and
/// `private` has 7080 on loopback. Each answers with its name.
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
abstract class ClosedPortHosts {
    static final int HOSTS = 3;
    static final String ALL = " 10.77.0.1 10.77.0.2 10.77.0.3";
    private static final String FRIEND = "10.77.0.100";

    static TrafficLab lab;
    static TestCluster cluster;
    static TestNetwork net;
    /// The prefix that runs a command on a host to which port 8080 is open.
    static List<String> friend;

    @BeforeAll static void formSwarm() throws IOException {
        cluster = TestCluster.onEngines(1, 2);
        net = cluster.net();
        lab = new TrafficLab(cluster);
        friend = net.addStranger(FRIEND);
        for (int host = 0; host < HOSTS; host++) {
            net.sh(host, FirewallTrial.GUIDE);
        }
        create("public", "-p 9080:80");
        lab.awaitTasks(1);
        create("private", "-p 7080:80 --label swarm.publish-addr=loopback");
        create("closed", "-p 8080:80");
        awaitServed();
    }

    static void create(String name, String flags) throws IOException {
        lab.create(name, 1, flags + " --restart-delay 1s --update-monitor 1s --hostname " + name);
    }

    @AfterAll static void close() throws IOException {
        if (lab != null) {
            lab.close();
        }
    }

    static String page(List<String> from, String at) throws IOException {
        return TestNetwork.sh(from, "timeout 2 busybox wget -q -O - http://" + at + "/").text();
    }

    static void awaitPage(String name, List<String> from, String at)
            throws IOException {
        Lab.await(name + " answers at " + at, () -> page(from, at).equals(name));
    }

    static void awaitServed() throws IOException {
        for (int host = 0; host < HOSTS; host++) {
            awaitPage("closed", friend, net.address(host) + ":8080");
            awaitPage("public", lab.client, net.address(host) + ":9080");
            awaitPage("private", net.on(host), "127.0.0.1:7080");
        }
    }
}
