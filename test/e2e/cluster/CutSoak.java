package e2e.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.Lab;
import e2e.TestCluster;
import java.io.IOException;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// A leader that runs, but receives nothing or is frozen.
class CutSoak {
    @Test
    void leaderThatReceivesNothingIsReplaced() throws IOException {
        try (TestCluster cluster = TestCluster.onHosts(3, 0)) {
            int leader = cluster.leader(0).orElseThrow();
            cluster.net().dropIncoming(leader);
            cluster.awaitOtherLeader((leader + 1) % 3, leader);
            cluster.net().heal(leader);
            cluster.awaitStates(TreeMap::new);
        }
    }

    @Test
    void leaderThatIsFrozenIsReplacedAndFollowsWhenItIsBack() throws IOException {
        try (TestCluster cluster = TestCluster.of(3, 0)) {
            int leader = cluster.leader(0).orElseThrow();
            int other = (leader + 1) % 3;
            Lab.signal("STOP", cluster.node(leader).pid());
            cluster.awaitOtherLeader(other, leader);
            cluster.node(other).swarm("service", "create", "--detach", "--name", "new", "x",
                    "sleep", "1000001").ok();
            Lab.signal("CONT", cluster.node(leader).pid());
            cluster.awaitStates(TreeMap::new);
            assertEquals(1, cluster.list(leader, "/services").size());
        }
    }
}
