package e2e.cluster;

import static e2e.cluster.ForceSlow.WORKER;
import static e2e.cluster.ForceSlow.force;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestCluster;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/// A manager is forced while its old swarm lives on. Both sides report the split.
class ForceSoak {
    private static final String SPLIT = "this swarm has split";

    /// The two others acknowledge a secret, are killed and start again. Both sides keep what they
    /// have acknowledged, until a user ends one.
    @Test
    void forceNewClusterInAPartitionDoesNotEndTheSwarm() throws IOException {
        try (TestCluster cluster = TestCluster.onHosts(3, 1)) {
            CommandResult early = cluster.node(0).swarm("init", "--force-new-cluster");
            assertEquals(1, early.status());
            assertTrue(early.err().contains("this one has a leader"), early.err());
            int cut = cluster.leader(0).orElseThrow();
            int other = (cut + 1) % 3;
            int third = (cut + 2) % 3;
            cluster.net().isolate(cut);
            cluster.awaitOtherLeader(other, cut);
            force(cluster, cut);
            create(cluster, cut, "alone");
            create(cluster, other, "kept");
            cluster.node(other).shell("printf word | swarm secret create key -").ok();
            cluster.node(other).kill();
            cluster.node(third).kill();
            cluster.start(other);
            cluster.net().heal(cut);
            awaitSplit(cluster.node(other));
            cluster.start(third);
            awaitSplit(cluster.node(third));
            awaitSplit(cluster.node(cut));
            Lab.await("the others go on", () -> services(cluster.node(other)).equals("kept"));
            cluster.node(third).swarm("secret", "inspect", "key").ok();
            assertEquals("alone", services(cluster.node(cut)));
            Lab.await("the worker stays", () -> cluster.runningTasks(other).size() == 1
                    && cluster.states(other).get(cluster.id(WORKER)).equals("ready"));
            cluster.node(cut).swarm("leave", "--force").ok();
            Lab.await("its old record frees the address", () ->
                    cluster.node(other).swarm("node", "ls").ok().out().contains(" Down "));
            String address = cluster.address(cut);
            cluster.node(cut).swarm("join", "--token", cluster.node(other).swarm("join-token", "-q",
                    "manager").ok().text(), "--advertise-addr", address, "--listen-addr", address,
                    cluster.address(other)).ok();
            assertEquals("kept", services(cluster.node(cut)));
            Lab.await("the warning ends", () ->
                    TestCluster.info(cluster.node(other)).str("Error").isEmpty());
        }
    }

    @Test
    void restoredBackupDoesNotDisturbTheLiveSwarm() throws IOException {
        try (Lab living = Lab.ofProcesses().start(); Lab copy = Lab.ofProcesses()) {
            living.init().swarm("service", "create", "--detach", "--name", "live", "--replicas",
                    "0", "x").ok();
            String node = living.nodeId();
            living.stop();
            CommandResult.run("cp", "-a", living.state().toString(), copy.state().toString()).ok();
            living.start();
            String there = "127.0.0.2:" + Lab.freePort();
            copy.start("--advertise-addr", there, "--listen-addr", there);
            copy.swarm("init", "--force-new-cluster").ok();
            awaitSplit(copy);
            awaitSplit(living);
            assertEquals("live", services(living));
            living.kill();
            living.start();
            copy.kill();
            copy.start();
            awaitSplit(copy);
            Lab.await("the living one goes on", () -> services(living).equals("live"));
            copy.swarm("leave", "--force").ok();
            copy.swarm("join", "--token", living.swarm("join-token", "-q", "worker").ok().text(),
                    "--advertise-addr", there, living.swarm("node", "inspect", "--format",
                    "{{.ManagerStatus.Addr}}", "self").ok().text()).ok();
            assertNotEquals(node, copy.nodeId());
            assertEquals(2, living.swarm("node", "ls", "-q").ok().lines().size());
        }
    }

    /// Waits until a manager reports the other side and the command that ends either one.
    private static void awaitSplit(Lab manager) throws IOException {
        Lab.await("the manager reports the split", () ->
                TestCluster.info(manager).str("Error").startsWith(SPLIT));
        String status = manager.swarm("status").out().replaceAll("\\s+", " ");
        assertTrue(status.contains(SPLIT) && status.contains(".jar leave --force`"), status);
    }

    private static String services(Lab lab) throws IOException {
        return lab.swarm("service", "ls", "--format", "{{.Name}}").text();
    }

    private static void create(TestCluster cluster, int asked, String name) throws IOException {
        cluster.node(asked).swarm("service", "create", "--detach", "--name", name, "x", "sleep",
                "1000001").ok();
    }
}
