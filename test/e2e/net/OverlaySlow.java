package e2e.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/// Tasks and containers reach each other, also while tasks, daemons and hosts are lost.
class OverlaySlow extends OverlayHosts {
    /// Counts the requests that succeed and fail, in /ok and /failed, and notes why in /errors.
    /// Each leaves a process behind, so the container needs an init.
    private static final String LOOP = "while :; do "
            + "if timeout 5 wget -q -O /dev/null http://%s/ 2>>/errors; then echo >>/ok; "
            + "else echo exit $? at $(date) >>/errors; echo >>/failed; fi; sleep 0.05; done";

    @Order(1)
    @Test void servicesFindAndReachEachOtherOnAllHosts() throws IOException {
        for (String name : List.of("web", "www", "WEB", "web.back")) {
            assertEquals(1, addresses(CLIENT, "client", name).size(), name);
        }
        assertEquals(HOSTS, addresses(CLIENT, "client", "tasks.web").size());
        assertEquals(1, addresses(host("web"), "web", "client").size());
        assertEquals(List.of(), addresses(CLIENT, "client", "web.front"),
                "the client is not there");
        assertEquals(HOSTS, answers().size(), "the virtual address leads to all tasks");
        assertEquals(0, exec(CLIENT, "client", "ping", "-c1", "-s3000", "web").status());
        assertNotEquals(0, exec(CLIENT, "client", "ping", "-c1", "-W1", "10.77.0.1").status(),
                "an internal network leads nowhere else");
        assertEquals(0, exec(CLIENT, "web", "ping", "-c1", "-W1", "10.77.0.1").status());
    }

    private static List<String> addresses(int host, String service, String name)
            throws IOException {
        return exec(host, service, "sh", "-c", TrafficLab.lookUp(cluster.engine(host), name))
                .out().lines()
                .dropWhile(line -> !line.startsWith("Name:"))
                .filter(line -> line.startsWith("Address")).distinct().toList();
    }

    /// Returns the names of the containers that answer requests from the client.
    private static TreeSet<String> answers() throws IOException {
        return new TreeSet<>(exec(CLIENT, "client", "sh", "-c", "for i in $(seq 40); do "
                + "timeout 5 wget -q -O - http://web/ || echo failed; done").out().lines()
                .toList());
    }

    @Order(2)
    @Test void noRequestIsLostWhileTasksAreReplaced() throws IOException {
        String resolvedOnce = addresses(CLIENT, "client", "web").getFirst().split("[: ]+")[1];
        assertNoneFails(resolvedOnce, () -> {
            docker("service", "update", "-d", "--force", "web").ok();
            Lab.await("the update is done", () -> cluster.node(0).swarm("service", "inspect",
                    "--format", "{{.UpdateStatus.State}}", "web").ok().text().equals("completed"));
        });
    }

    private interface Fault {
        void run() throws IOException;
    }

    /// Requests that the client sends to an address while something happens.
    private static void assertNoneFails(String to, Fault fault) throws IOException {
        exec(CLIENT, "client", "sh", "-c", ": >/ok; : >/failed; " + LOOP.formatted(to)
                + " & echo $! >/pid").ok();
        Path root = clientRoot();
        awaitMore(root);
        fault.run();
        awaitMore(root);
        exec(CLIENT, "client", "sh", "-c", "kill $(cat /pid)").ok();
        assertEquals(0, count(root, "failed"), "requests failed of " + count(root, "ok") + ": "
                + Files.readString(root.resolve("errors")));
    }

    private static void awaitMore(Path root) throws IOException {
        long before = count(root, "ok");
        Lab.await("requests succeed", () -> count(root, "ok") > before + 20);
    }

    /// Each request adds one byte to its file.
    private static long count(Path root, String file) throws IOException {
        return Files.size(root.resolve(file));
    }

    /// Returns the files of the client's container. A look at them starts no process.
    private static Path clientRoot() throws IOException {
        TestEngine engine = cluster.engine(CLIENT);
        return Path.of("/proc", engine.docker("inspect", "--format", "{{.State.Pid}}",
                engine.container("client")).ok().text(), "root");
    }

    @Order(3)
    @Test void trafficContinuesWithoutDaemonsAndEngines() throws IOException {
        String address = addresses(CLIENT, "client", "web").getFirst().split("[: ]+")[1];
        assertNoneFails(address, () -> {
            cluster.node(CLIENT).kill();
            cluster.node(0).kill();
            awaitMore(clientRoot());
            cluster.start(0);
            cluster.start(CLIENT);
            cluster.awaitStates(TreeMap::new);
            cluster.engine(0).crash();
        });
        Lab.await("names work again", () -> addresses(CLIENT, "client", "web").size() == 1);
        assertEquals(HOSTS, answers().size());
    }

    @Order(4)
    @Test void containersThatUsersStartAreOnTheNetworkToo() throws IOException {
        Lab worker = cluster.node(2);
        assertTrue(worker.docker("run", "--rm", "--network", "back", "busybox:lab", "true").err()
                .contains("network back not manually attachable"));
        worker.docker("run", "-d", "--name", "probe", "--network", "front", "--network-alias",
                "mine", "busybox:lab", "sleep", "100000").ok();
        assertEquals(0, worker.docker("exec", "probe", "wget", "-q", "-O", "-", "http://web/")
                .status());
        for (String name : List.of("probe", "mine")) {
            assertEquals(0, exec(host("web"), "web", "ping", "-c1", "-W2", name).status(), name);
        }
        assertEquals("probe", worker.docker("ps", "--filter", "is-task=false", "--format",
                "{{.Names}}").ok().text());
        assertEquals(worker.docker("ps", "--format", "{{.Names}}").ok().out()
                        .replace("probe\n", ""),
                worker.docker("ps", "--filter", "is-task=true", "--format", "{{.Names}}").ok()
                        .out());
        assertTrue(docker("network", "rm", "front").status() != 0);
        worker.docker("network", "disconnect", "front", "probe").ok();
        Lab.await("its address is released", () -> addresses(host("web"), "web", "probe")
                .isEmpty());
        worker.docker("rm", "-f", "probe").ok();
        assertEquals(0, worker.docker("run", "--rm", "--network", "front", "busybox:lab", "ping",
                "-c1", "-W2", "web").status());
    }

    /// The engine of Debian 12 passes on no query of such a container. Each asks at its start.
    /// The name of a link is known only to the engine.
    @Order(4)
    @Test void containersThatAreOnlyOnInternalNetworksHaveNames() throws IOException {
        docker("network", "create", "-d", "overlay", "--internal", "--attachable", "inner").ok();
        docker("service", "create", "-d", "--name", "asker", "--no-resolve-image", "--init",
                "--mode", "global", "--network", "back", "--network", "inner", "busybox:lab",
                "sh", "-c", "wget -q -O /dev/null http://web/; echo status $?; exec sleep 100000")
                .ok();
        Lab.await("all have asked", () -> askerLog().split("status").length > HOSTS);
        assertEquals("status 0\n".repeat(HOSTS), askerLog());
        Lab.await("the running task is not watched", () -> watches(cluster.node(0)) == 0);
        docker("run", "-d", "--name", "db", "--network", "inner", "busybox:lab", "sleep", "100000")
                .ok();
        docker("run", "--rm", "--network", "inner", "--link", "db:linked", "busybox:lab", "sh",
                "-c", "ping -c1 -W60 asker && ping -c1 -W60 linked").ok();
        docker("rm", "-f", "db").ok();
        docker("service", "rm", "asker").ok();
        Lab.await("the network is unused", () -> docker("network", "rm", "inner").status() == 0);
    }

    /// Returns how many directories a daemon watches. (proc_pid_fdinfo(5))
    private static int watches(Lab node) throws IOException {
        return Integer.parseInt(CommandResult.run("sh", "-c",
                "cat /proc/" + node.pid() + "/fdinfo/* | grep -c ^inotify").text());
    }

    private static String askerLog() throws IOException {
        return docker("service", "logs", "--raw", "asker").out();
    }

    /// Docker Compose does this for each network of its own.
    @Order(4)
    @Test void networkCanBeRemovedRightAfterItsContainers() throws IOException {
        docker("network", "create", "-d", "overlay", "--attachable", "brief").ok();
        docker("run", "-d", "--name", "brief", "--network", "brief", "busybox:lab", "sleep",
                "100000").ok();
        docker("rm", "-f", "brief").ok();
        docker("network", "rm", "brief").ok();
    }

    @Order(5)
    @Test void workersShowTheirNetworks() throws IOException {
        Lab worker = cluster.node(host("web"));
        Lab.await("the worker has both",
                () -> overlays(worker).equals(List.of("back", "front", "ingress")));
        worker.docker("network", "inspect", "ingress").ok();
        assertEquals("", worker.docker("network", "ls", "-q", "--filter", "driver=bridge",
                "--filter", "name=^back$").ok().text());
        for (Lab node : List.of(cluster.node(CLIENT), worker)) {
            Lab.await("the node knows all tasks", () -> node.docker("network", "inspect",
                    "--verbose", "--format", "{{len (index .Services \"web\").Tasks}}", "back").ok()
                    .text().equals("" + HOSTS));
        }
    }

    @Order(6)
    @Test void tasksOfALostHostGetNoRequests() throws IOException {
        cluster.net().isolate(2);
        Lab.await("the tasks run elsewhere", () -> {
            TreeMap<String, String> running = cluster.runningTasks(0);
            return running.size() == HOSTS + 1 && !running.containsValue(cluster.id(2));
        });
        Lab.await("the client is told", () -> exec(CLIENT, "client", "sh", "-c",
                "for a in $(" + TrafficLab.lookUp(cluster.engine(CLIENT), "tasks.web")
                + " | awk '/^Name/ {n = 1} "
                + "n && /^Address/ {print $2}'); do ping -c1 -W2 $a || exit 1; done").status()
                == 0);
        TreeSet<String> answers = answers();
        assertTrue(answers.size() == HOSTS && !answers.contains("failed"), answers.toString());
        cluster.net().heal(2);
        cluster.awaitStates(TreeMap::new);
    }
}
