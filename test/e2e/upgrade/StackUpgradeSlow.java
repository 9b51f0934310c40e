package e2e.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.ApiClient;
import e2e.CommandResult;
import e2e.Lab;
import e2e.TempDirectory;
import e2e.TestEngine;
import e2e.TestNetwork;
import e2e.cluster.BackgroundWriters;
import e2e.net.TrafficLab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import swarm.Program;
import swarm.json.Json;

/// Three managers of an earlier release, each with an engine, are upgraded one by one. A stack with
/// a network, a secret and a published port keeps its containers and is served, and clients write.
class StackUpgradeSlow {
    private static final String THIS = System.getProperty("swarm.jar");
    private static final String NEW = Program.VERSION;
    private static final int HOSTS = 3;
    /// The names of the network and the service end with a parameter, and so does the port.
    private static final String STACK = """
            version: "3.8"
            services:
              server%1$d:
                image: busybox:lab
                command: httpd -f -h /run/secrets
                networks: [inner%1$d]
                ports: ["809%1$d:80"]
                secrets: [word]
                deploy: {placement: {constraints: [node.hostname==node%1$d]}}
              client%1$d:
                image: busybox:lab
                command: sleep 100000
                networks: [inner%1$d]
                deploy: {mode: global}
            secrets: {word: {file: ./word}}
            networks: {inner%1$d: {}}
            """;

    private final List<TestEngine> engines = new ArrayList<>();
    private final List<Lab> nodes = new ArrayList<>();
    private TestNetwork net;

    @AfterEach
    void close() throws IOException {
        for (Lab lab : nodes) {
            lab.killWithTasks();
            TempDirectory.remove(lab.dir());
        }
        for (TestEngine engine : engines) {
            engine.close();
        }
        if (net != null) {
            net.close();
        }
    }

    @Test
    void stackKeepsItsContainersAndIsServedAtEveryStep() throws IOException {
        String released = ReleasedJar.of(ReleasedJar.LAST);
        String old = "0.4.0";
        form(released);
        deploy(1);
        List<String> containers = containers();
        int leader = leader();
        int first = (leader + 1) % HOSTS;
        int second = (leader + 2) % HOSTS;

        install(first, THIS);
        awaitVersions(first, Map.of(leader, old, first, NEW, second, old));
        nodes.get(first).docker("network", "create", "-d", "overlay", "--opt", "encrypted",
                "secret").ok();
        install(first, released);
        install(first, THIS);
        install(second, THIS);
        install(leader, released);
        awaitVersions(first, Map.of(leader, old, first, NEW, second, NEW));
        assertEquals(containers, containers());

        assertKeepsItsAbilities(leader, nodes.get(first));
        deploy(2);
        containers = containers();
        install(leader, THIS);
        awaitServed(2);
        awaitVersions(first, Map.of());
        assertEquals(containers, containers());
    }

    /// A node of the last release gets a task with a setting of the host and an encrypted network,
    /// and serves a command for its container that arrives at a manager of this version.
    private void assertKeepsItsAbilities(int host, Lab manager) throws IOException {
        manager.swarm("service", "create", "-d", "--name", "able", "--network", "secret", "--label",
                "swarm.shm-size=128m", "--constraint", "node.hostname==node" + (host + 1),
                "busybox:lab", "sleep", "100000").ok();
        Lab.await("the task runs", () ->
                manager.swarm("service", "ps", "able", "--format", "{{.CurrentState}}").ok().text()
                        .startsWith("Running"));
        String container = engines.get(host).docker("ps", "-qf", "name=able").ok().text();
        assertTrue(manager.docker("exec", container, "grep", "/dev/shm", "/proc/mounts").ok().out()
                .contains("size=131072k"));
    }

    @Tag("soak")
    @Test
    void stackOfTheFirstReleaseWithNetworksIsUpgradedToo() throws IOException {
        String released = ReleasedJar.of("023258c");
        String old = "0.1";
        form(released);
        deploy(1);
        List<String> containers = containers();
        int leader = leader();
        int first = (leader + 1) % HOSTS;
        int second = (leader + 2) % HOSTS;

        install(first, THIS);
        awaitVersions(first, Map.of(leader, old, first, NEW));
        install(first, released);
        install(first, THIS);
        install(second, THIS);
        install(leader, released);
        awaitVersions(first, Map.of(leader, old, first, NEW, second, NEW));
        assertTrue(nodes.get(first).swarm("node", "inspect", "--pretty", "self").ok().out()
                .contains("Swarm Version:\t\t" + NEW + "\n"));
        assertEquals(containers, containers());

        assertTrue(nodes.get(first).swarm("update", "--port-forwarding", "kernel").err()
                .contains("older version"));
        assertTrue(nodes.get(first).docker("network", "create", "-d", "overlay", "--opt",
                "encrypted", "secret").err().contains("older version"));

        deploy(2);
        containers = containers();
        install(leader, THIS);
        awaitServed(2);
        awaitVersions(first, Map.of());
        awaitKernel(nodes.get(first));
        assertEquals(containers, containers());
    }

    /// The kernel takes over only when it is asked to: it passes by rules that close a port.
    private void awaitKernel(Lab manager) throws IOException {
        List<String> client = net.addStranger(TrafficLab.CLIENT);
        String ask = "timeout 2 busybox wget -qO- http://" + net.address(2) + ":8091/word";
        net.sh(2, "iptables -A INPUT -p tcp --dport 8091 -j DROP");
        assertEquals("", TestNetwork.sh(client, ask).text());
        assertTrue(manager.swarm("status").out().contains("--port-forwarding kernel"));
        manager.swarm("update", "--port-forwarding", "kernel").ok();
        Lab.await("the kernel forwards", () -> TestNetwork.sh(client, ask).text().equals("secret"));
    }

    private void form(String jar) throws IOException {
        net = TestNetwork.of(HOSTS);
        for (int host = 0; host < HOSTS; host++) {
            engines.add(TestEngine.start(net, host));
            nodes.add(Lab.ofContainers(engines.getLast().host()));
            nodes.getLast().install(jar);
            start(host);
        }
        Lab first = nodes.getFirst();
        // A daemon of the old release does not announce its restart, and may start slowly.
        first.docker("swarm", "init", "--advertise-addr", net.address(0), "--dispatcher-heartbeat",
                "20s").ok();
        String token = first.docker("swarm", "join-token", "-q", "manager").ok().text();
        for (Lab other : nodes.subList(1, HOSTS)) {
            other.docker("swarm", "join", "--token", token, net.address(0)).ok();
        }
        awaitReady();
    }

    private void start(int host) throws IOException {
        nodes.get(host).start(net.on(host), "--hostname", "node" + (host + 1));
    }

    private void deploy(int number) throws IOException {
        Lab first = nodes.getFirst();
        Files.writeString(first.dir().resolve("word"), "secret");
        Path file = Files.writeString(first.dir().resolve("stack.yml"), STACK.formatted(number));
        first.docker("stack", "deploy", "--resolve-image", "never", "-c", file.toString(), "demo")
                .ok();
        awaitServed(number);
    }

    /// Ends a node's daemon and starts one of another version, while clients of the others write.
    private void install(int host, String jar) throws IOException {
        BackgroundWriters writers = new BackgroundWriters(List.of(nodes.get((host + 1) % HOSTS)));
        try (writers) {
            writers.awaitMore();
            nodes.get(host).stop();
            writers.awaitMore();
        }
        assertEquals(List.of(), writers.failures());
        nodes.get(host).install(jar);
        start(host);
        awaitReady();
        awaitServed(1);
    }

    /// Waits until the server answers on each host: at the published port, and by its name.
    private void awaitServed(int number) throws IOException {
        for (int host = 0; host < HOSTS; host++) {
            List<String> port = new ArrayList<>(net.on(host));
            port.addAll(List.of("timeout", "5", "busybox", "wget", "-qO-",
                    "http://127.0.0.1:809" + number + "/word"));
            Lab.await("the port answers on host " + host,
                    () -> CommandResult.run(Map.of(), port).text().equals("secret"));
            TestEngine engine = engines.get(host);
            Lab.await("the client is answered on host " + host, () -> engine.docker("exec",
                    engine.docker("ps", "-qf", "name=client" + number).ok().text(), "timeout", "5",
                    "wget", "-qO-", "http://server" + number + "/word").text().equals("secret"));
        }
    }

    private List<String> containers() throws IOException {
        List<String> running = new ArrayList<>();
        for (TestEngine engine : engines) {
            running.addAll(engine.docker("ps", "-q").ok().lines());
        }
        return running;
    }

    /// Returns the nodes by host, as one of them shows them; empty if it has no answer.
    private TreeMap<Integer, Json.Obj> shown(int asked) throws IOException {
        TreeMap<Integer, Json.Obj> shown = new TreeMap<>();
        try (ApiClient api = new ApiClient(nodes.get(asked))) {
            for (Json node : api.read("/nodes").json().asArr()) {
                String name = node.asObj().obj("Description").str("Hostname");
                if (!name.isEmpty()) {
                    shown.put(Integer.parseInt(name.substring("node".length())) - 1, node.asObj());
                }
            }
        }
        return shown;
    }

    private int leader() throws IOException {
        return shown(0).entrySet().stream()
                .filter(node -> node.getValue().obj("ManagerStatus").bool("Leader"))
                .findFirst().orElseThrow().getKey();
    }

    /// Waits until each manager shows all as ready. A manager that answers has the log.
    private void awaitReady() throws IOException {
        for (int host = 0; host < HOSTS; host++) {
            int asked = host;
            Lab.await("all nodes are ready", () -> shown(asked).values().stream().filter(node ->
                    node.obj("Status").str("State").equals("ready") && node.obj("ManagerStatus")
                    .str("Reachability").equals("reachable")).count() == HOSTS);
        }
    }

    private void awaitVersions(int asked, Map<Integer, String> expected) throws IOException {
        Lab.await("the versions are " + expected, () -> {
            TreeMap<Integer, String> versions = new TreeMap<>();
            shown(asked).forEach((host, node) -> node.obj("Description").find("SwarmVersion")
                    .ifPresent(version -> versions.put(host, version.asStr())));
            return versions.equals(expected);
        });
    }
}
