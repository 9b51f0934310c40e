package e2e.cluster;

import static java.util.Comparator.comparing;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import swarm.ca.Identity;
import swarm.ca.MalformedException;
import swarm.ca.SigningKey;

/// A node is identified by its key, whatever its address and name. Managers follow changes of both,
/// and a copy of a manager is notified that it is a copy.
class IdentitySlow {
    @Test
    void changedHostNameIsShownAndDuplicateNamesAreAmbiguous() throws IOException {
        try (TestCluster cluster = TestCluster.of(1, 2)) {
            cluster.node(2).kill();
            cluster.node(2).start("--hostname", "node2");
            Lab.await("it has another name", () -> cluster.node(0).swarm("node", "inspect",
                    "--format", "{{.Description.Hostname}} {{.Status.State}}", cluster.id(2)).ok()
                    .text().equals("node2 ready"));
            CommandResult result = cluster.node(0).swarm("node", "rm", "--force", "node2");
            assertEquals(1, result.status());
            assertTrue(result.err().contains("node node2 is ambiguous (2 matches found)"),
                    result.err());
            cluster.awaitStates(TreeMap::new);
            assertEquals(3, cluster.list(0, "/nodes").size());
        }
    }

    /// The manager that does not move is queried last, and names the old address of the leader.
    @Test
    void majorityWithNewAddressesElectsALeader() throws IOException {
        try (TestCluster cluster = TestCluster.of(3, 0)) {
            List<Integer> moving = Stream.of(0, 1, 2).sorted(comparing(cluster::address))
                    .toList().subList(0, 2);
            for (int moved : moving) {
                cluster.node(moved).kill();
            }
            for (int moved : moving) {
                String there = "127.0.0.1:" + Lab.freePort();
                cluster.node(moved).start("--hostname", "node" + (moved + 1), "--advertise-addr",
                        there, "--listen-addr", there);
            }
            cluster.awaitStates(TreeMap::new);
        }
    }

    @Test
    void cloneOfAHostThatIsOffGetsNeitherItsPinnedTaskNorItsIdentity() throws IOException {
        try (TestCluster cluster = TestCluster.of(1, 1); Lab clone = Lab.ofProcesses()) {
            cluster.node(0).swarm("service", "create", "--label", "swarm.data=pinned",
                    "--update-monitor", "1ms", "--restart-delay", "0s", "--constraint",
                    "node.role==worker", "busybox:lab", "sleep", "1000001").ok();
            cluster.node(1).killWithTasks();
            IdentitySoak.copyState(cluster.node(1), clone);
            clone.start("--hostname", "clone");
            Lab.await("the clone is refused",
                    () -> TestCluster.info(clone).str("Error").contains("has pinned volumes"));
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
    void stateThatWasCopiedBackOnItsHostStaysTheSameNode() throws IOException {
        try (TestCluster cluster = TestCluster.of(1, 1)) {
            Lab worker = cluster.node(1);
            String id = cluster.id(1);
            worker.kill();
            worker.shell("cd " + worker.dir() + "; mv state old; cp -a old state").ok();
            cluster.start(1);
            worker.swarm("leave").ok();
            cluster.join(1, cluster.token("worker")).ok();
            assertEquals(id, cluster.id(1));
        }
    }

    /// Without its origin, the copy is like the clone of a disk on a machine with the same UUID.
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
