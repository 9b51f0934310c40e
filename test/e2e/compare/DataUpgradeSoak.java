package e2e.compare;

import static e2e.compare.VolumesSlow.assertRows;
import static e2e.compare.VolumesSlow.create;
import static e2e.compare.VolumesSlow.swarm;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import e2e.upgrade.ReleasedJar;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import run.TestPaths;

/// Version 0.13.0 lets slots leave their data by default. Its swarm is upgraded node by node, with
/// a slot that has stayed, one that has moved, and one that is moving.
class DataUpgradeSoak {
    private static final String VERSION_0_13_0 = "8f0529d6";

    @Test @Timeout(900)
    void settledTasksStayAndAMovingOneReturnsToItsRows() throws IOException {
        try (Hosts hosts = new Hosts()) {
            hosts.startDaemons(ReleasedJar.of(VERSION_0_13_0));
            swarm(hosts, "init --dispatcher-heartbeat 10s --advertise-addr " + hosts.address(0));
            hosts.join("worker");
            createWithRows(hosts, "stayed", 1, "");
            createWithRows(hosts, "moved", 2, "");
            // It never becomes healthy on an empty volume, so its move does not end.
            createWithRows(hosts, "moving", 2, "--health-cmd cat</d/rows --health-interval 1s "
                    + "--health-start-period 1h ");
            swarm(hosts, "node update --availability pause node2");
            swarm(hosts, "node update --availability drain node3");
            swarm(hosts, "service wait moved");
            Lab.await("the new node is the home of one slot", () -> hosts.list("/nodes/node1/slots")
                    .stream().anyMatch(slot -> slot.str("Name").equals("moved.1")));
            Lab.await("the other has started", () -> !container(hosts, 0, "moving").isEmpty());
            swarm(hosts, "node update --availability active node2");
            List<String> settled = settled(hosts);

            for (int host = Hosts.COUNT - 1; host >= 0; host--) {
                hosts.daemon(host).stop();
                hosts.daemon(host).install(TestPaths.jar());
                hosts.startDaemon(host);
                Lab.await("all nodes are ready", hosts::ready);
            }
            Lab.await("the empty one has stopped", () -> container(hosts, 0, "moving").isEmpty());
            swarm(hosts, "node update --availability active node3");
            Lab.await("it is at home", () -> !container(hosts, 2, "moving").isEmpty());
            swarm(hosts, "service wait moving");
            assertRows(hosts, "moving.1");
            assertEquals(settled, settled(hosts));
            assertTrue(hosts.daemon(0).swarm("status").out().contains("moved.1 moved to another"));

            swarm(hosts, "node update --availability drain node2");
            Lab.await("the slot that has stayed waits", () -> swarm(hosts,
                    "service ps --no-trunc stayed").contains("waiting for data on node2"));
        }
    }

    private static void createWithRows(Hosts hosts, String name, int host, String flags)
            throws IOException {
        String constraint = "node.hostname==" + Hosts.name(host);
        hosts.engine(host, "run --rm -v " + name + ":/d busybox:lab sh -c 'echo one > /d/rows'");
        create(hosts, name,
                flags + "--mount src=" + name + ",dst=/d --constraint " + constraint);
        swarm(hosts, "service update -q --constraint-rm " + constraint + " " + name);
    }

    private static List<String> settled(Hosts hosts) throws IOException {
        return List.of(container(hosts, 1, "stayed"), container(hosts, 0, "moved"));
    }

    private static String container(Hosts hosts, int host, String service) throws IOException {
        return hosts.engine(host, "ps -qf name=^" + service);
    }
}
