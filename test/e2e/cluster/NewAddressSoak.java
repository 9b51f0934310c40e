package e2e.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import e2e.TempDirectory;
import e2e.TestCluster;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/// Hosts that have the address of another node.
class NewAddressSoak extends RenumberedHosts {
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
}
