package e2e.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.Lab;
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
    void upgradedManagerKeepsItsContainersAndGetsNewOnes() throws IOException {
        form(ReleasedJar.of(ReleasedJar.LAST));
        deploy(1);
        List<String> containers = containers();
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
}
