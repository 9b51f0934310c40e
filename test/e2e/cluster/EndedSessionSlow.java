package e2e.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import e2e.TestCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import swarm.json.Json;
import swarm.runtime.Time;

/// A node whose session ends is still a member. `init` and `join` rely on that after a reboot.
class EndedSessionSlow {
    /// The node is without a session only for one registration, so it is asked without a pause.
    @Test
    void nodeStaysActiveWhileItsSessionIsReplaced() throws IOException {
        try (TestCluster cluster = TestCluster.of(1, 1)) {
            Lab worker = cluster.node(1);
            cluster.node(0).kill();
            Lab.await("the manager is lost", () -> worker.logText().contains("ManagersLost"));
            long sessions = sessions(worker);
            cluster.node(0).launch(List.of(), "--hostname", "node1");
            long deadline = Time.now() + Duration.ofSeconds(Lab.PATIENCE_S).toMillis();
            while (sessions(worker) == sessions) {
                Json.Obj swarm = TestCluster.info(worker);
                assertEquals("active", swarm.str("LocalNodeState"), swarm.str("Error"));
                assertTrue(Time.now() < deadline, "no new session");
            }
        }
    }

    private static long sessions(Lab lab) throws IOException {
        return lab.logText().lines().filter(line -> line.contains("SessionGranted")).count();
    }
}
