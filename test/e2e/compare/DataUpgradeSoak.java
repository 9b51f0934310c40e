package e2e.compare;

import static e2e.compare.VolumesSlow.assertRows;
import static e2e.compare.VolumesSlow.create;
import static e2e.compare.VolumesSlow.swarm;
import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.Lab;
import e2e.upgrade.ReleasedJar;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import run.TestPaths;

/// Version 0.14.0 keeps no notes of moves. Its swarm is upgraded node by node, with a slot that has
/// stayed and one that has moved. Then a backup from before that move is restored.
class DataUpgradeSoak {
    private static final String VERSION_0_14_0 = "028acf2e";

    @Test @Timeout(900)
    void settledTasksStayAndAnEarlierMoveOutlivesARestore() throws IOException {
        try (Hosts hosts = new Hosts()) {
            hosts.startDaemons(ReleasedJar.of(VERSION_0_14_0));
            swarm(hosts, "init --dispatcher-heartbeat 10s --advertise-addr " + hosts.address(0));
            hosts.join("worker");
            createWithRows(hosts, "stayed", 1);
            createWithRows(hosts, "moved", 0);
            Path backup = hosts.backUp();
            swarm(hosts, "service move moved.1 node3");
            hosts.engine(0, "run --rm -v moved:/d busybox:lab sh -c 'echo old > /d/rows'");
            List<String> settled = settled(hosts);

            for (int host = Hosts.COUNT - 1; host >= 0; host--) {
                hosts.daemon(host).stop();
                hosts.daemon(host).install(TestPaths.jar());
                hosts.startDaemon(host);
                Lab.await("all nodes are ready", hosts::ready);
            }
            Lab.await("the old home has a note",
                    () -> hosts.engine(0, "volume ls -q").contains("swarm.left."));
            Lab.await("no problem is left",
                    () -> hosts.daemon(0).swarm("status", "--check").status() == 0);
            assertEquals(settled, settled(hosts));

            hosts.restoreDaemon(backup);
            Lab.await("the way to the rows is offered", () -> hosts.daemon(0).swarm("status").out()
                    .replaceAll("\\s+", " ").contains("service move moved.1 node3"));
            assertEquals("", hosts.engine(0, "ps -qf name=^moved"));
            swarm(hosts, "service move moved.1 node3");
            assertRows(hosts, "moved.1");
            assertEquals(settled.getFirst(), container(hosts, 1, "stayed"));
        }
    }

    private static void createWithRows(Hosts hosts, String name, int host) throws IOException {
        String constraint = "node.hostname==" + Hosts.name(host);
        hosts.engine(host, "run --rm -v " + name + ":/d busybox:lab sh -c 'echo one > /d/rows'");
        create(hosts, name, "--mount src=" + name + ",dst=/d --constraint " + constraint);
        swarm(hosts, "service update -q --constraint-rm " + constraint + " " + name);
    }

    private static List<String> settled(Hosts hosts) throws IOException {
        return List.of(container(hosts, 1, "stayed"), container(hosts, 2, "moved"));
    }

    private static String container(Hosts hosts, int host, String service) throws IOException {
        return hosts.engine(host, "ps -qf name=^" + service);
    }
}
