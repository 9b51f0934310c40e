package e2e.cluster;

import static e2e.cluster.NoQuorumSlow.lose;

import e2e.TestCluster;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/// What a follower answers when the other managers are lost.
class NoQuorumSoak {
    @Test
    void followerWithoutQuorumNamesTheMissingManagers() throws IOException {
        try (TestCluster cluster = TestCluster.of(3, 1)) {
            lose(cluster, (cluster.leader(0).orElseThrow() + 1) % 3);
        }
    }
}
