package e2e.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestCluster;
import java.io.IOException;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Nodes that are copied, or whose addresses change.
class IdentitySoak {
    @Test
    void copyOfANodeIsRefusedWithTheAddressOfTheOriginal() throws IOException {
        try (TestCluster cluster = TestCluster.onHosts(3, 2)) {
            cluster.createWeb(0);
            TreeMap<String, String> before = cluster.runningTasks(0);
            int follower = (cluster.leader(0).orElseThrow() + 1) % 3;
            tellCopy(cluster, follower, "this manager's state is in use by another machine, at ");
            tellCopy(cluster, 3, "node " + cluster.id(3) + " is in use by another machine, at ");
            cluster.awaitStates(TreeMap::new);
            assertEquals(before, cluster.runningTasks(0));
        }
    }

    /// Starts a copy of a node on the last node's host, and waits for the message that it is a
    /// copy, in its log and for its users.
    private static void tellCopy(TestCluster cluster, int copied, String words) throws IOException {
        try (Lab copy = Lab.ofProcesses()) {
            copyState(cluster.node(copied), copy);
            copy.start(cluster.net().on(4), "--hostname", "copy", "--listen-addr", "0.0.0.0:2377");
            Lab.await("it is told", () -> copy.logText().contains(words + "10.77.0."
                    + (copied + 1)));
            Lab.await("its users are told", () -> TestCluster.info(copy).str("Error").contains(
                    "is in use by another machine, at 10.77.0." + (copied + 1)));
            assertEquals("error", TestCluster.info(copy).str("LocalNodeState"));
            copy.kill();
        }
    }

    /// Copies the state as a disk is copied while the machine runs. The processes
    /// of tasks are not copied.
    static void copyState(Lab from, Lab to) throws IOException {
        CommandResult.run("cp", "-a", from.state().toString(), to.state().toString()).ok();
        CommandResult.run("rm", "-rf", to.state().resolve("lock").toString(),
                to.state().resolve("tasks").toString()).ok();
    }

    @Test
    void managersWithNewAddressesAreFound() throws IOException {
        try (TestCluster cluster = TestCluster.of(3, 1)) {
            for (int moved : List.of(1, 2, 0)) {
                String there = "127.0.0.1:" + Lab.freePort();
                cluster.node(moved).kill();
                cluster.node(moved).start("--hostname", "node" + (moved + 1), "--advertise-addr",
                        there, "--listen-addr", there);
                Lab other = cluster.node((moved + 1) % 3);
                Lab.await("node" + (moved + 1) + " is at " + there, () -> other.swarm("node",
                        "inspect", "--format", "{{.ManagerStatus.Addr}} "
                        + "{{.ManagerStatus.Reachability}}", cluster.id(moved)).text()
                        .equals(there + " reachable"));
                cluster.awaitStates(TreeMap::new);
            }
            cluster.node(3).kill();
            cluster.start(3);
            cluster.awaitStates(TreeMap::new);
        }
    }
}
