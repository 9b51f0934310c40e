package e2e.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import e2e.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import swarm.ca.Identity;
import swarm.ca.MalformedException;
import swarm.ca.SigningKey;

/// A node is identified by its key, whatever its address and name. A copy of a node is refused, and
/// takes nothing from the original.
class IdentitySlow {
    @Test
    void cloneOfAHostThatIsOffGetsNeitherItsPinnedTaskNorItsIdentity() throws IOException {
        try (TestCluster cluster = TestCluster.of(1, 1); Lab clone = Lab.ofProcesses()) {
            createPinned(cluster.node(0), "worker");
            cluster.node(1).killWithTasks();
            IdentitySoak.copyState(cluster.node(1), clone);
            clone.start("--hostname", "clone");
            Lab.await("the clone is refused",
                    () -> TestCluster.info(clone).str("Error").contains("has the data of tasks"));
            assertTrue(clone.swarm("status").out().contains(".jar leave --force"));

            clone.swarm("leave").ok();
            clone.swarm("join", "--token", cluster.token("worker"), cluster.address(0)).ok();
            assertNotEquals(cluster.id(1), clone.nodeId());
            cluster.start(1);
            cluster.awaitStates(TreeMap::new);
            Lab.await("the task runs on the original", () -> cluster.processes() == 1);
            assertEquals(List.of(), clone.taskPids());
        }
    }

    @Test
    void successorOfASharedTaskStartsOnceTheLeaveHasStoppedIt() throws IOException {
        try (TestCluster cluster = TestCluster.of(1, 1)) {
            Lab manager = cluster.node(0);
            manager.swarm("node", "update", "--availability", "pause", cluster.id(0)).ok();
            manager.swarm("service", "create", "--label", "swarm.data=shared", "--update-monitor",
                    "1ms", "--stop-grace-period", "1h", "busybox:lab", "sleep", "1000001").ok();
            manager.swarm("node", "update", "--availability", "active", cluster.id(0)).ok();
            cluster.node(1).swarm("leave").ok();
            Lab.await("the successor runs", () -> manager.taskPids().size() == 1);
        }
    }

    static void createPinned(Lab manager, String role) throws IOException {
        manager.swarm("service", "create", "--label", "swarm.data=pinned", "--update-monitor",
                "1ms", "--restart-delay", "0s", "--constraint", "node.role==" + role,
                "busybox:lab", "sleep", "1000001").ok();
    }

    /// Without its origin, the copy is like the clone of a disk on a machine with the same UUID.
    /// It gets its key back after the leave, as if it had crashed before deleting that.
    @Test
    void refusedCopyLeavesWithoutExpellingTheOriginal() throws IOException {
        try (TestCluster cluster = TestCluster.of(1, 1); Lab clone = Lab.ofProcesses()) {
            cluster.unhurried();
            IdentitySoak.copyState(cluster.node(1), clone);
            Files.delete(clone.state().resolve("origin.json"));
            clone.start();
            Lab.await("the copy is refused",
                    () -> TestCluster.info(clone).str("LocalNodeState").equals("error"));
            clone.swarm("leave").ok();
            Files.copy(cluster.node(1).state().resolve("node.key"),
                    clone.state().resolve("node.key"));
            clone.swarm("join", "--token", cluster.token("worker"), cluster.address(0)).ok();
            assertNotEquals(cluster.id(1), clone.nodeId());
            cluster.awaitStates(TreeMap::new);
        }
    }

    /// The current identity of a node: its certificate and key.
    static Identity identity(Lab lab) throws IOException {
        try {
            return Identity.fromPem(Files.readString(lab.state().resolve("node.crt")),
                    SigningKey.fromPem(Files.readString(lab.state().resolve("node.key"))));
        } catch (MalformedException e) {
            throw new IOException(e);
        }
    }
}
