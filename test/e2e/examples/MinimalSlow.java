package e2e.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import e2e.TempDirectory;
import e2e.TestEngine;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import run.TestPaths;
import swarm.http.ClientResponse;
import swarm.http.Endpoint;
import swarm.http.Headers;
import swarm.http.HttpClient;
import swarm.http.HttpException;
import swarm.http.HttpServer;
import swarm.http.Request;
import swarm.http.ServerLimits;
import swarm.http.Timeouts;

/// Plays the lesson of `examples/Minimal.java` in one shell, on a real engine. Before the lesson's
/// last block ends the swarm, that also gets the faults which a reader cannot time by hand.
///
/// The example is compiled once, because the lesson's alias would compile it for each command.
class MinimalSlow {
    static final String FILE = "the-minimal-swarm.md";
    private static final String ALL_READY = """
            7001  Ready  MANAGER  voter
            7002  Ready  MANAGER  voter
            7003  Ready  MANAGER  voter
            7004  Ready  WORKER
            7005  Ready  WORKER
            """;

    private Path dir;
    private Process shell;

    @BeforeEach void startShell() throws IOException {
        String engine = TestEngine.address();
        dir = TempDirectory.make("swm");
        MinimalTest.compile(dir);
        ProcessBuilder builder = new ProcessBuilder("sh").directory(MinimalTest.ROOT.toFile())
                .redirectErrorStream(true).redirectOutput(dir.resolve("log").toFile());
        builder.environment().put("DOCKER_HOST", engine);
        builder.environment().put("TMPDIR", dir.toString());
        builder.environment().merge("PATH", Path.of(Lab.java()).getParent().toString(),
                (others, jdk) -> jdk + ":" + others);
        shell = builder.start();
    }

    @AfterEach void endShell() throws IOException {
        if (shell != null) {
            List<ProcessHandle> nodes = shell.descendants().toList();
            shell.destroyForcibly();
            nodes.forEach(ProcessHandle::destroyForcibly);
            Lab.await("the nodes have ended", () -> nodes.stream().noneMatch(n -> n.isAlive()));
            TempDirectory.remove(dir);
        }
    }

    @Test void lessonPlaysAndTheSwarmIsRightWithinItsLimits() throws Exception {
        List<String> blocks = new ArrayList<>(
                Document.lesson(MinimalTest.ROOT.resolve("examples/lessons").resolve(FILE)));
        String end = blocks.removeLast();
        String stranger = type("examples/image.sh && docker create --label minimal.other.7001"
                + " busybox:lab true").strip();
        for (String block : blocks) {
            play(block);
        }
        assertTrue(type("from_source service ps web").startsWith("web.1."));
        containersHaveNoPrivileges();
        wrongWordsGetTheUsage();
        repeatedJoinChangesNothing();
        commandWhoseLeaderDiesTakesEffectOnce();
        deposedLeaderAnswersNothingAndFollows();
        managersReturnFromTheirLogs();
        voterWithoutItsLogIsRefused();
        play(end);
        assertEquals(stranger + "\n", type("docker rm " + stranger));
    }

    private void containersHaveNoPrivileges() throws IOException {
        expect("docker inspect $(docker ps -q --filter label=minimal=7005) --format"
                + " '{{.HostConfig.Privileged}} {{.HostConfig.CapDrop}} {{.Mounts}}'",
                "false [ALL] []\n");
    }

    private void wrongWordsGetTheUsage() throws IOException {
        for (String words : List.of("", "join 70000", "service ps", "service scale web 100",
                "service scale web x", "service create db 1", "node rm")) {
            String printed = type("minimal " + words + "; echo $?");
            assertTrue(printed.startsWith("usage: ") && printed.endsWith("\n1\n"), printed);
        }
    }

    private void repeatedJoinChangesNothing() throws IOException {
        String tasks = type("minimal service ps web");
        type("MINIMAL_TOKEN=$worker minimal join 7005 > again.out & again=$!");
        expect("cut -c 1-21 again.out", "node 7005 is a WORKER\n");
        play("""
                $ kill -9 $again
                $ minimal join 7005
                this port has joined in the other role
                $ MINIMAL_TOKEN=$worker minimal node ls
                invalid token; a user needs the managers' one
                $ minimal init 7001
                minimal-7001 has a swarm; return to it with `join`
                """);
        expect("minimal node ls", ALL_READY);
        assertEquals(tasks, type("minimal service ps web"));
    }

    /// A relay passes the call to the leader, and kills that in place of passing the answer back.
    private void commandWhoseLeaderDiesTakesEffectOnce() throws Exception {
        int leader = leader();
        long pid = pid(leader);
        AtomicInteger lostStatus = new AtomicInteger();
        ServerSocketChannel port =
                ServerSocketChannel.open().bind(new InetSocketAddress("127.0.0.1", 0));
        HttpServer relay = new HttpServer(port, ServerLimits.STANDARD, exchange -> {
            if (lostStatus.get() == 0) {
                lostStatus.set(post(leader, exchange.body(1 << 20)));
                Lab.signal("KILL", pid);
            }
            throw new HttpException(503, "the answer is lost");
        }, Throwable::printStackTrace);
        relay.start();
        try {
            assertEquals("committed\n", type("MINIMAL_MANAGERS=" + port.socket().getLocalPort()
                    + ",$MINIMAL_MANAGERS minimal service create db 0 busybox:lab"));
        } finally {
            relay.stop(0);
        }
        assertEquals(200, lostStatus.get());
        assertEquals("the name is in use\n", type("minimal service create db 0 busybox:lab"));
        type("minimal join %d > again.out & pid%d=$!".formatted(leader, leader % 10));
        expect("cut -c 11-22 again.out", "is a MANAGER\n");
    }

    /// The leader of two frozen followers still believes that it leads. It is then frozen itself,
    /// and returns when the others have elected a leader and changed the store.
    private void deposedLeaderAnswersNothingAndFollows() throws IOException {
        int leader = leader();
        byte[] list = "{\"Id\":\"1\",\"Token\":\"%s\",\"Command\":{\"ListNodes\":{}}}"
                .formatted(type("echo $MINIMAL_TOKEN").strip()).getBytes(StandardCharsets.UTF_8);
        List<Integer> followers = new ArrayList<>(List.of(7001, 7002, 7003));
        followers.remove((Integer) leader);
        signal("STOP", followers);
        assertEquals(503, post(leader, list));
        signal("STOP", List.of(leader));
        signal("CONT", followers);
        assertEquals("committed\n", type("minimal service scale web 1"));
        signal("CONT", List.of(leader));
        expect("minimal node ls", ALL_READY);
        expect("docker ps -a --filter label=minimal --format '{{.State}}'", "running\n");
    }

    private void managersReturnFromTheirLogs() throws IOException {
        List<Integer> managers = List.of(7001, 7002, 7003);
        assertEquals("committed\n", type("minimal service create last 0 busybox:lab"));
        signal("KILL", managers);
        for (int port : managers) {
            type("minimal join %d > /dev/null & pid%d=$!".formatted(port, port % 10));
        }
        assertEquals("the name is in use\n", type("minimal service create last 0 busybox:lab"));
        expect("minimal node ls", ALL_READY);
    }

    private void voterWithoutItsLogIsRefused() throws IOException {
        int follower = leader() == 7001 ? 7002 : 7001;
        signal("KILL", List.of(follower));
        assertEquals("manager " + follower + " has lost its log; join with another port\n",
                type("rm minimal-" + follower + "/*; minimal join " + follower));
    }

    /// Types each command of a block. One that only looks is repeated until it prints the lines.
    private void play(String block) throws IOException {
        assertFalse(block.isBlank());
        for (String step : block.substring("$ ".length()).split("(?m)^\\$ ")) {
            String command = step.substring(0, step.indexOf('\n'));
            String shown = step.substring(command.length() + 1);
            if (command.startsWith("alias minimal=")) {
                type(command.replace("alias minimal=", "alias from_source="));
                type("alias minimal='java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp %s:%s %s'"
                        .formatted(TestPaths.jar(), dir, "Minimal"));
            } else if (command.matches("(cat|docker ps|minimal \\w+ (ls|ps))\\b.*")) {
                expect(command, shown);
            } else {
                assertEquals(shown, type(command), command);
            }
        }
    }

    private void expect(String command, String shown) throws IOException {
        String[] printed = {""};
        try {
            Lab.await(command, () -> masked(printed[0] = type(command)).equals(masked(shown)));
        } catch (AssertionError late) {
            assertEquals(shown, printed[0], late.getMessage() + "\n" + log());
            throw late;
        }
    }

    /// Ids are random, and any manager may win an election.
    private static String masked(String text) {
        return text.replaceAll("\\b[0-9a-z]{25}\\b", "ID").replace("leader", "voter");
    }

    /// Returns what a command prints. The errors of nodes, and of `kill`, go to the shell's log.
    private String type(String command) throws IOException {
        Path out = dir.resolve("out");
        Path done = dir.resolve("done");
        Files.deleteIfExists(done);
        String errors = command.contains(" & ") || command.startsWith("kill ") ? "" : "2>&1";
        shell.outputWriter().append("{ %s\n} < /dev/null > %s %s; : > %s\n"
                .formatted(command, out, errors, done)).flush();
        Lab.await("the end of " + command, () -> Files.exists(done));
        // The shell reports a killed job whenever it notices, and a slow election is no failure.
        return Files.readString(out).replaceAll("(?m)^(Killed|none of .* still trying)\n", "");
    }

    private String log() throws IOException {
        return Files.readString(dir.resolve("log"));
    }

    private int leader() throws IOException {
        return Integer.parseInt(type("minimal node ls | grep 'leader$' | cut -c 1-4").strip());
    }

    private long pid(int port) throws IOException {
        return Long.parseLong(type("echo $pid" + port % 10).strip());
    }

    private void signal(String signal, List<Integer> ports) throws IOException {
        for (int port : ports) {
            Lab.signal(signal, pid(port));
        }
    }

    /// Sends a call to one manager, once, and returns the status of the answer.
    private static int post(int port, byte[] call) throws IOException {
        long patienceMs = Lab.PATIENCE_S * 1_000;
        try (HttpClient client = new HttpClient(Endpoint.parse("tcp://127.0.0.1:" + port),
                new Timeouts(patienceMs, patienceMs, patienceMs), 0);
                ClientResponse reply = client.send(new Request("POST", "/", Headers.NONE), call)) {
            return reply.status();
        }
    }
}
