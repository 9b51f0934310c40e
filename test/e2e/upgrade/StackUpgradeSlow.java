package e2e.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.Lab;
import e2e.TestEngine;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import swarm.Program;

/// A manager of the last release and one of this version serve a stack together.
/// `RollingUpgradeSoak` has every step of an upgrade, and the way back.
class StackUpgradeSlow extends StackHosts {
    StackUpgradeSlow() {
        super(2);
    }

    @Test
    void upgradedManagerHealsItsNetworkKeepsItsContainersAndGetsNewOnes() throws IOException {
        form(ReleasedJar.of(ReleasedJar.LAST));
        deploy(1);
        List<String> containers = containers();
        breakNetworkAsUdevDoes(1);
        nodes.get(1).stop();
        nodes.get(1).install(THIS);
        start(1);
        awaitReady();
        Lab.await("the node shows its version", () -> shown(1).get(1).obj("Description")
                .str("SwarmVersion").equals(Program.VERSION));
        awaitServed(1);
        assertEquals(containers, containers());
        deploy(2);
    }

    /// The real udev does this only if it is slower than the daemon.
    private void breakNetworkAsUdevDoes(int host) throws IOException {
        TestEngine engine = engines.get(host);
        String client = engine.container("demo_client1");
        String pid = engine.docker("inspect", "-f", "{{.State.Pid}}", client).ok().text();
        net.sh(host, "ip link set vx4097 address 0a:00:00:00:00:01 && "
                + "nsenter --net --target " + pid + " ip neigh flush all");
        assertEquals("", engine.docker("exec", client, "timeout", "5", "wget", "-qO-",
                "http://server1").text());
    }
}
