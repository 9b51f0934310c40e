package e2e.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import e2e.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// A daemon that stops in order keeps its tasks, unless its host shuts down.
class DaemonRestartSoak {
    private static final int WORKER = 3;

    /// The worker is stopped after the leader, so once it is down, the leader has been silent for
    /// longer than a node may be without an announcement.
    @Test void stoppedLeaderKeepsItsTasksAndAHostThatShutsDownDoesNot() throws IOException {
        try (TestCluster cluster = TestCluster.of(3, 1)) {
            Path systemctl = cluster.node(WORKER).dir().resolve("systemctl");
            Files.writeString(systemctl, "#!/bin/sh\necho stopping\nexit 1\n");
            Files.setPosixFilePermissions(systemctl, PosixFilePermissions.fromString("rwx------"));
            cluster.node(WORKER).stop();
            cluster.start(WORKER,
                    List.of("env", "PATH=" + systemctl.getParent() + ":" + System.getenv("PATH")));
            cluster.awaitStates(TreeMap::new);
            cluster.createWeb(0);
            int leader = cluster.leader(0).orElseThrow();
            int other = (leader + 1) % 3;
            TreeMap<String, String> kept = cluster.runningTasks(other);
            kept.values().removeIf(node -> !node.equals(cluster.id(leader)));
            assertFalse(kept.isEmpty());

            cluster.node(leader).stop();
            cluster.node(WORKER).stop();
            TreeMap<String, String> after = cluster.awaitRescheduled(other, WORKER);
            assertEquals("unknown", cluster.states(other).get(cluster.id(leader)));
            after.values().removeIf(node -> !node.equals(cluster.id(leader)));
            assertEquals(kept, after);
        }
    }
}
