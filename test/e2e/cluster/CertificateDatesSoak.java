package e2e.cluster;

import static e2e.cluster.CertificateDatesSlow.YEAR_AHEAD;
import static e2e.cluster.CertificateDatesSlow.startAndAwaitCertificates;
import static e2e.cluster.CertificateDatesSlow.stopWithCertificates;
import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.Lab;
import e2e.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Nodes whose certificates expired while they were stopped.
class CertificateDatesSoak {
    /// When a certificate was issued, from now on. It lasts for ten minutes.
    private static final Duration EXPIRED = Duration.ofMinutes(-30);

    @Test
    void nodesReturnAfterTheirCertificatesExpired() throws Exception {
        try (TestCluster cluster = TestCluster.withDefaults(3, 2)) {
            stopWithCertificates(cluster, EXPIRED, 4);
            cluster.start(4);
            cluster.awaitStates(TreeMap::new);
            for (Duration issued : List.of(EXPIRED, YEAR_AHEAD)) {
                stopWithCertificates(cluster, issued, 0, 1, 2, 3, 4);
                startAndAwaitCertificates(cluster, 0, 1, 2, 3, 4);
                cluster.awaitStates(TreeMap::new);
            }
        }
    }

    /// The removed manager returns while there is no leader, and signs a certificate for itself.
    @Test
    void majorityWithOneExpiredCertificateElectsALeaderAndKeepsARemovedManagerOut()
            throws Exception {
        try (TestCluster cluster = TestCluster.withDefaults(4, 0)) {
            stopWithCertificates(cluster, EXPIRED, 3);
            cluster.node(0).swarm("node", "demote", cluster.id(3)).ok();
            cluster.node(0).swarm("node", "rm", "--force", cluster.id(3)).ok();
            cluster.node(2).kill();
            cluster.node(1).kill();
            stopWithCertificates(cluster, EXPIRED, 0);
            cluster.start(1);
            cluster.start(0);
            cluster.node(0).swarm("node", "update", "--label-add", "back=yes", cluster.id(0)).ok();
            cluster.node(0).kill();
            startAndAwaitCertificates(cluster, 3);
            cluster.start(0);
            Lab.await("the removed manager has left", () ->
                    TestCluster.info(cluster.node(3)).str("LocalNodeState").equals("inactive"));
            assertEquals(3, cluster.list(0, "/nodes").size());
        }
    }
}
