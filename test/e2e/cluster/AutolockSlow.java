package e2e.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.ApiClient;
import e2e.Lab;
import e2e.TestCluster;
import e2e.node.LockedNodeSlow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The unlock key reaches every manager, however late, and no other node.
class AutolockSlow {
    private static Path file(TestCluster cluster, int node) {
        return cluster.node(node).state().resolve("locked.keys");
    }

    private static boolean locked(TestCluster cluster, int node) {
        return Files.exists(file(cluster, node));
    }

    private static void restart(TestCluster cluster, int node) throws IOException {
        cluster.node(node).kill();
        cluster.start(node);
        assertEquals(locked(cluster, node) ? "locked" : "active",
                LockedNodeSlow.state(cluster.node(node)));
    }

    @Test
    void swarmWorksWhenItsManagerIsUnlocked() throws IOException {
        try (TestCluster cluster = TestCluster.of(2, 0);
                ApiClient other = new ApiClient(cluster.node(0))) {
            cluster.node(0).swarm("update", "--autolock").ok();
            String key = cluster.node(0).swarm("unlock-key", "-q").ok().text();
            Lab.await("it is locked at its next start", () -> locked(cluster, 1));
            restart(cluster, 1);
            try (ApiClient unlocked = new ApiClient(cluster.node(1))) {
                unlocked.ask("POST", "/swarm/unlock", "{\"UnlockKey\":\"" + key + "\"}").ok();
            }
            other.read("/nodes").ok();
        }
    }

    @Tag("soak")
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
            cluster.node(0).swarm("node", "promote", "node4").ok();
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
