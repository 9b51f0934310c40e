package e2e.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.Lab;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/// On three engines, ordinary commands never put a program on an empty volume.
/// The volume is on the manager, which has the most tasks and so would get no further one.
class VolumesSlow {
    private static final String WRITE = "src=pg15,dst=/d";
    private static final String READ = WRITE + ",ro";
    static final String PORT = " -p mode=host,published=5432,target=5432";

    /// What happens after the deployment and its updates.
    interface Sequel {
        void run(Hosts hosts) throws IOException;
    }

    @Test void everyProgramReadsTheRows() throws IOException {
        deployAndUpdate(hosts -> swarm(hosts, "status --check"));
    }

    /// The old copy is deleted, as the move suggests, and the notes are pruned.
    @Test void restoreOfABackupFromBeforeAMoveLeadsToTheRows() throws IOException {
        try (Hosts hosts = new Hosts()) {
            hosts.startDaemons();
            swarm(hosts, "init --dispatcher-heartbeat 10s --advertise-addr " + hosts.address(0));
            create(hosts, "db", "--mount " + WRITE);
            hosts.join("worker");
            Path backup = hosts.backUp();
            swarm(hosts, "service move db.1 node2");
            String notes = hosts.engine(0, "volume ls -qf name=swarm.left");
            assertEquals(2, notes.lines().count(), notes);
            hosts.engine(1, "run --rm -v pg15:/d busybox:lab sh -c 'echo one > /d/rows'");
            hosts.engine(0, "container prune -f");
            hosts.engine(0, "volume rm pg15 " + notes.replace('\n', ' '));
            Lab.await("the notes are written again",
                    () -> hosts.engine(0, "volume ls -qf name=swarm.left").lines().count() == 2);

            hosts.restoreDaemon(backup);
            Lab.await("the way to the rows is offered", () -> hosts.daemon(0).swarm("status").out()
                    .replaceAll("\\s+", " ").contains("service move db.1 node2"));
            assertEquals("", hosts.engine(0, "ps -qf name=^db"));
            swarm(hosts, "service move db.1 node2");
            assertRows(hosts, "db.1");
        }
    }

    static void deployAndUpdate(Sequel sequel) throws IOException {
        try (Hosts hosts = new Hosts()) {
            hosts.startDaemons();
            swarm(hosts, "init --dispatcher-heartbeat 10s --advertise-addr "
                    + hosts.address(0));
            hosts.join("worker");
            try {
                deploy(hosts);
                renameAndChangeMounts(hosts);
                sequel.run(hosts);
            } catch (AssertionError failed) {
                throw new AssertionError(failed.getMessage() + "\n" + hosts.describe(), failed);
            }
        }
    }

    private static void deploy(Hosts hosts) throws IOException {
        hosts.engine(0, "run --rm -v pg15:/d busybox:lab sh -c 'echo one > /d/rows'");
        Lab.await("the volume is reported", () -> swarm(hosts, "raft log").contains("/pg15"));
        create(hosts, "web", "--replicas 2 --mount " + READ);
        create(hosts, "old", "--mount " + WRITE);
        swarm(hosts, "service create -q --no-resolve-image --name dump --mode replicated-job "
                + "--mount " + WRITE + " busybox:lab cat /d/rows");
        assertEquals("one", swarm(hosts, "service logs --raw dump"));
        swarm(hosts, "service rm dump");
        assertEquals("Nothing to move.", swarm(hosts, "service rebalance"));
        for (String slot : List.of("web.1", "web.2", "old.1")) {
            assertRows(hosts, slot);
        }
    }

    private static void renameAndChangeMounts(Hosts hosts) throws IOException {
        swarm(hosts, "service rm old");
        create(hosts, "db", "--mount " + WRITE);
        assertRows(hosts, "db.1");
        swarm(hosts, "service update -q --mount-add src=pg16,dst=/d db");
        swarm(hosts, "service rm db");
        create(hosts, "db", "--mount " + WRITE + PORT);
        assertRows(hosts, "db.1");
        for (String change : List.of("--mount-add " + READ, "--force", "--mount-add " + WRITE)) {
            swarm(hosts, "service update -q " + change + " db");
            assertRows(hosts, "db.1");
        }
    }

    static void create(Hosts hosts, String name, String flags) throws IOException {
        swarm(hosts, "service create -q --no-resolve-image --update-monitor 1ms --stop-signal KILL "
                + "--name " + name + " " + flags + " busybox:lab sleep 1d");
    }

    static void assertRows(Hosts hosts, String slot) throws IOException {
        assertEquals("one", hosts.docker("exec " + slot + " cat /d/rows"), slot);
    }

    static String swarm(Hosts hosts, String line) throws IOException {
        return hosts.daemon(0).swarm(line.split(" ")).ok().text();
    }
}
