package e2e.upgrade;

import e2e.TestCluster;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import run.TestPaths;

/// Lists that fit into no frame, and lists between managers of this and the last release.
class LongListsSoak {
    /// The list of this many is larger than the largest frame, once it is in base 64 again.
    private static final int MANY = 40;

    @Test
    void listThatFitsIntoNoFramePassesThroughAFollower() throws IOException {
        LongListsSlow.assertEachManagerLists(MANY);
    }

    /// With three managers, the leader is of the last release first, and then of this one.
    @Test
    void managersOfTheLastReleaseSendAndReceiveLists() throws IOException {
        try (TestCluster cluster = TestCluster.of(3, ReleasedJar.of(ReleasedJar.LAST))) {
            cluster.unhurried();
            LongListsSlow.create(cluster.node(0), 2);
            upgrade(cluster, 1);
            LongListsSlow.assertListed(cluster.node(1), 2);
            upgrade(cluster, 0);
            while (cluster.awaitOtherLeader(1, -1) == 2) {
                cluster.node(2).stop();
                cluster.start(2);
            }
            LongListsSlow.assertListed(cluster.node(2), 2);
        }
    }

    private static void upgrade(TestCluster cluster, int node) throws IOException {
        cluster.node(node).stop();
        cluster.node(node).install(TestPaths.jar());
        cluster.start(node);
    }
}
