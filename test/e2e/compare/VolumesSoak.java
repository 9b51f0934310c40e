package e2e.compare;

import static e2e.compare.VolumesSlow.PORT;
import static e2e.compare.VolumesSlow.assertRows;
import static e2e.compare.VolumesSlow.create;
import static e2e.compare.VolumesSlow.deployAndUpdate;
import static e2e.compare.VolumesSlow.swarm;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import e2e.TempDirectory;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/// The swarm of `VolumesSlow` when a move fails, volumes change and state directories are lost.
class VolumesSoak {
    @Test void rowsOutlastAFailedMoveAndLostStateDirectories() throws IOException {
        deployAndUpdate(hosts -> {
            failToMove(hosts);
            swarm(hosts, "status --check");
            replaceContainer(hosts);
            changeOptions(hosts);
            joinAgain(hosts);
            restore(hosts);
        });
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
        Lab.await("the old node is down",
                () -> swarm(hosts, "node ls --format {{.Status}}").contains("Down"));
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
}
