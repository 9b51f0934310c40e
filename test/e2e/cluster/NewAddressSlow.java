package e2e.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TempDirectory;
import e2e.TestCluster;
import e2e.TestNetwork;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Hosts that boot with other addresses, as in a lab with DHCP. The heartbeat is the default.
class NewAddressSlow {
    private final List<Lab> nodes = new ArrayList<>();
    private TestNetwork net;

    @AfterEach void close() throws IOException {
        for (Lab node : nodes) {
            node.close();
        }
        if (net != null) {
            net.close();
        }
    }

    @Test void onlyManagerNamesTheCommandAndAdmitsWorkersUntilThen() throws IOException {
        Lab manager = init(2);
        manager.kill();
        boot(0, "10.77.0.11");
        String command = "init --force-new-cluster --advertise-addr 10.77.0.11";
        String first = status();
        assertTrue(first.matches("(?s)[^!]*! this host has lost the address 10.77.0.1,.*"), first);
        Lab.await("the rest of the node has started", () -> status().contains(", 1 problem\n"));
        assertTrue(status().contains("swarm.jar " + command + "`"), status());
        assertTrue(manager.swarm("join-token", "worker").ok().err().contains(command));
        assertTrue(join(1, "manager", "10.77.0.11").err().contains(command));
        join(1, "worker", "10.77.0.11").ok();
        assertEquals(List.of("node1", "node2"),
                manager.swarm("node", "ls", "--format", "{{.Hostname}}").ok().lines());
        nodes.get(1).kill();
        boot(1, "10.77.0.12");
        awaitNode(0, "node2", "{{.Status.Addr}}", "10.77.0.12");
        manager.swarm(command.split(" ")).ok();
        assertTrue(manager.swarm("join-token", "worker").ok().out().contains(" 10.77.0.11:2377"));
        Lab.await("the worker follows", () -> nodes.get(1).swarm("info").out()
                .contains("10.77.0.11:2377") && status().contains("no problems"));
    }

    @Test void daemonThatListensAtTheLostAddressNamesTheCommand() throws Exception {
        Lab manager = init(1, "--listen-addr", "10.77.0.1");
        manager.kill();
        net.renumber(0, "10.77.0.11");
        assertEquals(1, manager.launch(net.on(0)).waitFor());
        assertTrue(manager.logText().contains("`swarm daemon --advertise-addr 10.77.0.11`"),
                manager.logTail());
        manager.start(net.on(0), "--advertise-addr", "10.77.0.11");
        awaitNode(0, "self", "{{.ManagerStatus.Addr}}", "10.77.0.11:2377");
    }

    /// The third manager is off at first, so the two must find each other without it.
    @Test void managersWithEachOthersAddressElectALeader() throws IOException {
        init(3);
        join(1, "manager", "10.77.0.1").ok();
        join(2, "manager", "10.77.0.1").ok();
        for (Lab node : nodes) {
            node.kill();
        }
        boot(1, "10.77.0.3");
        boot(2, "10.77.0.2");
        awaitNode(1, "node3", "{{.ManagerStatus.Addr}}", "10.77.0.2:2377");
        awaitNode(2, "node2", "{{.ManagerStatus.Addr}}", "10.77.0.3:2377");
        boot(0, "10.77.0.1");
        Lab.await("all three work", () ->
                status().startsWith("3 nodes (3 managers), 0 services, no problems"));
    }

    @Test void cloneAtTheAddressOfAnotherManagerIsStillACopy() throws IOException {
        Lab original = init(2);
        join(1, "manager", "10.77.0.1").ok();
        Lab clone = nodes.get(1);
        original.kill();
        clone.kill();
        TempDirectory.remove(clone.state());
        IdentitySoak.copyState(original, clone);
        clone.start(net.on(1), "--hostname", "node1");
        Lab.await("it says so", () -> TestCluster.info(clone).str("Error")
                .contains("a copy of that of node1 at 10.77.0.1"));
        clone.kill();
    }

    @Test void addressOfAnotherNodeIsReportedAndThatOfANatIsNot() throws IOException {
        init(2);
        join(1, "worker", "--advertise-addr", "10.77.0.1", "10.77.0.1").ok();
        assertTrue(status().contains("node2 advertises 10.77.0.1, which is the address of node1"),
                status());
        nodes.get(1).swarm("leave").ok();
        join(1, "worker", "10.77.0.1").ok();
        Lab.await("the problem ends", () -> status().contains("no problems"));
        nodes.get(1).swarm("leave").ok();
        nodes.get(1).swarm("init", "--advertise-addr", "203.0.113.2").ok();
        nodes.get(1).swarm("status", "--check").ok();
    }

    /// Starts the daemons of this many hosts, and returns the first, which is a manager.
    private Lab init(int hosts, String... flags) throws IOException {
        net = TestNetwork.of(hosts);
        for (int host = 0; host < hosts; host++) {
            nodes.add(Lab.ofProcesses());
            boot(host, net.address(host));
        }
        nodes.getFirst().swarm(Stream.concat(Stream.of("init"), Stream.of(flags))
                .toArray(String[]::new)).ok();
        return nodes.getFirst();
    }

    private void boot(int host, String address) throws IOException {
        net.renumber(host, address);
        nodes.get(host).start(net.on(host), "--hostname", "node" + (host + 1));
    }

    private CommandResult join(int host, String role, String... rest) throws IOException {
        List<String> words = new ArrayList<>(List.of("join", "--token",
                nodes.getFirst().swarm("join-token", "-q", role).ok().text()));
        words.addAll(List.of(rest));
        return nodes.get(host).swarm(words.toArray(String[]::new));
    }

    private String status() throws IOException {
        return nodes.getFirst().swarm("status").out();
    }

    private void awaitNode(int asked, String node, String format, String expected)
            throws IOException {
        Lab.await(node + " is at " + expected, () -> nodes.get(asked)
                .swarm("node", "inspect", "--format", format, node).text().equals(expected));
    }
}
