package e2e.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// A join that cannot succeed reports the cause and leaves nothing behind: the next correct one
/// works without `leave`, and the node has one record.
class JoinSlow {
    @Test
    void refusedJoinNamesItsCauseAndLeavesNoState() throws IOException {
        try (TestCluster cluster = TestCluster.onHosts(1, 2)) {
            String manager = cluster.token("manager");
            String token = cluster.token("worker");
            cluster.node(1).swarm("leave").ok();
            refused(join(cluster, token, cluster.address(2)),
                    "nothing listens at 10.77.0.3:2377 (connection refused)");
            cluster.net().isolate(2);
            refused(join(cluster, token, cluster.address(2)), "no answer from 10.77.0.3:2377: the "
                    + "machine is off, or a firewall drops the connection");
            cluster.net().heal(2);
            refused(join(cluster, token, "nobody.invalid"),
                    "cannot connect to nobody.invalid:2377: "
                    + "no such host");
            String secret = token.substring(token.length() - 25);
            refused(join(cluster, token.replace(secret, "0".repeat(25)), "10.77.0.1"),
                    "A valid join token is necessary to join this cluster");
            refused(join(cluster, "SWMTKN-1-" + "0".repeat(50) + "-" + secret, "10.77.0.1"),
                    "remote CA does not match fingerprint");
            refused(join(cluster, "nonsense", "10.77.0.1"), "invalid join token");
            refused(join(cluster, manager, "10.77.0.1", "--advertise-addr", "10.77.0.77"),
                    "a manager must be reached by the others, and this one is not: "
                    + "not at 10.77.0.77:2377: ");
            refused(join(cluster, manager, "10.77.0.1", "--advertise-addr", "10.77.0.1"),
                    "cannot advertise 10.77.0.1:2377: that is the address of another manager");
            assertEquals("down", cluster.states(0).get(cluster.id(1)));

            cluster.net().blockIncomingConnections(1);
            join(cluster, token, "10.77.0.1", "--availability", "pause").ok();
            cluster.awaitStates(TreeMap::new);
            assertEquals(3, cluster.list(0, "/nodes").size());
            assertEquals("Pause", cluster.node(0).swarm("node", "ls", "--filter", "name=node2",
                    "--format", "{{.Availability}}").ok().text());
            refused(join(cluster, token, "10.77.0.1"), "This node is already part of a swarm");
        }
    }

    @Test
    void initWarnsOfAnAddressAtWhichNoNodeCanJoin() throws IOException {
        try (Lab lab = Lab.ofProcesses().start()) {
            String warnings = lab.swarm("init", "--advertise-addr", "192.0.2.1", "--listen-addr",
                    "127.0.0.1:" + Lab.freePort()).ok().err();
            assertTrue(warnings.contains("does not have the address 192.0.2.1"), warnings);
        }
    }

    /// A socket of another owner stands for a daemon that was started without `sudo`.
    @Test
    void rootDoesNotJoinBesideAUsersNodeOfTheSameName() throws IOException {
        try (Lab manager = Lab.ofProcesses().start("--hostname", "first").init();
                Lab user = Lab.ofProcesses().start("--hostname", "second");
                Lab root = Lab.ofProcesses().start("--hostname", "second")) {
            String[] join = {"join", "--token", manager.swarm("join-token", "-q", "worker").ok()
                    .text(), manager.swarm("node", "inspect", "--format", "{{.ManagerStatus.Addr}}",
                    "self").ok().text()};
            Path socket = user.dir().resolve("s.sock");
            Path usual = Files.createLink(user.dir().resolve("swarm.sock"), socket);
            Files.setAttribute(socket, "unix:uid", 65_534);
            user.swarm(join).ok();
            refused(root.swarm(join), " -H unix://" + usual + " leave` first");
            user.swarm("leave").ok();
            root.swarm(join).ok();

            Files.setAttribute(socket, "unix:uid", 0);
            user.swarm(join).ok();
        }
    }

    /// Joins the second node with a token that its user has written to a file.
    private static CommandResult join(TestCluster cluster, String token, String manager,
            String... flags)
            throws IOException {
        Path file = Files.writeString(cluster.node(1).dir().resolve("token"), token + "\n");
        List<String> words = new ArrayList<>(List.of("join", "--token-file", file.toString()));
        words.addAll(List.of(flags));
        words.add(manager);
        return cluster.node(1).swarm(words.toArray(String[]::new));
    }

    static void refused(CommandResult result, String why) {
        assertEquals(1, result.status());
        assertTrue(result.err().contains(why), result.err());
    }
}
