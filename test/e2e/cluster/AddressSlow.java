package e2e.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.ApiClient;
import e2e.CommandResult;
import e2e.Lab;
import e2e.TestCluster;
import e2e.TestEngine;
import e2e.TestNetwork;
import e2e.net.TrafficLab;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// The address under which a node is known. It is chosen automatically if it is unambiguous;
/// otherwise the user names it. It is shown in its usual notation.
class AddressSlow {
    private static final String CHOOSE = "could not choose an IP address to advertise since this "
            + "system has multiple addresses on ";

    @Test
    void ambiguousAddressIsRefused() throws IOException {
        try (TestNetwork network = TestNetwork.of(1); Lab lab = Lab.ofProcesses()) {
            network.addInterface(0, "second");
            network.addAddress(0, "10.78.0.1/24", "second");
            lab.start(network.on(0));
            refused(lab, CHOOSE + "different interfaces (");
            refused(lab, "10.77.0.1 on eth0");
            refused(lab, "10.78.0.1 on second");
            refused(lab, ") - specify one with --advertise-addr\n");
            try (ApiClient api = new ApiClient(lab)) {
                assertTrue(api.ask("POST", "/swarm/init", "{\"ListenAddr\":\"0.0.0.0:2377\"}")
                        .text().endsWith(")\"}\n"), "Docker's client adds the flag, too");
            }
            network.addAddress(0, "10.77.0.9/24", "eth0");
            refused(lab, CHOOSE + "interface eth0 (10.77.0.", "--advertise-addr", "eth0");
            refused(lab, "advertise address must be a non-zero IP address or network interface "
                    + "(with optional port number)", "--advertise-addr", "nosuch0");
            refused(lab, "a port is a number from 1 to 65535", "--advertise-addr", "second",
                    "--listen-addr", "127.0.0.1:99999");
            refused(lab, "data path address must be a non-zero IP address", "--advertise-addr",
                    "second", "--data-path-addr", "0.0.0.0");
            assertEquals("inactive", TestCluster.info(lab).str("LocalNodeState"));
            assertTrue(lab.swarm("init", "--advertise-addr", "second").ok().out()
                    .contains(" 10.78.0.1:2377\n"));
        }
    }

    /// The command that `init` prints is the one that people type on the next host.
    @Test
    void nodeIsReachedAtThePortThatItListensOn() throws IOException {
        try (TestNetwork network = TestNetwork.of(2); Lab one = Lab.ofProcesses(); Lab two =
                Lab.ofProcesses()) {
            one.start(network.on(0), "--hostname", "one");
            two.start(network.on(1), "--hostname", "two");
            one.swarm("init", "--listen-addr", "0.0.0.0:2378").ok();
            assertEquals("10.77.0.1:2378", managerAddress(one, "one"));
            String join = one.swarm("join-token", "manager").ok().lines().stream()
                    .filter(line -> line.contains(" join --token ")).findFirst().orElseThrow();
            List<String> words = new ArrayList<>(
                    List.of(join.substring(join.indexOf("join")).split(" ")));
            words.addAll(1, List.of("--listen-addr", "eth0:2379"));
            two.swarm(words.toArray(new String[0])).ok();
            assertEquals("10.77.0.2:2379", managerAddress(one, "two"));
        }
    }

    private static String managerAddress(Lab asked, String node) throws IOException {
        return asked.swarm("node", "inspect", "--format", "{{.ManagerStatus.Addr}}", node).ok()
                .text();
    }

    private static void refused(Lab lab, String why, String... flags) throws IOException {
        String[] words = new String[flags.length + 1];
        words[0] = "init";
        System.arraycopy(flags, 0, words, 1, flags.length);
        CommandResult result = lab.swarm(words);
        assertEquals(1, result.status(), result.out());
        assertTrue(result.err().contains(why), result.err());
    }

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

    @Test
    void addressOfIpv6IsShortAndInBrackets() throws IOException {
        try (Lab one = Lab.ofProcesses(); Lab two = Lab.ofProcesses()) {
            String here = "[::1]:" + Lab.freePort();
            one.start("--hostname", "one");
            two.start("--hostname", "two");
            String output = one.swarm("init", "--advertise-addr", here, "--listen-addr", here).ok()
                    .out();
            String join = output.lines().filter(line -> line.contains(" join --token "))
                    .findFirst().orElseThrow().strip();
            assertTrue(join.endsWith(" " + here), join);
            two.swarm(join.substring(join.indexOf("join")).split(" ")).ok();
            for (String node : new String[] {"one", "two"}) {
                Lab.await(node + " is at ::1", () -> one.swarm("node", "inspect", "--format",
                        "{{.Status.State}} {{.Status.Addr}}", node).ok().text()
                        .equals("ready ::1"));
            }
            assertEquals(here, one.swarm("node", "inspect", "--format",
                    "{{.ManagerStatus.Addr}}", "one").ok().text());
        }
    }
}
