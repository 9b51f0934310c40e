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
import org.junit.jupiter.api.Test;
import swarm.runtime.IoAction;

/// `swarm backup` and `swarm restore`: a backup of the running swarm is enough to continue it on
/// another machine.
class BackupSlow {
    private static final int WORKER = 3;
    private static final String NEW = "10.77.0.9";

    /// What clients do while the last service is created and the backup is made.
    interface Load {
        void during(List<Lab> managers, IoAction backup) throws IOException;
    }

    @Test
    void swarmContinuesOnANewMachineAfterTheLossOfAllManagers() throws IOException {
        continueOnANewMachine((_, backup) -> backup.run());
    }

    static void continueOnANewMachine(Load load) throws IOException {
        try (TestCluster cluster = TestCluster.onHosts(3, 1); Lab fresh = Lab.ofProcesses()) {
            int leader = cluster.leader(0).orElseThrow();
            Lab follower = cluster.node((leader + 1) % 3);
            follower.shell("printf word | swarm secret create key -\n"
                    + "swarm service create --name reader --mode global --secret key x sh -c "
                    + "'cat $SWARM_FILES/run/secrets/key; exec sleep 1000001'").ok();
            String tokens = cluster.token("worker") + cluster.token("manager");
            List<Long> tasks = cluster.node(WORKER).taskPids();
            Path file = fresh.dir().resolve("backup");
            load.during(cluster.nodes().subList(0, 3), () -> {
                cluster.node(leader).swarm("service", "create", "--detach", "--name", "last",
                        "--replicas", "0", "x").ok();
                backup(follower, file).ok();
            });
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
