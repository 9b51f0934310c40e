package e2e.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import e2e.TempDirectory;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/// On three engines with `--pin-volumes`, ordinary commands never put a program on an empty volume.
/// The volume is on the manager, which has the most tasks and so would get no further one.
class VolumesSlow {
    private static final String WRITE = "src=pg15,dst=/d";
    private static final String READ = WRITE + ",ro";
    private static final String PORT = " -p mode=host,published=5432,target=5432";

    @Test void everyProgramReadsTheRows() throws IOException {
        try (Hosts hosts = new Hosts()) {
            hosts.startDaemons();
            swarm(hosts, "init --pin-volumes --dispatcher-heartbeat 10s --advertise-addr "
                    + hosts.address(0));
            hosts.join("worker");
            try {
                deploy(hosts);
                renameAndChangeMounts(hosts);
                failToMove(hosts);
                swarm(hosts, "status --check");
                replaceContainer(hosts);
                changeOptions(hosts);
                joinAgain(hosts);
                restore(hosts);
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

    private static void failToMove(Hosts hosts) throws IOException {
        create(hosts, "other", "--constraint node.hostname==node2" + PORT);
        assertTrue(hosts.daemon(0).swarm("service", "move", "db.1", "node2").err()
                .contains("port already in use"));
        swarm(hosts, "service rm other");
        swarm(hosts, "service update -q --force db");
        assertRows(hosts, "db.1");
    }

    /// A report has all volumes of its node, so that of a later one includes the running container.
    private static void replaceContainer(Hosts hosts) throws IOException {
        hosts.engine(1, "run -d --name compose -v live:/d busybox:lab sleep 1d");
        hosts.engine(1, "volume create later");
        Lab.await("the volume is reported", () -> swarm(hosts, "raft log").contains("/later"));
        create(hosts, "app", "-d --mount src=live,dst=/d");
        Lab.await("the service waits",
                () -> swarm(hosts, "service ps app").contains("`swarm service move app.1 node2`"));
        hosts.engine(1, "kill compose");
        Lab.await("the service runs", () -> !hosts.engine(1, "ps -qf name=^app").isEmpty());
        swarm(hosts, "service rm app");
    }

    private static void changeOptions(Hosts hosts) throws IOException {
        String mount = "src=mem,dst=/d,volume-opt=type=tmpfs,volume-opt=device=tmpfs";
        create(hosts, "cache", "--mount " + mount);
        Lab.await("the volume is reported", () -> swarm(hosts, "raft log").contains("/mem"));
        swarm(hosts, "status --check");
        swarm(hosts, "service update -q --mount-add " + mount + ",volume-opt=o=size=1m cache");
        assertTrue(hosts.daemon(0).swarm("status").out().contains("other driver options"));
    }

    /// A worker loses its state directory, and joins as a new node.
    private static void joinAgain(Hosts hosts) throws IOException {
        create(hosts, "queue", "--constraint node.hostname==node3 --mount src=jobs,dst=/d");
        String old = hosts.engine(2, "ps -qf name=^queue");
        hosts.daemon(2).kill();
        TempDirectory.remove(hosts.daemon(2).state());
        hosts.startDaemon(2);
        hosts.daemon(2).swarm("join", "--token", swarm(hosts, "join-token -q worker"),
                hosts.address(0)).ok();
        Lab.await("the old container stops", () -> !hosts.engine(2, "ps -q").contains(old));
    }

    /// The manager loses its state directory while the database runs on.
    private static void restore(Hosts hosts) throws IOException {
        String old = hosts.engine(0, "ps -qf name=^db");
        hosts.restoreDaemon();
        assertFalse(hosts.engine(0, "ps -q").contains(old), "two databases on one volume");
        Lab.await("the database and both readers run on the volume", () ->
                hosts.engine(0, "ps -qf volume=pg15").lines().count() == 3);
        swarm(hosts, "service move db.1 node1");
    }

    private static void create(Hosts hosts, String name, String flags) throws IOException {
        swarm(hosts, "service create -q --no-resolve-image --update-monitor 1ms --stop-signal KILL "
                + "--name " + name + " " + flags + " busybox:lab sleep 1d");
    }

    private static void assertRows(Hosts hosts, String slot) throws IOException {
        assertEquals("one", hosts.docker("exec " + slot + " cat /d/rows"), slot);
    }

    private static String swarm(Hosts hosts, String line) throws IOException {
        return hosts.daemon(0).swarm(line.split(" ")).ok().text();
    }
}
