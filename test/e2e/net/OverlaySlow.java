package e2e.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/// Networks across three hosts, each with a Docker engine and a firewall that drops what it does
/// not know: `web` runs on all of them, `client` on the second, on an internal network that it
/// shares with `web`.
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class OverlaySlow {
    private static final int HOSTS = 3;
    private static final int CLIENT = 1;
    /// Counts the requests that succeed and fail, in /ok and /failed. Each leaves a process behind,
    /// so the container needs an init.
    private static final String LOOP = "while :; do "
            + "if timeout 5 wget -q -O /dev/null http://%s/; then echo >>/ok; "
            + "else echo >>/failed; fi; done";

    private static final String STACK = """
            version: "3.8"
            services:
              server:
                image: busybox:lab
                command: sh -c 'mkdir /www; cat /page /run/secrets/word >/www/index.html;
                  echo $$VERSION >>/www/index.html; exec httpd -f -h /www'
                environment: [VERSION=%s]
                networks: [inner]
                ports: ["8099:80"]
                configs: [page]
                secrets: [word]
                stop_grace_period: 1s
              client:
                image: busybox:lab
                command: sleep 100000
                networks: [inner]
                stop_grace_period: 1s
            configs: {page: {file: ./page}}
            secrets: {word: {file: ./word}}
            networks: {inner: {}}
            """;

    private static TestCluster cluster;

    @BeforeAll static void formSwarm() throws IOException {
        cluster = TestCluster.onEngines(1, 2);
        for (int host = 0; host < HOSTS; host++) {
            on(host, "iptables -A INPUT -i lo -j ACCEPT; iptables -A INPUT -p icmp -j ACCEPT; "
                    + "iptables -A INPUT -p tcp --dport 2377 -j ACCEPT; "
                    + "iptables -A INPUT -m conntrack --ctstate ESTABLISHED -j ACCEPT; "
                    + "iptables -A INPUT -j DROP");
        }
        docker("network", "create", "-d", "overlay", "--attachable", "front").ok();
        docker("network", "create", "-d", "overlay", "--internal", "back").ok();
        create("web", "mkdir /www; hostname >/www/index.html; exec httpd -f -p 80 -h /www",
                "--network", "front", "--network", "name=back,alias=www", "--replicas", "3",
                "--update-order", "start-first", "--update-monitor", "100ms");
        create("client", "exec sleep 100000", "--init", "--network", "back", "--endpoint-mode",
                "dnsrr", "--constraint", "node.id==" + cluster.id(CLIENT));
        Lab.await("all tasks run", () -> cluster.runningTasks(0).size() == HOSTS + 1);
    }

    @AfterAll static void close() throws IOException {
        if (cluster != null) {
            cluster.close();
        }
    }

    private static CommandResult docker(String... args) throws IOException {
        return cluster.node(0).docker(args);
    }

    private static void create(String name, String script, String... flags) throws IOException {
        List<String> args = new ArrayList<>(List.of("service", "create", "-d", "--name", name,
                "--no-resolve-image", "--stop-grace-period", "1s"));
        args.addAll(List.of(flags));
        args.addAll(List.of("busybox:lab", "sh", "-c", script));
        docker(args.toArray(String[]::new)).ok();
    }

    /// Returns the last host on which the service runs. Faults move tasks, so no host has one for
    /// ever.
    private static int host(String service) throws IOException {
        for (int host = HOSTS - 1; host > 0; host--) {
            if (runs(host, service)) {
                return host;
            }
        }
        return 0;
    }

    private static boolean runs(int host, String service) throws IOException {
        return !cluster.engine(host).docker("ps", "-q", "--filter", "name=" + service + ".").ok()
                .text().isEmpty();
    }

    /// Runs a command in the service's container on a host.
    private static CommandResult exec(int host, String service, String... args)
            throws IOException {
        List<String> command = new ArrayList<>(
                List.of("exec", cluster.engine(host).container(service)));
        command.addAll(List.of(args));
        return cluster.engine(host).docker(command.toArray(String[]::new));
    }

    private static List<String> addresses(int host, String service, String name)
            throws IOException {
        return exec(host, service, "nslookup", name, "127.0.0.11").out().lines()
                .dropWhile(line -> !line.startsWith("Name:"))
                .filter(line -> line.startsWith("Address")).distinct().toList();
    }

    /// Returns the names of the containers that answer requests from the client.
    private static TreeSet<String> answers() throws IOException {
        return new TreeSet<>(exec(CLIENT, "client", "sh", "-c", "for i in $(seq 40); do "
                + "timeout 5 wget -q -O - http://web/ || echo failed; done").out().lines()
                .toList());
    }

    private interface Fault {
        void run() throws IOException;
    }

    /// Requests that the client sends to an address while something happens.
    private static void assertNoneFails(String to, Fault fault) throws IOException {
        exec(CLIENT, "client", "sh", "-c", "rm -f /ok /failed; " + LOOP.formatted(to)
                + " & echo $! >/pid").ok();
        awaitMore(0);
        fault.run();
        awaitMore(count("/ok"));
        exec(CLIENT, "client", "sh", "-c", "kill $(cat /pid)").ok();
        assertEquals(0, count("/failed"), "requests failed of " + count("/ok"));
    }

    private static void awaitMore(long than) throws IOException {
        Lab.await("requests succeed", () -> count("/ok") > than + 20);
    }

    private static long count(String file) throws IOException {
        return Long.parseLong(exec(CLIENT, "client", "sh", "-c",
                "touch " + file + "; wc -l <" + file).ok().text());
    }

    private static String on(int host, String command) throws IOException {
        List<String> args = new ArrayList<>(cluster.net().on(host));
        args.addAll(List.of("sh", "-c", command));
        return CommandResult.run(Map.of(), args).ok().text();
    }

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

    @Order(2)
    @Test void noRequestIsLostWhileTasksAreReplaced() throws IOException {
        String resolvedOnce = addresses(CLIENT, "client", "web").getFirst().split("[: ]+")[1];
        assertNoneFails(resolvedOnce, () -> {
            docker("service", "update", "-d", "--force", "web").ok();
            Lab.await("the update is done", () -> docker("service", "inspect", "--format",
                    "{{.UpdateStatus.State}}", "web").ok().text().equals("completed"));
        });
    }

    @Order(3)
    @Test void trafficContinuesWithoutDaemonsAndEngines() throws IOException {
        String address = addresses(CLIENT, "client", "web").getFirst().split("[: ]+")[1];
        assertNoneFails(address, () -> {
            cluster.node(CLIENT).kill();
            cluster.node(0).kill();
            awaitMore(count("/ok"));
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

    /// Docker Compose does this for each network of its own.
    @Order(4)
    @Test void networkCanBeRemovedRightAfterItsContainers() throws IOException {
        docker("network", "create", "-d", "overlay", "--attachable", "brief").ok();
        docker("run", "-d", "--name", "brief", "--network", "brief", "busybox:lab", "sleep",
                "100000").ok();
        docker("rm", "-f", "brief").ok();
        docker("network", "rm", "brief").ok();
    }

    /// Docker Compose does this for a container on several networks, unless the engine is new.
    @Order(5)
    @Test void containerOnOneNetworkCanBeConnectedToAnother() throws IOException {
        Lab worker = cluster.node(2);
        docker("network", "create", "-d", "overlay", "--attachable", "side").ok();
        docker("run", "-d", "--name", "peer", "--network", "side", "busybox:lab", "sleep",
                "100000").ok();
        worker.docker("create", "--name", "both", "--network", "front", "busybox:lab", "sleep",
                "100000").ok();
        worker.docker("network", "connect", "--alias", "www", "side", "both").ok();
        worker.docker("start", "both").ok();
        assertEquals(0, worker.docker("exec", "both", "wget", "-q", "-O", "-", "http://web/")
                .status());
        assertEquals(0, worker.docker("exec", "both", "ping", "-c1", "-W2", "peer").status());
        for (String name : List.of("both", "www")) {
            assertEquals(0, docker("exec", "peer", "ping", "-c1", "-W2", name).status(), name);
        }
        assertTrue(worker.docker("network", "connect", "side", "both").err()
                .contains("already exists"));
        assertEquals(0, docker("exec", "peer", "ping", "-c1", "-W2", "both").status());
        worker.docker("rm", "-f", "both").ok();
        docker("rm", "-f", "peer").ok();
        Lab.await("nobody uses the network", () ->
                docker("network", "rm", "side").status() == 0);
    }

    @Order(6)
    @Test void onlyUnusedNetworksArePruned() throws IOException {
        Lab worker = cluster.node(2);
        docker("network", "create", "-d", "overlay", "unused").ok();
        docker("network", "create", "-d", "overlay", "--attachable", "--subnet", "10.50.0.0/24",
                "alone").ok();
        worker.docker("create", "--name", "later", "--network", "alone", "--ip", "10.50.0.77",
                "busybox:lab", "hostname", "-i").ok();
        for (Lab node : List.of(cluster.node(0), worker)) {
            node.docker("network", "create", "own").ok();
        }
        assertEquals("Deleted Networks:\nown",
                worker.docker("network", "prune", "-f").ok().text());
        assertEquals("Deleted Networks:\nunused\nown",
                docker("network", "prune", "-f").ok().text());
        assertEquals(List.of("alone", "back", "front", "ingress"), overlays(cluster.node(0)));
        assertEquals("10.50.0.77", worker.docker("start", "-a", "later").ok().text());
        worker.docker("rm", "later").ok();
        Lab.await("nobody uses the network", () ->
                docker("network", "rm", "alone").status() == 0);
    }

    @Order(7)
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

    private static List<String> overlays(Lab node) throws IOException {
        return node.docker("network", "ls", "--filter", "driver=overlay", "--format",
                "{{.Name}}").ok().lines();
    }

    @Order(8)
    @Test void tasksOfALostHostGetNoRequests() throws IOException {
        cluster.net().isolate(2);
        Lab.await("the tasks run elsewhere", () -> {
            TreeMap<String, String> running = cluster.runningTasks(0);
            return running.size() == HOSTS + 1 && !running.containsValue(cluster.id(2));
        });
        Lab.await("the client is told", () -> exec(CLIENT, "client", "sh", "-c",
                "for a in $(nslookup tasks.web 127.0.0.11 | awk '/^Name/ {n = 1} "
                + "n && /^Address/ {print $2}'); do ping -c1 -W2 $a || exit 1; done").status()
                == 0);
        TreeSet<String> answers = answers();
        assertTrue(answers.size() == HOSTS && !answers.contains("failed"), answers.toString());
        cluster.net().heal(2);
        cluster.awaitStates(TreeMap::new);
    }

    @Order(9)
    @Test void stackIsDeployedUpdatedRolledBackAndRemoved(@TempDir Path files) throws IOException {
        Files.writeString(files.resolve("page"), "config ");
        Files.writeString(files.resolve("word"), "secret ");
        for (int version : new int[] {1, 2}) {
            Files.writeString(files.resolve("stack.yml"), STACK.formatted(version));
            docker("stack", "deploy", "--resolve-image", "never", "-c",
                    files.resolve("stack.yml").toString(), "demo").ok();
            awaitAnswer("config secret " + version);
        }
        docker("service", "rollback", "-d", "demo_server").ok();
        awaitAnswer("config secret 1");
        docker("stack", "rm", "demo").ok();
        Lab.await("nothing is left of the stack", () -> List.of("service", "secret", "config",
                "network").stream().allMatch(kind -> list(kind).isEmpty()));
    }

    /// Waits until the stack's server gives this answer on the published port of each host, and to
    /// a client on its network.
    private static void awaitAnswer(String text) throws IOException {
        for (int host = 0; host < HOSTS; host++) {
            int each = host;
            Lab.await("host " + host + " answers " + text, () -> on(each,
                    "busybox wget -q -O - http://127.0.0.1:8099/ || true").equals(text));
        }
        Lab.await("the client is answered", () -> {
            int host = host("demo_client");
            return runs(host, "demo_client") && exec(host, "demo_client", "timeout", "5", "wget",
                    "-q", "-O", "-", "http://server/").text().equals(text);
        });
    }

    private static List<String> list(String kind) {
        try {
            return docker(kind, "ls", "-q", "--filter", "label=com.docker.stack.namespace=demo")
                    .ok().lines();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Order(10)
    @Test void nothingIsLeftOnTheHosts() throws IOException {
        int leaving = HOSTS - 1;
        Lab node = cluster.node(leaving);
        node.docker("run", "-d", "--name", "stays", "--network", "front", "busybox:lab", "sleep",
                "100000").ok();
        assertNotEquals("0\n0", left(leaving));
        node.docker("swarm", "leave").ok();
        assertEquals("0\n0", left(leaving), "the node has left the swarm");
        assertEquals("stays {}", node.docker("inspect", "--format",
                "{{.Name}} {{json .NetworkSettings.Networks}}", "stays").ok().text().substring(1));
        node.docker("rm", "-f", "stays").ok();
        docker("service", "rm", "web", "client").ok();
        Lab.await("no container is on the networks", () ->
                docker("network", "rm", "front").status() == 0);
        docker("network", "rm", "back").ok();
        for (int host = 0; host < HOSTS; host++) {
            int each = host;
            Lab.await("host " + host + " is clean", () -> left(each).equals("0\n0"));
        }
    }

    /// Returns how many rules and interfaces of networks a host has.
    private static String left(int host) throws IOException {
        return on(host, "iptables-save | grep -c SWARM; ip -o link | grep -c vx; true");
    }
}
