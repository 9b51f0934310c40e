package e2e.cluster;

import static e2e.cluster.JoinSlow.refused;
import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.TestCluster;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// The joins of a manager that only some of the others can reach, and of a node with a wrong clock.
class JoinSoak {
    @Test
    void managerMustBeReachedByEveryOtherManager() throws IOException {
        try (TestCluster cluster = TestCluster.onHosts(3, 1)) {
            String token = cluster.token("manager");
            cluster.node(3).swarm("leave").ok();
            int follower = (cluster.leader(0).orElseThrow() + 1) % 3;
            cluster.net().dropBetween(follower, 3);
            refused(cluster.join(3, token), "a manager must be reached by the others, and this one "
                    + "is not: from the manager at " + cluster.address(follower)
                    + ": not at 10.77.0.4:2377: no answer from 10.77.0.4:2377");
            cluster.awaitStates(() -> new TreeMap<>(Map.of(3, "down")));
            cluster.net().heal(follower);
            cluster.join(3, token).ok();
            cluster.awaitStates(TreeMap::new);
            assertEquals(4, cluster.list(0, "/nodes").size());
        }
    }

    @Test
    void nodeJoinsAgainAfterItsClockWasSetBack() throws IOException {
        try (TestCluster cluster = TestCluster.of(1, 1)) {
            cluster.node(1).swarm("leave").ok();
            cluster.node(1).stop();
            cluster.start(1, ClockSoak.withClock("FAKETIME=-20m"));
            cluster.join(1, cluster.token("worker")).ok();
            cluster.awaitStates(TreeMap::new);
            cluster.node(1).swarm("leave").ok();
            cluster.join(1, cluster.token("manager")).ok();
            cluster.awaitStates(TreeMap::new);
        }
    }
}
