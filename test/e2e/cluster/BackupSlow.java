package e2e.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// `swarm backup` and `swarm restore`: a backup of the running swarm is enough to continue it on
/// another machine.
class BackupSlow {
    private static final int WORKER = 3;
    private static final String NEW = "10.77.0.9";

    @Test
    void swarmContinuesOnANewMachineAfterTheLossOfAllManagers() throws IOException {
        try (TestCluster cluster = TestCluster.onHosts(3, 1); Lab fresh = Lab.ofProcesses()) {
            int leader = cluster.leader(0).orElseThrow();
            Lab follower = cluster.node((leader + 1) % 3);
            follower.shell("printf word | swarm secret create key -\n"
                    + "swarm service create --name reader --mode global --secret key x sh -c "
                    + "'cat $SWARM_FILES/run/secrets/key; exec sleep 1000001'").ok();
            String tokens = cluster.token("worker") + cluster.token("manager");
            List<Long> tasks = cluster.node(WORKER).taskPids();
            Path file = fresh.dir().resolve("backup");
            try (BackgroundWriters writers = new BackgroundWriters(cluster.nodes().subList(0, 3))) {
                writers.awaitMore();
                cluster.node(leader).swarm("service", "create", "--detach", "--name", "last",
                        "--replicas", "0", "x").ok();
                backup(follower, file).ok();
                writers.awaitMore();
                assertEquals(List.of(), writers.failures());
            }
            assertEquals("rw-------",
                    PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
            for (int manager = 0; manager < 3; manager++) {
                cluster.node(manager).killWithTasks();
            }

            cluster.net().addAddress(0, NEW + "/24", "eth0");
            fresh.start(cluster.net().on(0), "--hostname", "new");
            refused(restore(fresh, file, "wrong", NEW), "this is not the passphrase");
            restore(fresh, file, "pass", NEW).ok();
            refused(restore(fresh, file, "pass", NEW), "already part of a swarm");
            assertEquals(tokens, fresh.swarm("join-token", "-q", "worker").ok().text()
                    + fresh.swarm("join-token", "-q", "manager").ok().text());
            fresh.swarm("service", "inspect", "last").ok();
            Lab.await("the worker is back", () -> state(fresh, "node4").equals("ready"));
            assertEquals(tasks, cluster.node(WORKER).taskPids());
            Lab.await("a new task reads the secret", () -> fresh.swarm("service", "logs", "--raw",
                    "reader").out().equals("wordword"));

            Lab old = cluster.node(1);
            cluster.start(1);
            old.swarm("leave", "--force").ok();
            old.swarm("join", "--token", fresh.swarm("join-token",
                    "-q", "manager").ok().text(), NEW).ok();
            Lab.await("it is a manager again", () -> state(fresh, "node2").equals("ready"));
        }
    }

    @Test
    void workerThatIsNotInTheBackupKeepsItsStateAndIsToldToJoinAgain() throws IOException {
        try (Lab old = Lab.ofProcesses().start(); Lab worker = Lab.ofProcesses().start();
                Lab fresh = Lab.ofProcesses().start()) {
            old.init();
            Path file = fresh.dir().resolve("backup");
            backup(old, file).ok();
            String token = old.swarm("join-token", "-q", "worker").ok().text();
            worker.swarm("join", "--token", token, old.swarm("node", "inspect", "--format",
                    "{{.ManagerStatus.Addr}}", "self").ok().text()).ok();
            String node = TestCluster.info(worker).str("NodeID");
            old.kill();
            String address = "127.0.0.2:" + Lab.freePort();
            restore(fresh, file, "pass", address).ok();
            refused(worker.swarm("join", "--token", token, address), "the swarm has no record of "
                    + "it; run `java -jar " + System.getProperty("swarm.jar")
                    + " leave`, then join again");
            assertEquals(node, TestCluster.info(worker).str("NodeID"));
            worker.swarm("leave").ok();
            worker.swarm("join", "--token", token, address).ok();
        }
    }

    /// The live processes of the tasks on the two workers that stay.
    static List<Long> tasks(TestCluster cluster) throws IOException {
        return Stream.concat(cluster.node(1).taskPids().stream(),
                cluster.node(2).taskPids().stream())
                .filter(pid -> ProcessHandle.of(pid).isPresent()).sorted().toList();
    }

    @Test
    void swarmThatHasALeaderIsNotRestored() throws IOException {
        try (Lab living = Lab.ofProcesses().start(); Lab copy = Lab.ofProcesses().start()) {
            living.init();
            Path file = copy.dir().resolve("backup");
            backup(living, file).ok();
            String address = "127.0.0.2:" + Lab.freePort();
            refused(restore(copy, file, "pass", address), "it still has a leader, at 127.0.0.1:");
            assertEquals("inactive", TestCluster.info(copy).str("LocalNodeState"));
            living.swarm("leave", "--force").ok();
            restore(copy, file, "pass", address).ok();
        }
    }

    static CommandResult backup(Lab lab, Path file) throws IOException {
        return lab.shell("printf pass | swarm backup " + file);
    }

    static CommandResult restore(Lab lab, Path file, String passphrase, String address)
            throws IOException {
        return lab.shell("printf " + passphrase + " | swarm restore --advertise-addr " + address
                + " " + file);
    }

    static void refused(CommandResult result, String why) {
        assertEquals(1, result.status());
        assertTrue(result.err().contains(why), result.err());
    }

    static String state(Lab asked, String node) throws IOException {
        return asked.swarm("node", "inspect", "--format", "{{.Status.State}}", node).text();
    }
}
