package e2e.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.ApiClient;
import e2e.CommandResult;
import e2e.DockerSwarm;
import e2e.Lab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import run.TestPaths;
import swarm.json.Json;

/// Docker's own swarm on three hosts moves to this program by the steps of the manual, and back.
/// The services use `dnsrr`, because Docker's virtual addresses need IPVS. Prints the time without
/// service.
class MoveSoak {
    private static final int HOSTS = 3;
    private static final String SHOP = """
            version: "3.8"
            services:
              db:
                image: postgres:lab
                stop_signal: SIGINT
                networks: {back: {aliases: [sql]}}
                ports: [{target: 5432, published: 5432, mode: host}]
                volumes: ["rows:/data"]
                deploy: {endpoint_mode: dnsrr}
              web:
                image: built:lab
                command: sleep 100000
                stop_signal: SIGKILL
                environment: {COLOUR: blue}
                networks: [back]
                secrets: [{source: key, mode: 0440, uid: "7"}]
                configs: [{source: page, target: /page}]
                healthcheck: {test: "true", interval: 1s}
                ulimits: {nofile: 2000}
                cap_drop: [NET_RAW]
                logging: {driver: json-file, options: {max-size: 1m}}
                deploy:
                  endpoint_mode: dnsrr
                  labels: {team: a}
                  resources: {limits: {memory: 64M}}
                  restart_policy: {condition: any, delay: 1s}
                  update_config: {parallelism: 2, order: start-first}
                  placement: {constraints: [node.labels.zone==east]}
            networks: {back: {attachable: true, labels: {tier: back}}}
            volumes: {rows: {}}
            secrets: {key: {file: ./key}}
            configs: {page: {file: ./page}}
            """;
    private static final String TOOLS = """
            version: "3.8"
            services:
              agent:
                image: busybox:lab
                command: sleep 100000
                stop_signal: SIGKILL
                networks: [outside]
                deploy: {mode: global, endpoint_mode: dnsrr}
              queue:
                image: busybox:lab
                command: sleep 100000
                stop_signal: SIGKILL
                volumes: ["part:/data"]
                deploy: {replicas: 2, endpoint_mode: dnsrr}
            networks: {outside: {external: true, name: host}}
            volumes: {part: {name: "part-{{.Task.Slot}}"}}
            """;
    private static final int TASKS = 8;

    private final List<Lab> labs = new ArrayList<>();
    private final byte[] key = new byte[100_000];
    private DockerSwarm docker;
    private String programs;
    private Path dir;

    @Test void swarmMovesInAndBack() throws IOException {
        programs = PostgresSoak.programs();
        try (DockerSwarm started = DockerSwarm.of(HOSTS - 1)) {
            docker = started;
            try {
                for (int host = 0; host < HOSTS; host++) {
                    labs.add(Lab.ofContainers(docker.host(host)));
                    labs.getLast().start(docker.net().on(host), "--hostname", "node" + (host + 1));
                }
                dir = labs.getFirst().dir();
                fill();
                assertRefusalsPointToTheManual();
                assertInterruptLeavesNothing();
                moveInAndBack();
            } finally {
                for (Lab lab : labs) {
                    lab.close();
                }
            }
        }
    }

    private void moveInAndBack() throws IOException {
        String theirs = docker.host(0);
        String ours = labs.getFirst().host();
        TreeMap<String, String> objects = objects(theirs);
        TreeMap<String, String> places = places(theirs);
        run(theirs, "network", "create", "-d", "overlay", "--ipv6", "--subnet=fd00:7::/64", "v6");
        String warnings = move(theirs, "export").ok().err();
        assertTrue(warnings.contains("cannot create network v6: "), warnings);
        run(theirs, "network", "rm", "v6");
        assertEquals("", move(theirs, "export").ok().err());
        assertNoReader();

        long begun = System.nanoTime();
        leave(theirs, docker::host);
        labs.getFirst().swarm("init", "--advertise-addr", docker.net().address(0)).ok();
        String token = labs.getFirst().swarm("join-token", "-q", "worker").ok().text();
        for (int host = 1; host < HOSTS; host++) {
            assertTrue(host == 1
                    || move(ours, "import").err().contains("host node3 has not joined yet"));
            labs.get(host).swarm("join", "--token", token, docker.net().address(0)).ok();
        }
        warnings = move(ours, "import").ok().err();
        assertTrue(warnings.contains("shop_web runs this node's built:lab"), warnings);
        awaitService(ours, begun);
        assertEquals(places, places(ours));
        assertFalse(move(ours, "import").ok().out().contains("Created"));
        assertDeployRestartsNothing(ours, true);

        move(ours, "export").ok();
        begun = System.nanoTime();
        leave(ours, host -> labs.get(host).host());
        docker.form();
        Lab.await("Docker's nodes are ready", () -> run(theirs, "node", "ls", "--format",
                "{{.Status}}").lines().filter("Ready"::equals).count() == HOSTS);
        warnings = move(theirs, "import").ok().err();
        assertTrue(warnings.contains("service tools_queue has on"), warnings);
        awaitService(theirs, begun);
        assertEquals(objects, objects(theirs));
        assertDeployRestartsNothing(theirs, false);
    }

    /// Leaves the database on the last host, an empty volume of its name on the others, and a gap
    /// in the slots of `queue`.
    private void fill() throws IOException {
        String api = docker.host(0);
        new Random(1).nextBytes(key);
        Files.write(dir.resolve("key"), key);
        Files.writeString(dir.resolve("page"), "hello");
        Files.writeString(dir.resolve("shop"), SHOP);
        Files.writeString(dir.resolve("tools"), TOOLS);
        CommandResult.run("sh", "-euc", PostgresSoak.IMAGE, "image", programs, dir.toString(),
                docker.host(2)).ok();
        for (int host = 0; host < 2; host++) {
            shell(docker.host(2),
                    "docker save postgres:lab | docker -H " + docker.host(host) + " load");
        }
        labs.getFirst().shell("printf 'FROM busybox:lab\\nENV A=1\\n' | DOCKER_BUILDKIT=0 docker "
                + "build -t built:lab -").ok();
        run(api, "node", "update", "--label-add", "zone=east", "--availability", "pause", "node1");
        run(api, "node", "update", "--availability", "pause", "node2");
        deploy(api, "shop");
        Lab.await("the database answers", () -> sql("SELECT 1").status() == 0);
        sql("CREATE TABLE rows AS SELECT generate_series(1, 1000)").ok();
        for (int host = 0; host < 2; host++) {
            run(docker.host(host), "volume", "create", "shop_rows");
            run(api, "node", "update", "--availability", "active", "node" + (host + 1));
        }
        run(api, "service", "create", "-d", "--name", "fixed", "--no-resolve-image",
                "--stop-signal", "KILL", "--constraint", "node.id == " + run(api, "node", "inspect",
                        "-f", "{{.ID}}", "node2"), "busybox:lab", "sleep", "100000");
        run(api, "node", "update", "--availability", "pause", "node1");
        run(api, "node", "update", "--availability", "pause", "node2");
        deploy(api, "tools");
        awaitQueue(api, 2);
        run(api, "node", "update", "--availability", "active", "node1");
        run(api, "node", "update", "--availability", "active", "node2");
        run(api, "service", "scale", "-d", "tools_queue=3");
        awaitQueue(api, 3);
        run(api, "service", "scale", "-d", "tools_queue=2");
        awaitQueue(api, 2);
        awaitService(api, System.nanoTime());
        assertTrue(places(api).containsKey("tools_queue.3"), places(api).toString());
    }

    private void awaitQueue(String api, int replicas) throws IOException {
        Lab.await("the queue has " + replicas + " tasks", () -> run(api, "service", "ls", "-f",
                "name=tools_queue", "--format", "{{.Replicas}}").equals(replicas + "/" + replicas));
    }

    private void assertRefusalsPointToTheManual() throws IOException {
        String token = run(docker.host(0), "swarm", "join-token", "-q", "worker");
        String manager = docker.net().address(0);
        try (Lab spare = Lab.ofProcesses().start(docker.net().on(1))) {
            for (CommandResult refused : List.of(
                    labs.getFirst().swarm("init", "--advertise-addr", manager),
                    labs.get(1).swarm("join", "--token", token, manager),
                    spare.swarm("join", "--token", token, manager))) {
                assertTrue(refused.err().contains("MOVING FROM DOCKER"), refused.err());
            }
        }
    }

    private void assertInterruptLeavesNothing() throws IOException {
        CommandResult result = labs.getFirst().shell("""
                cd "$TMPDIR"; echo word > word
                '%s' -jar '%s' export file < word -H "$DOCKER_HOST" & export=$!
                until docker service ls | grep -q swarm-export; do kill -0 $export; done
                kill $export; wait $export
                """.formatted(Lab.java(), TestPaths.jar()));
        assertEquals(130, result.status(), result.err());
        assertFalse(Files.exists(dir.resolve("file")));
        assertNoReader();
    }

    private void assertNoReader() throws IOException {
        String all = labs.getFirst().shell("docker service ls; docker ps -a; docker images").out();
        assertFalse(all.contains("swarm-export") || all.contains("<none>"), all);
    }

    private interface Sockets {
        String of(int host);
    }

    private void leave(String manager, Sockets sockets) throws IOException {
        shell(manager, "docker service rm $(docker service ls -q)");
        for (int host = 0; host < HOSTS; host++) {
            String engine = docker.host(host);
            Lab.await("the tasks have ended", () -> run(engine, "ps", "-q").isEmpty());
        }
        for (int host = HOSTS - 1; host >= 0; host--) {
            run(sockets.of(host), "swarm", "leave", "--force");
        }
    }

    /// Waits until all tasks run, and checks the rows, the files, and a name on the network.
    private void awaitService(String api, long begun) throws IOException {
        try {
            Lab.await("all tasks run", () -> tasks(api).size() == TASKS);
        } catch (AssertionError late) {
            throw new AssertionError(shell(api, "docker service ps --no-trunc $(docker service ls "
                    + "-q)") + labs.getFirst().logTail(), late);
        }
        Lab.await("the database answers", () -> sql("SELECT 1").status() == 0);
        System.out.println("without service: " + (System.nanoTime() - begun) / 1_000_000 + " ms");
        assertEquals("1000", sql("SELECT count(*) FROM rows").ok().text());
        String web = run(docker.host(0), "ps", "-qf", "name=shop_web");
        assertEquals(Base64.getEncoder().encodeToString(key),
                run(docker.host(0), "exec", web, "base64", "/run/secrets/key").replace("\n", ""));
        assertEquals("hello", run(docker.host(0), "exec", web, "cat", "/page"));
        Lab.await("the database has its alias", () -> CommandResult.run("docker", "-H",
                docker.host(0), "exec", web, "nc", "-w1", "sql", "5432", "-e", "true")
                .status() == 0);
    }

    /// A later update proves that the orchestrator has seen the deployment.
    private void assertDeployRestartsNothing(String api, boolean ours) throws IOException {
        TreeSet<String> before = new TreeSet<>(tasks(api).keySet());
        for (String stack : List.of("shop", "tools")) {
            deploy(api, stack);
            if (ours) {
                labs.getFirst().swarm("stack", "deploy", "-c", dir + "/" + stack, stack).ok();
            }
        }
        run(api, "service", "scale", "-d", "fixed=2");
        Lab.await("the new task runs", () -> tasks(api).size() > TASKS);
        run(api, "service", "scale", "-d", "fixed=1");
        Lab.await("the new task has ended", () -> tasks(api).size() == TASKS);
        assertEquals(before, tasks(api).keySet());
        assertEquals("", shell(api, "docker service inspect -f '{{if .UpdateStatus}}{{json .}}"
                + "{{end}}' $(docker service ls -q)").strip());
    }

    private String shell(String api, String script) throws IOException {
        return labs.getFirst().shell("export DOCKER_HOST=" + api + "; " + script).ok().out();
    }

    private void deploy(String api, String stack) throws IOException {
        run(api, "stack", "deploy", "-c", dir + "/" + stack, stack);
    }

    private CommandResult move(String api, String command) throws IOException {
        return labs.getFirst().shell("echo word | swarm -H " + api + " " + command + " " + dir
                + "/file");
    }

    /// Returns the running tasks by their ids.
    private static TreeMap<String, Json.Obj> tasks(String api) throws IOException {
        TreeMap<String, Json.Obj> running = new TreeMap<>();
        list(api, "/tasks").stream().filter(task -> task.str("DesiredState").equals("running")
                && task.obj("Status").str("State").equals("running"))
                .forEach(task -> running.put(task.str("ID"), task));
        return running;
    }

    /// Returns the host of each numbered slot.
    private static TreeMap<String, String> places(String api) throws IOException {
        TreeMap<String, String> names = names(api);
        TreeMap<String, String> places = new TreeMap<>();
        tasks(api).values().stream().filter(task -> task.num("Slot") > 0).forEach(task ->
                places.put(names.get(task.str("ServiceID")) + "." + task.num("Slot"),
                        names.get(task.str("NodeID"))));
        return places;
    }

    private static TreeMap<String, String> names(String api) throws IOException {
        TreeMap<String, String> names = new TreeMap<>();
        for (String kind : List.of("/nodes", "/services", "/secrets", "/configs", "/networks")) {
            list(api, kind).forEach(its -> names.put(its.str("ID") + its.str("Id"), its.str("Name")
                    + its.obj("Spec").str("Name") + its.obj("Description").str("Hostname")));
        }
        return names;
    }

    /// Returns the specs in Docker's swarm, with names in place of ids. The import adds a
    /// constraint, and a deployment on this swarm the platform of an image that was built.
    private static TreeMap<String, String> objects(String api) throws IOException {
        TreeMap<String, String> names = names(api);
        TreeMap<String, String> objects = new TreeMap<>();
        for (String kind : List.of("/nodes", "/services", "/secrets", "/configs")) {
            list(api, kind).forEach(its -> objects.put(names.get(its.str("ID")),
                    its.obj("Spec").text()));
        }
        list(api, "/networks").stream().filter(its -> its.str("Scope").equals("swarm"))
                .map(its -> its.without("Created").without("Options"))
                .forEach(its -> objects.put(its.str("Name"), its.text()));
        objects.replaceAll((_, spec) -> Pattern.compile("\\b[0-9a-z]{25}\\b").matcher(spec)
                .replaceAll(id -> names.getOrDefault(id.group(), "host"))
                .replace("\"Constraints\":[\"node.hostname==node3\"]", "")
                .replaceAll(",?\"Platforms\":\\[.*?]", ""));
        return objects;
    }

    private static List<Json.Obj> list(String api, String path) throws IOException {
        try (ApiClient client = new ApiClient(api)) {
            return client.list(path);
        }
    }

    private static String run(String api, String... args) throws IOException {
        List<String> command = new ArrayList<>(List.of("docker", "-H", api));
        command.addAll(List.of(args));
        return CommandResult.run(Map.of(), command).ok().text();
    }

    /// Asks the database on whichever host it runs.
    private CommandResult sql(String statement) throws IOException {
        List<String> command = new ArrayList<>(docker.net().on(0));
        command.addAll(List.of("env", "PGUSER=postgres", "PGCONNECT_TIMEOUT=2", "PGHOST="
                + docker.net().address(0) + "," + docker.net().address(1) + ","
                + docker.net().address(2), programs + "/psql", "-XAtc", statement));
        return CommandResult.run(Map.of(), command);
    }
}
