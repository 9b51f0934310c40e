package e2e.cluster;

import static e2e.cluster.AutolockSlow.file;
import static e2e.cluster.AutolockSlow.locked;
import static e2e.cluster.AutolockSlow.restart;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import e2e.TestCluster;
import e2e.node.LockedNodeSlow;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/// The unlock key in a swarm of several managers.
class AutolockSoak {
    @Test
    void unlockKeyReachesAllManagers() throws IOException {
        try (TestCluster cluster = TestCluster.of(3, 1)) {
            cluster.node(1).swarm("update", "--autolock").ok();
            String first = cluster.node(0).docker("swarm", "unlock-key", "-q").ok().text();
            for (int manager = 0; manager < 3; manager++) {
                int node = manager;
                Lab.await("it is locked at its next start", () -> locked(cluster, node));
            }
            cluster.node(2).kill();
            String second = cluster.node(0).swarm("unlock-key", "-q", "--rotate").ok().text();
            cluster.start(2);
            assertNotEquals(0, LockedNodeSlow.unlock(cluster.node(2), second).status());
            byte[] before = Files.readAllBytes(file(cluster, 2));
            LockedNodeSlow.unlock(cluster.node(2), first).ok();
            Lab.await("it hears of the other key",
                    () -> !Arrays.equals(before, Files.readAllBytes(file(cluster, 2))));
            restart(cluster, 2);
            LockedNodeSlow.unlock(cluster.node(2), second).ok();

            assertTrue(!locked(cluster, 3), "a worker has nothing to lock");
            cluster.node(0).docker("node", "promote", "node4").ok();
            Lab.await("it is a manager", () -> cluster.node(0).docker("node", "inspect", "node4",
                    "--format", "{{.ManagerStatus.Reachability}}").text().equals("reachable"));
            Lab.await("a new manager is locked too", () -> locked(cluster, 3));
            cluster.node(0).swarm("node", "demote", "node4").ok();
            Lab.await("a worker is not", () -> !locked(cluster, 3));
            restart(cluster, 3);
            Lab.await("it is the node that it was", () -> cluster.node(0).docker("node", "inspect",
                    "node4", "--format", "{{.Status.State}} {{.Spec.Role}}").ok().text()
                    .equals("ready worker"));
        }
    }
}
