package e2e.cluster;

import static java.util.Comparator.comparing;
import static org.junit.jupiter.api.Assertions.assertEquals;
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
