package e2e.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import e2e.TestNetwork;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import run.TestPaths;

/// What a small site does with ports, networks, images and the autolock.
class SmallSiteSlow extends SmallSiteHosts {
    @Order(1)
    @Test void tasksReachAUdpPortOfModeHostAtTheAddressOfTheirNode() throws IOException {
        lab.start(lab.in(1, "dns"), "serve 82");
        String ask = TrafficLab.PEER + "udp " + net.address(1) + " 53 40";
        assertEquals(TrafficLab.CLIENT, TestNetwork.sh(lab.client, ask).ok().text());
        for (String service : List.of("proxy", "web", "dns")) {
            Lab.await(service + " gets an answer",
                    () -> TestNetwork.sh(lab.in(1, service), ask).status() == 0);
        }
        assertFalse(lab.resolve(1, "proxy", "dns").isEmpty(), "the swarm's names");
    }

    @Order(2)
    @Test void mtuOptionReachesPublishedPortsOnNodesWithoutItsNetwork() throws IOException {
        lab.docker("network create -d overlay -o com.docker.network.driver.mtu=1300 narrow").ok();
        Lab.await("the tunnel is narrow", () -> net.sh(0, "ip link").contains(" mtu 1250 "));
        assertTrue(net.sh(0, "iptables-save").contains("--set-mss 1210"));
        lab.docker("network rm narrow").ok();
        Lab.await("it is wide again", () -> net.sh(0, "iptables-save").contains("--set-mss 1410"));
    }

    @Order(3)
    @Test void pulledImageComesFromAWorkerWhenTheRegistryNoLongerGivesIt() throws IOException {
        List<String> command = new ArrayList<>(net.on(1));
        command.addAll(List.of("python3", "-S",
                TestPaths.dir().resolve("e2e", "registry.py").toString()));
        Process registry = new ProcessBuilder(command).start();
        String image = "127.0.0.1:5000/app:1@" + registry.inputReader().readLine();
        try {
            cluster.engine(1).docker("pull", image).ok();
        } finally {
            registry.getOutputStream().close();
        }
        lab.docker("service create -d --no-resolve-image --init --name app --constraint node.id=="
                + cluster.id(0) + " " + image + " /busybox sleep 1d").ok();
        lab.awaitTasks(5);
    }

    @Order(4)
    @Test void autolockSealsTheLogWithANewKey() throws IOException {
        Lab manager = cluster.node(0);
        String header = "head -c 64 " + manager.state() + "/raft/$(ls " + manager.state()
                + "/raft | grep ^log- | head -1) | cksum";
        String before = net.sh(0, header);
        manager.swarm("update", "--autolock").ok();
        String key = lab.docker("swarm unlock-key -q").ok().text();
        Lab.await("the oldest file is sealed again", () -> !net.sh(0, header).equals(before));
        manager.kill();
        cluster.start(0);
        net.sh(0, "echo " + key + " | docker -H " + manager.host() + " swarm unlock");
        lab.docker("service inspect web").ok();
    }
}
