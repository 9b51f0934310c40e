package e2e.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.TreeMap;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import swarm.io.disk.StateDir;

/// Published ports while daemons restart, the tunnel is closed and a host moves.
class PortsSoak extends PortHosts {
    @Order(1)
    @Test void nothingFailsWhileDaemonsRestartAndANodeIsDrained() throws IOException {
        assertNothingFailsWhileRestarting(0, 1, 2);
    }

    /// Another host may still send the clients of a removed service to its port.
    @Order(2)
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

    @Order(2)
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

    @Order(3)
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

    @Order(4)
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
}
