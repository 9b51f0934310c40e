package e2e.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.ApiClient;
import e2e.CommandResult;
import e2e.Lab;
import e2e.TestCluster;
import e2e.TestEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import swarm.http.ClientResponse;
import swarm.http.Endpoint;
import swarm.http.Headers;
import swarm.http.HttpClient;
import swarm.http.Request;
import swarm.http.Timeouts;
import swarm.io.engine.docker.DockerEngine;

/// What Docker's clients and the tools around them do with networks, on a manager and a worker. The
/// service `web` runs on the manager, on the attachable network `front`.
class ClientsSlow {
    private static final String IDLE = " --init busybox:lab sleep 100000";
    private static final String IDS =
            " --format '{{range .NetworkSettings.Networks}}{{.NetworkID}}{{end}}' ";
    private static final String BY_NAME = "{\"network\":[\"front\"]}";
    private static final String STACK = """
            version: "3.8"
            services:
              dns: &server
                image: busybox:lab
                command: sh -c 'mkdir /www; echo lan >/www/index.html; exec httpd -f -h /www'
                networks: [lan, front]
                stop_grace_period: 1s
                deploy: {mode: global, restart_policy: {delay: 1s}}
              only:
                <<: *server
                networks: [lan]
                ports: ["8098:80"]
                deploy: {placement: {constraints: [node.role==worker]}, restart_policy: {delay: 1s}}
            networks: {lan: {external: true}, front: {external: true}}
            """;

    private static TestCluster cluster;
    static Lab manager;
    static Lab worker;
    private static String front;

    @BeforeAll static void formSwarm() throws IOException {
        cluster = TestCluster.onEngines(1, 1);
        manager = cluster.node(0);
        worker = cluster.node(1);
        front = docker(manager, "network create -d overlay --attachable front");
        docker(manager, "service create -d --name web --no-resolve-image --tty --network front "
                + "--constraint node.role==manager busybox:lab "
                + "sh -c 'mkdir /www; echo web >/www/index.html; exec httpd -f -h /www'");
        Lab.await("the task runs", () -> cluster.runningTasks(0).size() == 1);
    }

    @AfterAll static void close() throws IOException {
        if (cluster != null) {
            cluster.close();
        }
    }

    private static CommandResult attempt(Lab node, String line) throws IOException {
        return node.with("sh", "-c", "docker -H " + node.host() + " " + line);
    }

    static String docker(Lab node, String line) throws IOException {
        return attempt(node, line).ok().text();
    }

    static boolean finds(Lab node, String container, String name) throws IOException {
        return attempt(node, "exec " + container + " ping -c1 -W1 " + name).status() == 0;
    }

    static String web() throws IOException {
        return cluster.engine(0).container("web");
    }

    @Test void networkHasOneIdInEveryAnswerAndFilter() throws IOException {
        for (Lab node : List.of(manager, worker)) {
            String id = docker(node, "run -d --name same --network " + front + IDLE);
            assertEquals(front, docker(node, "inspect" + IDS + "same"));
            assertTrue(docker(node, "ps --no-trunc -q -f network=" + front.substring(0, 12))
                    .contains(id));
            assertEquals(id, docker(node, "ps --no-trunc -q -f is-task=false -f name=same "
                    + "-f network=" + front));
            try (ApiClient api = new ApiClient(node)) {
                for (String target : List.of("/containers/json", "/system/df",
                        "/containers/json?filters=" + Request.escaped(BY_NAME))) {
                    assertTrue(api.read(target).ok().text().contains("\"NetworkID\":\"" + front),
                            target);
                }
                assertTrue(docker(node, "network inspect " + front).contains(id));
                docker(node, "network disconnect " + front + " same");
                api.ask("POST", "/networks/" + front + "/connect", """
                        {"Container":"same","EndpointConfig":{"NetworkID":"%s"}}"""
                        .formatted(front)).ok();
            }
            assertEquals(front + " overlay", docker(node, "events --since 1 --until 0s -f network="
                    + front + " -f event=disconnect --format '{{.Actor.ID}} "
                    + "{{.Actor.Attributes.type}}' | sort -u"));
            docker(node, "rm -f same");
        }
        docker(manager, "service create -d --name far --no-resolve-image --network front "
                + "--constraint node.role==worker" + IDLE);
        Lab.await("the task is found", () -> attempt(manager, "inspect far.1").status() == 0
                && docker(manager, "inspect -f {{.State.Running}} far.1").equals("true"));
        assertEquals(front, docker(manager, "inspect" + IDS + "far.1"));
        docker(manager, "service rm far");
    }

    @Test void runningContainerIsConnectedAndKeepsItsOwnNames() throws IOException {
        docker(worker, "network create own");
        docker(worker, "run -d --name neighbour --network own" + IDLE);
        docker(worker, "run -d --name late --network own" + IDLE);
        String resolver = docker(worker, "exec late cat /etc/resolv.conf");
        docker(worker, "network connect --alias other front late");
        Lab.await("it finds the service", () -> attempt(worker, "exec late wget -qO- http://web/")
                .text().equals("web"));
        assertTrue(finds(worker, "late", "neighbour"));
        assertTrue(finds(manager, web(), "late") && finds(manager, web(), "other"));
        docker(worker, "rename late later");
        Lab.await("it has its new name", () -> finds(manager, web(), "later"));
        docker(worker, "network disconnect front later");
        assertEquals(resolver, docker(worker, "exec later cat /etc/resolv.conf"));
        assertFalse(docker(manager, "network inspect --verbose front").contains("later"));
        docker(worker, "rm -f later neighbour");
    }

    /// The engine forwards a container's ports to the network of its gateway. Before version 28
    /// that is always the first by name.
    @Test void runningContainerKeepsItsGatewayIfTheEngineHasPriorities() throws IOException {
        docker(worker, "network create proxies");
        docker(worker, "run -d --name proxy -p 8097:80 --network proxies" + IDLE);
        String route = "exec proxy ip route | grep default";
        String before = docker(worker, route);
        docker(worker, "network connect front proxy");
        String api = docker(worker, "version -f {{.Server.APIVersion}}");
        assertEquals(api.compareTo("1.48") >= 0, docker(worker, route).equals(before));
        docker(worker, "rm -f proxy");
    }

    @Test void containerFindsNamesAfterItHasLeftItsFirstNetwork() throws IOException {
        docker(manager, "network create -d overlay --attachable first");
        docker(worker, "run -d --name moved --network first" + IDLE);
        docker(worker, "network connect front moved");
        docker(worker, "network disconnect first moved");
        docker(manager, "network rm first");
        Lab.await("the node has dropped the network", () ->
                cluster.engine(1).docker("network", "inspect", "first").status() != 0);
        Lab.await("it finds the service", () -> finds(worker, "moved", "tasks.web"));
        docker(worker, "rm -f moved");
    }

    /// Terraform's provider creates, connects and starts.
    @Test void createdContainerFindsServicesInEachRunAndFreesItsAddress() throws IOException {
        docker(manager, "network create -d overlay --attachable side");
        docker(worker, "create --name early busybox:lab sh -c 'until grep -q swarm "
                + "/etc/resolv.conf; do sleep 0.1; done; wget -qO- http://web/'");
        for (String network : List.of("front", "front", "side")) {
            docker(worker, "network connect " + network + " early");
        }
        for (int run = 0; run < 2; run++) {
            assertEquals("web", docker(worker, "start -a early"));
        }
        assertNotEquals(0, attempt(manager, "network rm side").status());
        cluster.engine(1).docker("rm", "early").ok();
        Lab.await("its address is released", () ->
                attempt(manager, "network rm side").status() == 0);
    }

    /// The agent's next list would come too late for a program that looks up a name at its start.
    /// No agent knows this container.
    @Test void nameServerIsAddedWhenTheEngineWritesTheFile(@TempDir Path files) throws IOException {
        TestEngine own = cluster.engine(0);
        own.docker("create", "--name", "watched", "--init", "busybox:lab", "sleep", "100000").ok();
        own.docker("network", "connect", "front", "watched").ok();
        try (DockerEngine engine = new DockerEngine(socket(own.host()), "none", files, files);
                ApiClient api = new ApiClient(own.host())) {
            engine.networks().adjust(api.read("/containers/watched/json").json().asObj());
            own.docker("start", "watched").ok();
            Lab.await("it finds the service", () -> finds(manager, "watched", "tasks.web"));
        }
        own.docker("rm", "-f", "watched").ok();
    }

    private static Endpoint socket(String host) {
        return Endpoint.unix(host.replace("unix://", ""));
    }

    @Test void stackUsesAMacvlanNetworkWithTheSettingsOfEachNode(@TempDir Path files)
            throws IOException {
        String config = "network create --config-only -o parent=eth0 --subnet 192.0.2.0/24 "
                + "--gateway 192.0.2.1 --ip-range 192.0.2.%s settings";
        docker(manager, config.formatted("10/32"));
        assertFalse(docker(manager, "network prune -f").contains("settings"));
        String lan = manager.swarm("network", "create", "-d", "macvlan", "--scope", "swarm",
                "--attachable", "--config-from", "settings", "lan").ok().text();
        docker(manager, "stack deploy -d --resolve-image never -c "
                + Files.writeString(files.resolve("stack.yml"), STACK) + " home");
        Lab.await("the worker says what it lacks", () -> docker(manager,
                "stack ps --no-trunc home").contains("has no configuration network settings"));
        docker(worker, config.formatted("20/30"));
        Lab.await("all tasks run", () -> docker(manager, "stack services --format {{.Replicas}} "
                + "home").equals("2/2\n1/1"));
        Lab.await("the port answers", () -> cluster.net().sh(0,
                "timeout 5 busybox wget -qO- http://127.0.0.1:8098/ || true").equals("lan"));
        String task = cluster.engine(0).container("home_dns");
        assertEquals("lan\nweb", docker(manager, "exec " + task
                + " wget -qO- http://192.0.2.20/ http://web/"));
        assertEquals("lan", docker(worker, "run --rm --network " + lan
                + " busybox:lab wget -qO- http://192.0.2.10/"));
        for (Lab node : List.of(manager, worker)) {
            assertEquals(lan + " macvlan swarm", docker(node, "network ls --no-trunc -f name=lan "
                    + "--format '{{.ID}} {{.Driver}} {{.Scope}}'"));
        }
        assertNotEquals(0, attempt(manager, "network rm lan").status());
        docker(manager, "stack rm home");
        docker(manager, "network rm lan");
        Lab.await("the worker's engine has removed it", () -> !cluster.engine(1)
                .docker("network", "ls").ok().text().contains("macvlan"));
    }

    @Test void logsOfATerminalAreARawStream() throws IOException {
        HttpClient http = new HttpClient(socket(manager.host()), Timeouts.NONE, 0);
        try (ClientResponse logs = http.send(
                new Request("GET", "/services/web/logs?stdout=1", Headers.NONE), new byte[0])) {
            assertEquals("application/vnd.docker.raw-stream",
                    logs.response().headers().value("Content-Type"));
        }
    }
}
