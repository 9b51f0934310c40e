package e2e.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestCluster;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import run.TestPaths;
import swarm.core.agent.ContainerLabels;
import swarm.http.ByteStream;
import swarm.http.ClientResponse;
import swarm.http.Endpoint;
import swarm.http.Headers;
import swarm.http.HttpClient;
import swarm.http.Request;
import swarm.http.Timeouts;
import swarm.io.engine.docker.DockerEngine;
import swarm.node.exec.ContainerServer;

/// The docker client on two managers, one of which follows, and a task on a worker that accepts no
/// connections, as behind a NAT. Each host has an engine of its own.
class ExecSlow {
    static final int WORKER = 2;
    private static final Path TERMINAL = TestPaths.dir().resolve("e2e/terminal.py");

    static final String ROWS = "sh -c 'echo row; sleep 1d'";

    static TestCluster cluster;
    /// The id of the container of `web.1`.
    static String id;

    @BeforeAll static void start() throws IOException {
        cluster = TestCluster.onEngines(2, 1);
        cluster.unhurried();
        cluster.net().blockIncomingConnections(WORKER);
        cluster.node(0).docker("service", "create", "--detach", "--no-resolve-image", "--name",
                "web", "--constraint", "node.role==worker", "busybox:lab", "sh", "-c",
                "echo said; exec sleep 1000003").ok();
        awaitReachable();
        id = cluster.engine(WORKER).docker("ps", "--quiet", "--no-trunc").ok().text();
    }

    @AfterAll static void end() throws IOException {
        if (cluster != null) {
            cluster.close();
        }
    }

    private static List<Lab> managers() {
        return cluster.nodes().subList(0, WORKER);
    }

    private static CommandResult shell(Lab lab, String script) throws IOException {
        return lab.shell("export DOCKER_HOST=" + lab.host() + "\n" + script);
    }

    @Test void shellHasItsTerminalSizeExitCodeAndEndOfInput() throws IOException {
        for (Lab manager : managers()) {
            assertEquals(List.of("31 97", "40 120", "7", "0"), CommandResult.run("python3",
                    TERMINAL.toString(), "docker", "-H", manager.host(), "exec", "-it", "web.1",
                    "sh").ok().lines());
            CommandResult piped = shell(manager, "echo abc | docker exec -i web.1 sh -c "
                    + "'wc -c; echo late >&2; exit 3'");
            assertEquals("3 4\n late\n", piped.status() + " " + piped.out() + " " + piped.err());
        }
        String log = Files.readString(cluster.node(WORKER).log());
        assertTrue(log.contains("manager node2 asks for POST exec of task web.1."), log);
    }

    @Test void otherCommandsTakeTheNameOrTheId(@TempDir Path dir) throws IOException {
        Lab manager = cluster.node(1);
        assertEquals(id, manager.docker("inspect", "--format", "{{.Id}}", id.substring(0, 12))
                .ok().text());
        Lab.await("the task has written", () ->
                manager.docker("logs", "web.1").ok().text().equals("said"));
        assertTrue(manager.docker("top", id).ok().out().contains("sleep 1000003"));
        assertTrue(manager.docker("stats", "--no-stream", "--format", "{{.Name}}", "web.1").ok()
                .out().contains("web.1."));
        shell(manager, "cd " + dir + "; head -c 1000000 /dev/urandom > sent\n"
                + "docker cp sent web.1:/file; docker cp web.1:/file back; cmp sent back").ok();
        assertTrue(manager.docker("exec", "web.2", "true").err().contains("No such container"));
    }

    @Test void swarmsCommandsTakeTheNameOfTheService() throws IOException {
        Lab manager = cluster.node(1);
        assertTrue(manager.swarm("top", "web").ok().out().contains("sleep 1000003"));
        assertTrue(manager.swarm("stats", "--no-stream").ok().out().contains("\nweb.1."));
    }

    @Test void oneOffCommandGivesItsBytesAndItsStatusAndLeavesNothing() throws IOException {
        Lab manager = cluster.node(1);
        CommandResult ran = manager.swarm("service", "run", "-e", "V=1", "web", "sh", "-c",
                "echo $V; echo late >&2; sleep 1; seq 30000 | tail -c 100000; printf end; exit 3");
        assertEquals("3 late\n", ran.status() + " " + ran.err());
        assertEquals(100_005, ran.out().length());
        assertTrue(ran.out().startsWith("1\n") && ran.out().endsWith("30000\nend"));
        // The reader leaves, which interrupts the command.
        assertEquals(" ff", manager.shell("SWARM_HOST=" + manager.host() + " " + Lab.java()
                + " -jar " + TestPaths.jar() + " service run web sh -c 'trap exit TERM; while "
                + "printf \"\\377\\n\"; do sleep 0.1; done' | head -c 1 | od -An -tx1")
                .ok().text());
        assertEquals("web", manager.swarm("service", "ls", "--format", "{{.Name}}").ok().text());
        Lab.await("only the service's container is left", () -> cluster.engine(WORKER)
                .docker("ps", "--all", "--quiet", "--filter", "name=-run-").ok().text().isEmpty());
    }

    /// Returns what a script prints, in which `run` stands for `swarm service run`.
    private static String withRun(String script) throws IOException {
        Lab manager = cluster.node(1);
        return manager.shell("run() { SWARM_HOST=" + manager.host() + " " + Lab.java() + " -jar "
                + TestPaths.jar() + " service run \"$@\"; }\n" + script).ok().text();
    }

    @Test void oneOffCommandGetsItsInputAsBytes(@TempDir Path dir) throws IOException {
        withRun("cd " + dir + "; { head -c 3000000 /dev/urandom; printf '%20000s\\n'; } >sent\n"
                + "run web cat <sent >back && cmp sent back");
        assertEquals("y\n0", withRun("yes | run web head -n 1; echo $?"));
        assertEquals("0", withRun("run web wc -c <&-"));
        assertEquals("done", withRun("cd " + dir + "; mkfifo open; run web echo done <>open"));
    }

    @Test void oneOffCommandLeavesAListToItsLoop(@TempDir Path dir) throws IOException {
        String loop = "loop() { while read -r word; do run web echo $word; done; }\n";
        assertEquals("1\n2", withRun(loop + "cd " + dir + "; seq 2 >list; loop <list"));
    }

    /// Starts a command that prints a line, and another one after [#release].
    private static Process held(String options) throws IOException {
        Process client = new ProcessBuilder("sh", "-c", "exec " + Lab.java() + " -jar "
                + TestPaths.jar() + " -H " + cluster.node(1).host() + " service run " + options
                + " web sh -c 'echo 1; until [ -e /go ]; do sleep 0.1; done; echo 2'").start();
        assertEquals("1", client.inputReader().readLine());
        // The output can overtake the node's report, and a cut before that has another message.
        Lab.await("the manager knows that it runs", () -> !cluster.node(1)
                .docker("node", "ps", "node3", "--format", "{{.CurrentState}}").ok().text()
                .contains("Starting"));
        return client;
    }

    private static void release() throws IOException {
        String container =
                cluster.engine(WORKER).docker("ps", "-q", "-f", "name=-run-").ok().text();
        // The container may end before `touch` does.
        cluster.engine(WORKER).docker("exec", container, "touch", "/go");
    }

    private static void restart(int node) throws IOException {
        cluster.node(node).kill();
        cluster.start(node);
        awaitReachable();
    }

    @Test void oneOffCommandOutlivesItsLeaderUnlessItsInputIsCut() throws IOException {
        Process whole = held("</dev/null");
        Process reading = held("");
        restart(cluster.leader(1).orElseThrow());
        assertFails(reading, "has cut its input");
        release();
        assertEquals(List.of("2"), whole.inputReader().lines().toList());
        assertEquals(0, whole.onExit().join().exitValue());
        Lab.await("the output is deleted",
                () -> cluster.node(WORKER).state().resolve("output").toFile().list().length == 0);
    }

    @Test void oneOffCommandOfAKilledClientLosesItsInputButNotItsLog() throws IOException {
        held("").toHandle().destroyForcibly();
        Lab.await("the command is stopped", () -> cluster.engine(WORKER)
                .docker("ps", "-q", "-f", "name=-run-").ok().text().isEmpty());
        Lab manager = cluster.node(1);
        String job = manager.swarm("service", "ls", "--format", "{{.Name}}").ok().text().lines()
                .filter(name -> name.contains("-run-")).findFirst().orElseThrow();
        assertEquals("1", manager.swarm("service", "logs", "--raw", job).ok().text());
        manager.swarm("service", "rm", job).ok();
    }

    @Test void oneOffCommandFailsIfItsNodeHasMissedOutput() throws IOException {
        Process client = held("</dev/null");
        restart(WORKER);
        release();
        assertFails(client, "incomplete: the daemon of its node was restarted");
    }

    /// A manager of 0.14.0 passes the request of `service run` to its engine.
    @Test void engineRefusesAConversationWithoutWaitingForItsBody() throws IOException {
        HttpClient client = new HttpClient(Endpoint.parse(cluster.node(1).host()),
                new Timeouts(5_000, 30_000, 30_000), 0);
        try (ClientResponse answer = client.converse(
                new Request("POST", "/v1.41/unknown", Headers.NONE), () -> new byte[0])) {
            assertEquals(404, answer.status());
        }
    }

    /// The engine buffers 1.3 MB. A command can end with a little more unread, which is dropped.
    @Test void readerThatWaitsForTheEndOfAOneOffCommandLosesNothing() throws IOException {
        assertEquals("30000000", withRun("run web head -c 30000000 /dev/zero </dev/null | { "
                + "until docker -H " + cluster.node(1).host() + " service ls | grep -q "
                + "'1/1 completed'; do sleep 0.1; done; wc -c; }"));
    }

    @Test void clientThatLeavesEndsItsStreamOnEveryNode() throws IOException {
        Process client = new ProcessBuilder("docker", "-H", cluster.node(1).host(), "logs", "-f",
                "web.1").start();
        try {
            assertEquals("said", client.inputReader().readLine());
        } finally {
            client.destroyForcibly();
        }
        for (Lab lab : cluster.nodes()) {
            Lab.await("no thread copies", () -> lab.threads().noneMatch(line ->
                    line.contains("\"stream-") || line.contains("\"exec-")));
        }
    }

    @Test void execFailsIfTheTasksDaemonEnds() throws IOException {
        List<Process> clients = List.of(begun(0, "exec web.1 " + ROWS),
                begun(1, "exec -t web.1 " + ROWS));
        restart(WORKER);
        for (Process client : clients) {
            assertFails(client, "the connection to the container was lost");
        }
    }

    /// Starts a command of the docker client on a manager, and waits for its first output.
    static Process begun(int manager, String command) throws IOException {
        Process client = new ProcessBuilder("sh", "-c",
                "exec docker -H " + cluster.node(manager).host() + " " + command).start();
        if (client.getInputStream().read() < 0) {
            fail(command + ": "
                    + new String(client.getErrorStream().readAllBytes(), StandardCharsets.UTF_8));
        }
        return client;
    }

    static void assertFails(Process client, String error) throws IOException {
        Lab.await("the client ends", () -> !client.isAlive());
        String said = new String(client.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
        assertTrue(client.exitValue() != 0 && said.contains(error), client + ": " + said);
    }

    static void awaitReachable() throws IOException {
        for (Lab manager : managers()) {
            Lab.await("the manager reaches the task", () -> manager.docker("inspect",
                    "--format", "{{.State.Running}}", "web.1").text().equals("true"));
        }
    }

    @Test void localContainerOfThatNameComesFirst() throws IOException {
        String local = cluster.engine(0).docker("create", "--name", "web.1", "busybox:lab", "true")
                .ok().text();
        try {
            assertEquals(local,
                    cluster.node(0).docker("inspect", "--format", "{{.Id}}", "web.1").ok().text());
        } finally {
            cluster.engine(0).docker("rm", local).ok();
        }
    }

    @Test void nodeServesOnlyTheContainersOfItsTasks(@TempDir Path dir) throws IOException {
        String other = cluster.engine(WORKER).docker("create", "busybox:lab", "true").ok().text();
        try (DockerEngine engine = new DockerEngine(Endpoint.parse(cluster.engine(WORKER).host()),
                ContainerLabels.LABEL, dir.resolve("tasks"), dir.resolve("socket"))) {
            ContainerServer server = new ContainerServer(engine, _ -> true, _ -> { });
            assertEquals(403, status(server, "GET /containers/" + other + "/json"));
            assertEquals(403, status(server, "POST /containers/" + id + "/kill"));
            assertEquals(403, status(server, "GET /containers/json"));
            assertEquals(404, status(server, "GET /exec/" + "0".repeat(64) + id + "/json"));
            assertEquals(403, status(new ContainerServer(engine, _ -> false, _ -> { }),
                    "GET /containers/" + id + "/json"));
        }
        assertFalse(cluster.engine(WORKER).container("web").isEmpty());
    }

    /// Returns the status of the server's response to a request line.
    private static int status(ContainerServer server, String request) throws IOException {
        InputStream in = new ByteArrayInputStream(
                (request + " HTTP/1.1\r\nHost: x\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        server.serve(new ByteStream() {
            @Override public int read(byte[] into, int offset, int length) throws IOException {
                return in.read(into, offset, length);
            }

            @Override public void write(byte[] bytes, int offset, int length) {
                out.write(bytes, offset, length);
            }

            @Override public void shutdownOutput() { }

            @Override public void close() { }
        }, "node1");
        return Integer.parseInt(out.toString(StandardCharsets.US_ASCII).split(" ")[1]);
    }
}
