package e2e.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.ApiClient;
import e2e.Lab;
import e2e.TestCluster;
import e2e.node.LockedNodeSlow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/// The unlock key reaches every manager, however late, and no other node.
class AutolockSlow {
    static Path file(TestCluster cluster, int node) {
        return cluster.node(node).state().resolve("locked.keys");
    }

    static boolean locked(TestCluster cluster, int node) {
        return Files.exists(file(cluster, node));
    }

    static void restart(TestCluster cluster, int node) throws IOException {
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
}
