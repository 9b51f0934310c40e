package e2e.cluster;

import static e2e.cluster.CaSlow.verifies;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.ApiClient;
import e2e.CommandResult;
import e2e.Lab;
import e2e.TaskProcess;
import e2e.TestCluster;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import swarm.json.Json;

/// A rotation of the root while nodes fail.
class CaSoak {
    private static final int WORKER = 3;

    @Test
    void rotationSurvivesALeaderChangeAndWaitsForOfflineNodes() throws IOException {
        try (TestCluster cluster = TestCluster.of(3, 1)) {
            cluster.unhurried();
            cluster.createWeb(0);
            String old = root(cluster, 0);
            String token = cluster.token("worker");
            cluster.node(WORKER).kill();
            cluster.awaitStates(() -> new TreeMap<>(Map.of(WORKER, "down")));
            int leader = cluster.leader(0).orElseThrow();
            int other = (leader + 1) % 3;
            List<TaskProcess> tasks = TaskProcess.of(cluster.node(other));
            cluster.node(other).swarm("ca", "--rotate", "--detach").ok();
            cluster.node(leader).kill();
            cluster.awaitOtherLeader(other, leader);
            assertTrue(rotating(cluster, other));
            cluster.start(leader);
            Lab.await("the managers have certificates of the new root",
                    () -> issuers(cluster, other).size() == 2);
            assertTrue(rotating(cluster, other));
            assertEquals(old, root(cluster, other));
            assertEquals(token, token(cluster, other));
            cluster.start(WORKER);
            awaitRotated(cluster, other, old);
            for (int i = 0; i < 4; i++) {
                verifies(cluster.node(i));
            }
            assertTrue(TaskProcess.of(cluster.node(other)).containsAll(tasks), cluster.logs());

            String now = token(cluster, other);
            assertNotEquals(digest(token), digest(now));
            cluster.node(WORKER).swarm("leave").ok();
            CommandResult refused = cluster.join(WORKER, token);
            assertTrue(refused.err().contains("remote CA does not match fingerprint"),
                    refused.err());
            cluster.join(WORKER, now).ok();
            for (Lab lab : cluster.nodes()) {
                lab.kill();
            }
            for (int i = 0; i < 4; i++) {
                cluster.start(i);
            }
            cluster.awaitStates(TreeMap::new);
        }
    }

    private static String token(TestCluster cluster, int asked) throws IOException {
        return cluster.node(asked).swarm("join-token", "-q", "worker").ok().text();
    }

    private static String digest(String token) {
        return token.split("-")[2];
    }

    private static String root(TestCluster cluster, int asked) throws IOException {
        return cluster.node(asked).swarm("ca").ok().text();
    }

    private static boolean rotating(TestCluster cluster, int asked) throws IOException {
        try (ApiClient api = new ApiClient(cluster.node(asked))) {
            return api.read("/swarm").ok().json().asObj().bool("RootRotationInProgress");
        }
    }

    /// The public keys of the issuers of the nodes' certificates, as the API shows them.
    private static TreeSet<String> issuers(TestCluster cluster, int asked) throws IOException {
        TreeSet<String> issuers = new TreeSet<>();
        for (Json node : cluster.list(asked, "/nodes")) {
            issuers.add(node.asObj().obj("Description").obj("TLSInfo")
                    .str("CertIssuerPublicKey"));
        }
        return issuers;
    }

    private static void awaitRotated(TestCluster cluster, int asked, String old)
            throws IOException {
        try {
            Lab.await("the rotation ends", () -> !rotating(cluster, asked));
            String now = root(cluster, asked);
            assertNotEquals(old, now);
            Lab.await("all nodes trust the new root", () -> {
                List<Json> nodes = cluster.list(asked, "/nodes");
                return nodes.size() == 4 && nodes.stream().allMatch(node -> node.asObj()
                        .obj("Description").obj("TLSInfo").str("TrustRoot").strip().equals(now));
            });
        } catch (AssertionError late) {
            throw new AssertionError(late.getMessage() + cluster.list(asked, "/nodes")
                    + cluster.logs(), late);
        }
    }
}
