package e2e.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import e2e.Lab;
import e2e.TestCluster;
import e2e.TestEngine;
import e2e.TestNetwork;
import e2e.net.TrafficLab;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// Addresses that are taken, translated or hard to reach, and a separate one for the data path.
class AddressSoak {
    @Test
    void addressThatCannotBeBoundIsNotSaved() throws Exception {
        try (Lab lab = Lab.ofProcesses().start();
                ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String here = "127.0.0.1:" + Lab.freePort();
            lab.swarm("init", "--advertise-addr", here, "--listen-addr", here).ok();
            lab.kill();
            String there = "127.0.0.1:" + taken.getLocalPort();
            assertNotEquals(0, lab.launch(List.of(), "--advertise-addr", there, "--listen-addr",
                    there).waitFor());
            lab.start();
            assertEquals(here, lab.swarm("node", "inspect", "--format",
                    "{{.ManagerStatus.Addr}}", "self").ok().text());
        }
    }

    @Test
    void workerOnALossyLinkReconnectsToItsManager() throws IOException {
        try (TestCluster cluster = TestCluster.onHosts(1, 1)) {
            cluster.net().delayDials(1);
            cluster.node(0).kill();
            cluster.start(0);
            cluster.awaitStates(TreeMap::new);
        }
    }

    /// As in a cloud, where each host is behind a network address translator.
    @Test
    void publishedPortsAndLogsWorkBetweenPublicAddresses() throws IOException {
        try (TestNetwork network = TestNetwork.of(2);
                TestEngine here = TestEngine.start(network.name(0));
                TestEngine there = TestEngine.start(network.name(1));
                Lab one = Lab.ofContainers(here.host()).start(network.on(0));
                Lab two = Lab.ofContainers(there.host()).start(network.on(1))) {
            network.translate();
            one.swarm("init", "--advertise-addr", "203.0.113.1").ok();
            two.swarm("join", "--token", one.swarm("join-token", "-q", "worker").ok().text(),
                    "--advertise-addr", "203.0.113.2", "203.0.113.1:2377").ok();
            awaitTraffic(one, network);
            Lab.await("the output of both tasks comes", () ->
                    one.swarm("service", "logs", "--raw", "all").ok().out().equals("here\nhere\n"));
        }
    }

    /// Nothing but the managers' port is open at the advertised addresses.
    @Test
    void trafficOfTasksTakesTheDataPathAddress() throws IOException {
        try (TestNetwork network = TestNetwork.of(2);
                TestEngine here = TestEngine.start(network.name(0));
                TestEngine there = TestEngine.start(network.name(1));
                Lab one = Lab.ofContainers(here.host()).start(network.on(0));
                Lab two = Lab.ofContainers(there.host()).start(network.on(1))) {
            for (int host = 0; host < 2; host++) {
                network.addAddress(host, "10.78.0." + (host + 1) + "/24", "eth0");
                network.sh(host, "iptables -t raw -A PREROUTING -i eth0 -p udp -d 10.77.0.0/24 "
                        + "-j DROP");
            }
            one.swarm("init", "--advertise-addr", "10.77.0.1", "--data-path-addr", "10.78.0.1")
                    .ok();
            two.swarm("join", "--token", one.swarm("join-token", "-q", "worker").ok().text(),
                    "--data-path-addr", "10.78.0.2", "10.77.0.1").ok();
            awaitTraffic(one, network);
        }
    }

    /// Starts a task on each of two hosts, and waits until they reach each other on a network and
    /// both see a client of their published port.
    private static void awaitTraffic(Lab manager, TestNetwork network) throws IOException {
        manager.docker("network", "create", "-d", "overlay", "front").ok();
        manager.swarm("service", "create", "--detach", "--name", "all", "--mode", "global",
                "--publish", "8080:80", "--network", "front", "busybox:lab", "sh", "-c", """
                echo here; mkdir -p /www/cgi-bin; hostname >/www/name; cd /www/cgi-bin
                printf '#!/bin/sh\\necho; echo $REMOTE_ADDR $(hostname)' >who; chmod +x who
                exec httpd -f -p 0.0.0.0:80 -h /www
                """).ok();
        List<String> client = network.addStranger(TrafficLab.CLIENT);
        TreeSet<String> answers = new TreeSet<>();
        Lab.await("both tasks see the client", () -> {
            answers.add(TrafficLab.seenAs(client, "10.77.0.2:8080"));
            return answers.stream().filter(its -> its.startsWith(TrafficLab.CLIENT)).count() == 2;
        });
        String task = manager.docker("ps", "-q").ok().text();
        TreeSet<String> names = new TreeSet<>(List.of(""));
        Lab.await("both answer on the network", () -> names.add(manager.docker("exec", task,
                "timeout", "3", "wget", "-qO-", "http://all/name").text()) && names.size() == 3);
    }
}
