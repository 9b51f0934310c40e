package e2e.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import e2e.TestCluster;
import e2e.TestEngine;
import e2e.TestNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import swarm.core.model.TaskNetwork;
import swarm.io.disk.StateDir;

/// Published ports in the kernel, on three hosts with engines. The hosts check source addresses
/// strictly and drop what no rule accepts, and only the swarm's two ports are open between them.
///
/// `web` has a task on each host, with the ports 8080 and 8082/udp. `echo` has one on the second,
/// with the ports 8081 and 9080.
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class PortsSlow {
    private static final int HOSTS = 3;
    private static final String FIREWALL = """
            echo 1 >/proc/sys/net/ipv4/conf/all/rp_filter
            iptables -P INPUT DROP; iptables -P FORWARD DROP
            iptables -A INPUT -i lo -j ACCEPT
            iptables -A INPUT -m conntrack --ctstate ESTABLISHED,RELATED -j ACCEPT
            iptables -A INPUT -p tcp --dport 2377 -j ACCEPT
            between='iptables -t mangle -A PREROUTING -i eth0 -s 10.77.0.0/25'
            $between -p tcp --syn ! --dport 2377 -j DROP; $between -p udp ! --dport 4789 -j DROP
            """;

    private static TrafficLab lab;
    private static TestCluster cluster;
    private static TestNetwork net;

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

    private static String enginePort(int host, String service) throws IOException {
        TestEngine engine = cluster.engine(host);
        return engine.docker("port", engine.container(service), "80/tcp").ok().text();
    }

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
                + " -j DROP; iptables -I DOCKER-USER -p tcp --dport 8081 -j DROP; "
                + "iptables -t nat -F SWARM-NODE");
        assertEquals("", TrafficLab.seenAs(lab.client, "10.77.0.1:9080"));
        Lab.await("the useless rule is named", () -> lab.status().contains("--dport 8081 -j DROP\" "
                + "does not close published port 8081/tcp"));
        net.sh(0, "iptables -P INPUT DROP; iptables -D DOCKER-USER 1; iptables -D DOCKER-USER 1");
        lab.awaitClientSeen("10.77.0.1:9080");
    }

    @Order(4)
    @Test void nothingFailsWhileDaemonsRestartAndANodeIsDrained() throws IOException {
        TreeMap<String, String> before = cluster.runningTasks(0);
        Process load = lab.start(lab.client, "load 8080 10.77.0.1 10.77.0.2 10.77.0.3");
        lab.exec(1, "inner", "touch /failed; while [ ! -e /over ]; do sleep 0.2; timeout 60 wget "
                + "-q -O /dev/null http://web/ 2>>/failed || date >>/failed; touch /asked; "
                + "done >/dev/null 2>&1 &").ok();
        for (int host = 0; host < HOSTS; host++) {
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
    private void startAndAwaitRequest(int host) throws IOException {
        cluster.start(host);
        cluster.awaitStates(TreeMap::new);
        lab.exec(1, "inner", "rm -f /asked; until [ -e /asked ]; do sleep 0.1; done").ok();
    }

    /// Another host may still send the clients of a removed service to its port.
    @Order(5)
    @Test void portOfARemovedServiceKeepsItsOwnerOverRestarts() throws IOException {
        int tasks = cluster.runningTasks(0).size();
        lab.create("removed", 1, "-p 7081:80");
        lab.awaitTasks(tasks + 1);
        String id = lab.docker("service inspect removed --format {{.ID}}").ok().text();
        lab.docker("service rm removed").ok();
        Path state = cluster.node(1).state();
        Lab.await("the node has dropped its task",
                () -> !Files.readString(state.resolve(StateDir.AGENT)).contains(id));
        for (int restart = 0; restart < 2; restart++) {
            cluster.node(1).swarm("daemon", "--stop").ok();
            cluster.start(1);
            cluster.awaitStates(TreeMap::new);
        }
        String owners = Files.readString(state.resolve(StateDir.PORTS));
        assertTrue(owners.contains(id), owners);
    }

    @Order(5)
    @Test void daemonHasItsTablesWithoutAManager() throws IOException {
        cluster.node(0).kill();
        cluster.node(1).kill();
        net.sh(1, "ip link del swarm0; ip rule del pref 84; iptables -t nat -F SWARM-NODE");
        cluster.start(1);
        lab.awaitClientSeen("10.77.0.2:9080");
        Lab.await("other nodes reach it", () ->
                TrafficLab.seenAs(lab.client, "10.77.0.1:9080").equals(TrafficLab.CLIENT));
        Lab.await("names work", () -> !lab.resolve(1, "inner", "web").isEmpty());
        cluster.start(0);
        cluster.awaitStates(TreeMap::new);
    }

    @Order(6)
    @Test void closedTunnelIsReportedAndRemovedRoutingIsRepaired() throws IOException {
        cluster.heartbeat("4s");
        net.sh(2, "iptables -t raw -I PREROUTING -p udp --dport 4789 -j DROP");
        net.sh(1, "while ip rule del pref 84; do :; done; true");
        Lab.await("the status names it", () -> lab.status().contains("cannot reach the containers "
                + "on node3: no answer from 10.77.0.3 on 4789/udp"));
        Lab.await("the manager has noticed it too", () -> cluster.node(0)
                .docker("info", "--format", "{{.Swarm.Error}}").ok().text()
                .contains("cannot reach the containers on node3"));
        cluster.unhurried();
        net.sh(2, "iptables -t raw -D PREROUTING 1");
        lab.awaitClientSeen("10.77.0.3:9080");
        Lab.await("the status is clean", () -> !lab.status().contains("cannot reach"));
    }

    @Order(7)
    @Test void portsAndNetworksFollowAWorkerToAnotherAddress() throws IOException {
        cluster.node(1).swarm("daemon", "--stop").ok();
        net.sh(1, "ip addr del 10.77.0.2/24 dev eth0; ip addr add 10.77.0.12/24 dev eth0");
        cluster.start(1);
        lab.awaitClientSeen("10.77.0.1:9080");
        Lab.await("its containers are reached", () ->
                lab.exec(0, "web", "ping -c 1 -W 1 tasks.inner").status() == 0);
        lab.create("local", 1, "-p 7080:80 --label swarm.publish-addr=loopback");
        Lab.await("a new task is reached", () ->
                !TrafficLab.seenAs(net.on(0), "127.0.0.1:7080").isEmpty());
        assertEquals("", TrafficLab.seenAs(lab.client, "10.77.0.1:7080"));
    }

    @Order(8)
    @Test void proxyIsGuardedByTheHostsFirewallAgain() throws IOException {
        lab.docker("service rm echo inner local").ok();
        assertFalse(lab.status().contains("--port-forwarding"));
        cluster.node(0).swarm("update", "--port-forwarding", "proxy").ok();
        assertTrue(lab.status().contains(".jar update --port-forwarding kernel"), lab.status());
        Lab.await("the rules are gone", () -> !net.sh(0, "iptables-save").contains("8080"));
        assertEquals("", TrafficLab.seenAs(lab.client, "10.77.0.1:8080"));
        Lab.await("the proxy answers", () ->
                !TrafficLab.seenAs(net.on(0), "127.0.0.1:8080").isEmpty());
        cluster.node(0).swarm("update", "--port-forwarding", "kernel").ok();
        lab.awaitClientSeen("10.77.0.1:8080");
        cluster.node(2).swarm("leave").ok();
        assertEquals("", net.sh(2, "(iptables-save; ip link; ip rule) | grep -iE 'swarm|^8'; :"));
    }
}
