package e2e.upgrade;

import e2e.ApiClient;
import e2e.CommandResult;
import e2e.Lab;
import e2e.TempDirectory;
import e2e.TestEngine;
import e2e.TestNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import run.TestPaths;
import swarm.json.Json;

/// Managers of an earlier release, each with an engine, and a stack with a network, a secret and
/// two published ports: one serves the secret, the next returns what it receives.
abstract class StackHosts {
    static final String THIS = TestPaths.jar();
    static final int HOSTS = 3;
    /// The names of the network and the service end with a parameter, which is in the ports too.
    private static final String STACK = """
            version: "3.8"
            services:
              server%1$d:
                image: busybox:lab
                command: sh -c 'nc -ll -p 81 -e cat & exec httpd -f -h /run/secrets'
                networks: [inner%1$d]
                ports: ["80%1$d0:80", "80%1$d1:81"]
                secrets: [{source: word, target: index.html}]
                deploy: {placement: {constraints: [node.hostname==node%1$d]}}
              client%1$d:
                image: busybox:lab
                command: sleep 100000
                networks: [inner%1$d]
                deploy: {mode: global}
            secrets: {word: {file: ./word}}
            networks: {inner%1$d: {}}
            """;

    final List<TestEngine> engines = new ArrayList<>();
    final List<Lab> nodes = new ArrayList<>();
    TestNetwork net;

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

    void form(String jar) throws IOException {
        form(jar, 0);
    }

    TestEngine startEngine(int host) throws IOException {
        return TestEngine.start(net, host);
    }

    /// Like `form(jar)`, with workers on further hosts.
    void form(String jar, int workers) throws IOException {
        net = TestNetwork.of(HOSTS + workers);
        for (int host = 0; host < HOSTS + workers; host++) {
            engines.add(startEngine(host));
            nodes.add(Lab.ofContainers(engines.getLast().host()));
            nodes.getLast().install(jar);
            start(host);
        }
        Lab first = nodes.getFirst();
        first.docker("swarm", "init", "--advertise-addr", net.address(0)).ok();
        for (int host = 1; host < nodes.size(); host++) {
            String role = host < HOSTS ? "manager" : "worker";
            String token = first.docker("swarm", "join-token", "-q", role).ok().text();
            nodes.get(host).docker("swarm", "join", "--token", token, net.address(0)).ok();
        }
        awaitReady();
    }

    void start(int host) throws IOException {
        nodes.get(host).start(net.on(host), "--hostname", "node" + (host + 1));
    }

    void deploy(int number) throws IOException {
        Lab first = nodes.getFirst();
        Files.writeString(first.dir().resolve("word"), "secret");
        Path file = Files.writeString(first.dir().resolve("stack.yml"), STACK.formatted(number));
        first.docker("stack", "deploy", "--resolve-image", "never", "-c", file.toString(), "demo")
                .ok();
        awaitServed(number);
    }

    /// Waits until the server answers on each host: at the published port, and by its name.
    void awaitServed(int number) throws IOException {
        for (int host = 0; host < HOSTS; host++) {
            List<String> port = new ArrayList<>(net.on(host));
            port.addAll(List.of("timeout", "5", "busybox", "wget", "-qO-",
                    "http://127.0.0.1:80" + number + "0"));
            Lab.await("the port answers on host " + host,
                    () -> CommandResult.run(Map.of(), port).text().equals("secret"));
            TestEngine engine = engines.get(host);
            Lab.await("the client is answered on host " + host, () -> engine.docker("exec",
                    engine.docker("ps", "-qf", "name=client" + number).ok().text(), "timeout", "5",
                    "wget", "-qO-", "http://server" + number).text().equals("secret"));
        }
    }

    List<String> containers() throws IOException {
        List<String> running = new ArrayList<>();
        for (TestEngine engine : engines) {
            running.addAll(engine.docker("ps", "-q").ok().lines());
        }
        return running;
    }

    /// Returns the nodes by host, as one of them shows them; empty if it has no answer.
    TreeMap<Integer, Json.Obj> shown(int asked) throws IOException {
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

    int leader() throws IOException {
        return shown(0).entrySet().stream()
                .filter(node -> node.getValue().obj("ManagerStatus").bool("Leader"))
                .findFirst().orElseThrow().getKey();
    }

    /// Waits until each manager shows all as ready. A manager that answers has the log.
    void awaitReady() throws IOException {
        for (int host = 0; host < HOSTS; host++) {
            int asked = host;
            Lab.await("all nodes are ready", () -> shown(asked).values().stream().filter(node ->
                    node.obj("Status").str("State").equals("ready") && node.obj("ManagerStatus")
                    .str("Reachability").equals("reachable")).count() == HOSTS);
        }
    }
}
