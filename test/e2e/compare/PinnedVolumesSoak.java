package e2e.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import e2e.compare.Observation.Container;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Three managers with a database each are maintained in turn.
class PinnedVolumesSoak {
    /// Outlasts the 30 seconds after which a moved task has its slot.
    private static final Duration AWAY = Duration.ofSeconds(40);

    @Test void databasesKeepTheirRowsThroughMaintenanceAndAMoveBack() throws IOException {
        try (Hosts hosts = new Hosts()) {
            hosts.startDaemons();
            hosts.daemon(0).swarm("init", "--advertise-addr", hosts.address(0),
                    "--dispatcher-heartbeat", "1s").ok();
            hosts.join("manager");
            try {
                deploy(hosts);
                for (int host = 0; host < Hosts.COUNT; host++) {
                    maintain(hosts, host);
                }
                for (int host = 0; host < Hosts.COUNT; host++) {
                    assertEquals(Hosts.name(host), rows(hosts, host, "db"));
                }
                moveAwayAndBack(hosts);
                drainDuringFirstStart(hosts);
            } catch (AssertionError failed) {
                throw new AssertionError(failed.getMessage() + "\n" + hosts.describe(), failed);
            }
        }
    }

    /// Starts a database on each host, with the host's name as its row.
    private static void deploy(Hosts hosts) throws IOException {
        hosts.docker("service create -d --name db --replicas 3 "
                + "--mount 'src=rows-{{.Task.Slot}},dst=/data' --restart-delay 1s "
                + "--stop-signal KILL --no-resolve-image busybox:lab sleep 1d");
        for (int host = 0; host < Hosts.COUNT; host++) {
            exec(hosts, host, "db", "echo " + Hosts.name(host) + " > /data/rows");
        }
    }

    /// Drains a host, reboots it and makes it active. No other host may start its database.
    private static void maintain(Hosts hosts, int host) throws IOException {
        List<Container> others =
                hosts.containers().stream().filter(each -> each.host() != host).toList();
        Lab peer = hosts.daemon((host + 1) % Hosts.COUNT);
        peer.swarm("node", "update", "--availability", "drain", Hosts.name(host)).ok();
        Lab.await("the host is empty", () -> hosts.engine(host, "ps -q").isEmpty());
        hosts.daemon(host).stop();
        hosts.restartEngine(host);
        Lab.pause(AWAY);
        assertEquals(others, hosts.containers());
        hosts.startDaemon(host);
        Lab.await("the host is back", hosts::ready);
        peer.swarm("node", "update", "--availability", "active", Hosts.name(host)).ok();
        assertEquals(Hosts.name(host), rows(hosts, host, "db"));
    }

    private static void moveAwayAndBack(Hosts hosts) throws IOException {
        int home = hostOf(hosts, "db.1");
        int other = (home + 1) % Hosts.COUNT;
        hosts.daemon(0).swarm("service", "move", "--no-copy", "db.1", Hosts.name(other)).ok();
        assertEquals("", rows(hosts, other, "db.1"));
        assertTrue(hosts.engine(home, "ps -q").isEmpty(), "the old task stops first");
        hosts.daemon(0).swarm("service", "move", "--no-copy", "db.1", Hosts.name(home)).ok();
        assertEquals(Hosts.name(home), rows(hosts, home, "db.1"));
        assertEquals(Hosts.COUNT, hosts.containers().size());
    }

    /// The program has written, is not yet healthy, and exits with 0 when it is stopped.
    private static void drainDuringFirstStart(Hosts hosts) throws IOException {
        hosts.docker("service create -d --name new --mount src=new,dst=/data --health-cmd false "
                + "--health-start-period 1h --no-resolve-image busybox:lab "
                + "sh -c 'trap \"exit 0\" TERM; echo first >> /data/rows; sleep 1d & wait'");
        Lab.await("it has started", () -> hosts.containers().size() > Hosts.COUNT);
        int home = hostOf(hosts, "new");
        Lab.await("it has written", () -> rows(hosts, home, "new").equals("first"));
        hosts.docker("node update --availability drain " + Hosts.name(home));
        Lab.await("the slot waits",
                () -> hosts.docker("service ps --no-trunc new").contains("waiting for data on"));
        Lab.await("the host is empty", () -> hosts.engine(home, "ps -q").isEmpty());
        hosts.docker("node update --availability active " + Hosts.name(home));
        Lab.await("it is back", () -> rows(hosts, home, "new").equals("first\nfirst"));
    }

    private static int hostOf(Hosts hosts, String name) throws IOException {
        int host = 0;
        while (hosts.engine(host, "ps -qf name=^" + name).isEmpty()) {
            host++;
        }
        return host;
    }

    private static String rows(Hosts hosts, int host, String name) throws IOException {
        return exec(hosts, host, name, "touch /data/rows; cat /data/rows");
    }

    /// Waits for the host's container whose name begins with `name`, and runs a command in it.
    private static String exec(Hosts hosts, int host, String name, String command)
            throws IOException {
        String find = "ps -qf name=^" + name;
        Lab.await(name + " runs on " + Hosts.name(host), () -> !hosts.engine(host, find).isEmpty());
        return hosts.engine(host, "exec $(docker " + find + ") sh -c '" + command + "'");
    }
}
