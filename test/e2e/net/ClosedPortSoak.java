package e2e.net;

import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.Lab;
import e2e.TestEngine;
import e2e.TestNetwork;
import java.io.IOException;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/// A closed port stays closed after faults and over IPv6.
class ClosedPortSoak extends ClosedPortHosts {
    @Order(1)
    @Test void closedPortStaysClosedWithoutTheTunnelAndAfterAReload() throws IOException {
        Process closed = lab.start(lab.client, "knock 8080" + ALL);
        lab.cluster.heartbeat("4s");
        net.sh(1, "iptables -t raw -I PREROUTING -p udp --dport 4789 -j DROP");
        Lab.await("the status names it", () -> lab.status().contains("10.77.0.2 on 4789/udp"));
        lab.cluster.unhurried();
        awaitServed();
        net.sh(1, "iptables -t raw -D PREROUTING -p udp --dport 4789 -j DROP");
        for (int host = 0; host < HOSTS; host++) {
            net.sh(host, "iptables-save | grep -v SWARM | iptables-restore");
        }
        for (int host = 0; host < HOSTS; host++) {
            lab.awaitClientSeen(net.address(host) + ":9080");
        }
        assertEquals("[]", TrafficLab.failures(closed));
    }

    @Order(2)
    @Test void portsLeadToTheirServicesAfterACrashWithoutAManager() throws IOException {
        cluster.heartbeat("2s");
        cluster.node(1).swarm("daemon", "--stop").ok();
        cluster.start(1);
        cluster.awaitStates(TreeMap::new);
        Process closed = lab.start(lab.client, "knock 8080" + ALL);
        Process open = lab.start(lab.client, "knock 9080" + ALL);
        cluster.node(0).kill();
        TestEngine engine = cluster.engine(1);
        engine.docker("kill", engine.container("public"), engine.container("private"),
                engine.container("closed")).ok();
        try {
            for (int host = 1; host < HOSTS; host++) {
                awaitPage("public", lab.client, net.address(host) + ":9080");
                awaitPage("closed", friend, net.address(host) + ":8080");
            }
        } finally {
            cluster.start(0);
        }
        awaitServed();
        assertEquals("[]", TrafficLab.failures(closed));
        assertEquals("['public']", TrafficLab.failures(open));
    }

    @Order(3)
    @Test void portIsClosedOverIpv6TooAlsoInModeHost() throws IOException {
        net.sh(0, "ip addr add 2001:db8::1/64 dev eth0 nodad");
        TestNetwork.sh(lab.client, "ip addr add 2001:db8::200/64 dev eth0 nodad").ok();
        awaitPage("public", lab.client, "[2001:db8::1]:9080");
        assertEquals("", page(lab.client, "[2001:db8::1]:8080"));
        net.sh(0, "ip6tables -A INPUT -s 2001:db8::200 -p tcp --dport 8080 -j ACCEPT");
        awaitPage("closed", lab.client, "[2001:db8::1]:8080");
        lab.create("host", 0, "-p published=6080,target=80,mode=host --hostname host");
        awaitPage("host", lab.client, "[2001:db8::1]:6080");
        net.sh(0, FirewallTrial.GUIDE.replace("8080", "6080"));
        awaitPage("", lab.client, "[2001:db8::1]:6080");
        awaitPage("public", lab.client, "[2001:db8::1]:9080");
        lab.docker("service rm host").ok();
    }

    /// A restarted engine begins again with its first port.
    @Order(4)
    @Test void nodeWithOutdatedRulesReachesNoOtherService() throws IOException {
        lab.docker("service rm private closed").ok();
        cluster.engine(1).restart();
        lab.docker("service update -d --force public").ok();
        Lab.await("the task is replaced", () -> cluster.runningTasks(0).size() == 1
                && page(lab.client, "10.77.0.3:9080").equals("public"));
        Process open = lab.start(lab.client, "knock 9080 10.77.0.3");
        awaitPage("public", lab.client, "10.77.0.3:9080");
        cluster.node(2).kill();
        lab.docker("service rm public").ok();
        Lab.await("its container has ended", () ->
                cluster.engine(1).docker("ps", "-q").ok().text().isEmpty());
        cluster.engine(1).restart();
        create("private", "-p 9080:80 --replicas 3 --label swarm.publish-addr=loopback");
        lab.awaitTasks(3);
        awaitPage("private", net.on(0), "127.0.0.1:9080");
        assertEquals("", page(lab.client, "10.77.0.3:9080"));
        assertEquals("", TrafficLab.failures(open).replaceAll("public|\\W", ""));
    }
}
