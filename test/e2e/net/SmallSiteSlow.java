package e2e.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import e2e.TestCluster;
import e2e.TestEngine;
import e2e.TestNetwork;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/// A manager and a worker with engines, and what small sites run: `web` on both with port 8080, and
/// on the worker a name server `dns` with a port of mode host and a hardened `proxy`.
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SmallSiteSlow {
    private static final String SOCKET = "/var/run/docker.sock";

    private static TrafficLab lab;
    private static TestCluster cluster;
    private static TestNetwork net;

    @BeforeAll static void formSwarm() throws IOException {
        cluster = TestCluster.onEngines(1, 1);
        net = cluster.net();
        lab = new TrafficLab(cluster);
        cluster.heartbeat("1m");
        lab.docker("network create -d overlay front").ok();
        lab.docker("network create -d overlay back").ok();
        lab.create("web", -1, "--mode global --network back -p 8080:80 --restart-delay 1h");
        lab.create("dns", 1, "--network front -p mode=host,published=53,target=82,protocol=udp");
        lab.create("proxy", 1, "--network front --read-only --mount type=tmpfs,dst=/www "
                + "--mount type=bind,src=" + SOCKET + ",dst=" + SOCKET);
        lab.awaitTasks(4);
    }

    @AfterAll static void close() throws IOException {
        if (lab != null) {
            lab.close();
        }
    }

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
    @Test void taskWithAReadOnlyRootKeepsTheSocketOverRestartsOfTheDaemon() throws IOException {
        String root = "/proc/" + lab.in(1, "proxy").getLast() + "/root";
        for (int restart = 0; restart < 2; restart++) {
            cluster.node(1).kill();
            cluster.start(1);
            Lab.await("the daemon answers in the task", () -> TestNetwork.sh(net.on(1),
                    "docker -H unix://" + root + SOCKET + " info -f '{{.Swarm.NodeID}}'").text()
                    .equals(cluster.id(1)));
        }
        assertEquals("chmod: " + SOCKET + ": Read-only file system",
                lab.exec(1, "proxy", "chmod 666 " + SOCKET + " 2>&1").text());
    }

    @Order(4)
    @Test void pulledImageComesFromAWorkerWhenTheRegistryNoLongerGivesIt() throws IOException {
        List<String> command = new ArrayList<>(net.on(1));
        command.addAll(List.of("python3", "-S",
                Path.of(System.getProperty("test.dir"), "e2e", "registry.py").toString()));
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

    /// The long restart delay keeps the node from starting the task again by itself.
    @Order(5)
    @Test void nodeWhoseTasksHaveDiedGetsNoClientsBeforeItReachesTheLeader() throws IOException {
        String cut = " OUTPUT -p tcp --dport 2377 -j REJECT --reject-with tcp-reset";
        String fetch = "for i in 1 2 3 4; do timeout 3 busybox wget -q -O - http://%s/ || echo; "
                + "done | sort -u";
        String pages = fetch.formatted(net.address(0) + ":8080");
        TestEngine engine = cluster.engine(1);
        cluster.node(1).kill();
        engine.docker("kill", engine.container("web")).ok();
        net.sh(1, "iptables -I" + cut);
        cluster.start(1);
        String survivor = lab.exec(0, "web", "hostname").out();
        Lab.await("all clients reach the other task",
                () -> TestNetwork.sh(lab.client, pages).out().equals(survivor));
        assertEquals(survivor, lab.exec(0, "web", fetch.formatted("web")).out());
        net.sh(1, "iptables -D" + cut);
        Lab.await("the leader knows", () -> lab.docker("service ps web").out().contains("Failed"));
        lab.docker("service update -d --no-resolve-image --restart-delay 0s web").ok();
        Lab.await("both nodes serve",
                () -> TestNetwork.sh(lab.client, pages).out().matches("(\\w+\n){2}"));
        Lab.await("both are behind the virtual address", () -> TestNetwork.sh(net.on(0),
                "export DOCKER_HOST=" + cluster.engine(0).host() + "; docker exec "
                + "$(docker ps -q -f name=web.) sh -c '" + fetch.formatted("web") + "'")
                .out().matches("(\\w+\n){2}"));
    }

    @Order(6)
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
