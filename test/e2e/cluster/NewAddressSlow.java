package e2e.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Hosts that boot with other addresses, as in a lab with DHCP.
class NewAddressSlow extends RenumberedHosts {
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
}
