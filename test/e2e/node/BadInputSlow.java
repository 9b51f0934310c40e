package e2e.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.ApiClient;
import e2e.CommandResult;
import e2e.Lab;
import e2e.TestEngine;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import run.TestPaths;

/// For input that it cannot use, a daemon prints one clear sentence and ends with a status other
/// than 0. Existing data stays unchanged. F05, F08.
class BadInputSlow {
    static final boolean ROOT = "root".equals(System.getProperty("user.name"));

    @Test
    void secondDaemonOnTheSameDirectoryIsRefused() throws IOException {
        try (Lab lab = Lab.ofProcesses().start()) {
            CommandResult second = daemon(lab.state(), lab.dir().resolve("other.sock"));
            assertRefused(second, "the state directory " + lab.state()
                    + " is in use by another daemon, process " + lab.pid());
            assertEquals(200, ask(lab, "/_ping").status());
        }
    }

    @Test
    void failedJoinKeepsTheStateOfARemovedNode() throws IOException {
        try (Lab lab = Lab.ofProcesses().start()) {
            Path removed = Files.createDirectory(lab.state().resolve("removed"));
            Path saved = Files.writeString(removed.resolve("node.json"), "{}");
            String address = "127.0.0.1:" + Lab.freePort();
            assertEquals(1, lab.swarm("join", "--token", "SWMTKN-1-mistyped", "--advertise-addr",
                    address, "--listen-addr", address, "127.0.0.1:" + Lab.freePort()).status());
            assertTrue(Files.exists(saved));
            lab.init();
            assertFalse(Files.exists(removed));
        }
    }

    @Test
    void occupiedSocketPathIsNamed() throws IOException {
        try (Lab lab = Lab.ofProcesses().start()) {
            assertRefused(daemon(lab.dir().resolve("second"), lab.dir().resolve("s.sock")),
                    "another daemon answers on " + lab.host());
            Path file = Files.writeString(lab.dir().resolve("plain"), "mine");
            assertRefused(daemon(lab.dir().resolve("second"), file),
                    file + " exists and is not a socket");
            assertEquals("mine", Files.readString(file));
            assertRefused(daemon(lab.dir().resolve("second"),
                    lab.dir().resolve("x".repeat(120))), "the socket's path is too long");
            assertEquals(200, ask(lab, "/_ping").status());
        }
    }

    @Test
    void foreignDirectoriesAreNotTouched() throws IOException {
        TestEngine.need(ROOT, "giving files away needs root");
        try (Lab lab = Lab.ofProcesses()) {
            Path theirs = Files.createDirectory(lab.dir().resolve("theirs"));
            CommandResult.run("chown", "nobody", theirs.toString()).ok();
            assertRefused(daemon(theirs, lab.dir().resolve("a.sock")),
                    "belongs to user nobody");
            Path full = Files.createDirectory(lab.dir().resolve("full"));
            Files.writeString(full.resolve("letter"), "dear");
            assertRefused(daemon(full, lab.dir().resolve("a.sock")), "letter");
            assertEquals("dear", Files.readString(full.resolve("letter")));
            Path file = Files.writeString(lab.dir().resolve("file"), "");
            assertRefused(daemon(file, lab.dir().resolve("a.sock")), "is not a directory");
            assertRefused(lab.swarm("--data-dir", file.toString(), "init"),
                    "cannot start the daemon in " + file + ": file already exists");
        }
    }

    @Test
    void ownSocketIsRefusedAsEngine() throws IOException {
        try (Lab lab = Lab.ofProcesses()) {
            assertRefused(
                    CommandResult.run(Map.of("DOCKER_HOST", lab.host()),
                    command(List.of("--data-dir",
                            lab.state().toString(), "--host", lab.host(), "--engine", "docker"))),
                    "DOCKER_HOST names this daemon's own socket, " + lab.host());
        }
    }

    @Test
    void unwritableDirectoryAndUnknownGroupAreNamed() throws IOException {
        TestEngine.need(ROOT, "being somebody else needs root");
        try (Lab lab = Lab.ofProcesses()) {
            Path mine = Files.createDirectory(lab.dir().resolve("mine"));
            CommandResult.run("chmod", "755", lab.dir().toString()).ok();
            CommandResult.run("chown", "nobody", mine.toString()).ok();
            assertRefused(byNobody(command(List.of("--data-dir", mine.toString(), "--host",
                    "unix:///run/x.sock", "--engine", "none"))), "cannot make the socket "
                    + "/run/x.sock: no write permission for /run/");
            assertRefused(
                    CommandResult.run(Map.of(),
                    command(List.of("--data-dir", lab.state().toString(),
                            "--host", lab.host(), "--engine", "none", "--group", "nosuch"))),
                    "there is no group \"nosuch\" to give the socket to");
        }
    }

    @Test
    void permissionDeniedIsNotReportedAsAMissingDaemon() throws IOException {
        TestEngine.need(ROOT, "being somebody else needs root");
        try (Lab lab = Lab.ofProcesses().start()) {
            CommandResult.run("chmod", "755", lab.dir().toString()).ok();
            assertRefused(byNobody(List.of(Lab.java(), "-jar", TestPaths.jar(),
                    "--host", lab.host(), "node", "ls")), "Cannot connect to the swarm daemon at "
                    + lab.host() + ": permission denied.");
        }
    }

    private static CommandResult byNobody(List<String> command) throws IOException {
        return CommandResult.run(Map.of(), Stream.concat(Stream.of("setpriv", "--reuid", "nobody",
                "--regid", "65534", "--clear-groups"), command.stream()).toList());
    }

    @Test
    void damagedStateIsRefusedAndNotTouched() throws IOException {
        try (Lab lab = Lab.ofProcesses().start()) {
            try (ApiClient api = new ApiClient(lab)) {
                api.init(10_000).ok();
                for (int i = 0; i < 5; i++) {
                    api.ask("POST", "/services/create", "{\"Name\":\"s" + i + "\",\"TaskTemplate\":"
                            + "{\"ContainerSpec\":{\"Image\":\"x\"}},\"Mode\":{\"Replicated\":"
                            + "{\"Replicas\":0}}}").ok();
                }
            }
            Lab.await("the agent has saved",
                    () -> Files.exists(lab.state().resolve("agent.json")));
            lab.kill();
            Path log = lastWrittenSegment(lab);
            assertRefusedWhile(lab, log, flipped(Files.readAllBytes(log), 600));
            assertRefusedWhile(lab, log, flipped(Files.readAllBytes(log), 3));
            assertRefusedWhile(lab, log, new byte[100]);
            for (String name : List.of("node.json", "data.key", "node.key", "node.crt", "root.crt",
                    "format")) {
                Path file = lab.state().resolve(name);
                byte[] whole = Files.readAllBytes(file);
                assertRefusedWhile(lab, file, Arrays.copyOf(whole, whole.length / 2));
                assertRefusedWhile(lab, file, new byte[0]);
            }
            for (String name : List.of("node.json", "data.key", "node.key", "root.crt")) {
                Path file = lab.state().resolve(name);
                byte[] whole = Files.readAllBytes(file);
                Files.delete(file);
                assertRefused(daemon(lab.state(), lab.dir().resolve("s.sock")), name);
                Files.write(file, whole);
            }
            lab.start();
            assertEquals(5, ask(lab, "/services").text().split("\"Name\":").length - 1);
        }
    }

    /// Returns the last segment of the log that has a header. The next one is prepared with zeros.
    private static Path lastWrittenSegment(Lab lab) throws IOException {
        try (Stream<Path> files = Files.list(lab.state().resolve("raft"))) {
            for (Path file : files.sorted().toList().reversed()) {
                if (file.toString().matches(".*/log-[0-9a-f]+")
                        && Files.readAllBytes(file)[0] != 0) {
                    return file;
                }
            }
        }
        throw new AssertionError("the log has no segment");
    }

    /// Starts the daemon while a file has these bytes. The daemon must end with a sentence that
    /// names the file, and must not change the bytes. The original file is restored afterwards.
    private static void assertRefusedWhile(Lab lab, Path file, byte[] bytes) throws IOException {
        byte[] whole = Files.readAllBytes(file);
        Files.write(file, bytes);
        CommandResult result = daemon(lab.state(), lab.dir().resolve("s.sock"));
        assertRefused(result, file.getFileName().toString());
        assertEquals(ByteBuffer.wrap(bytes), ByteBuffer.wrap(Files.readAllBytes(file)));
        Files.write(file, whole);
    }

    private static byte[] flipped(byte[] bytes, int at) {
        bytes[at] ^= 0x40;
        return bytes;
    }

    @Test
    void fullDiskRefusesWritesAndKeepsAcknowledgedOnes() throws IOException {
        TestEngine.need(ROOT, "mounting a small disk needs root");
        try (Lab lab = Lab.ofProcesses()) {
            Files.createDirectory(lab.state());
            CommandResult.run("mount", "-t", "tmpfs", "-o", "size=14m,mode=0700", "swarm-test",
                    lab.state().toString()).ok();
            try {
                lab.start();
                int made = fill(lab);
                assertEquals(made, services(lab));
                taskThatEndsIsSeenAllTheSame(lab);
                lab.kill();
                CommandResult.run("mount", "-o", "remount,size=64m", lab.state().toString()).ok();
                lab.start();
                assertEquals(made, services(lab));
                assertEquals(201, create(lab, made + 1_000).status());
            } finally {
                lab.kill();
                CommandResult.run("umount", "-l", lab.state().toString()).ok();
            }
        }
    }

    /// Writes a file until the disk is full.
    static void fill(Path file) {
        for (int size = 1 << 20; size >= 1 << 10; size /= 4) {
            try {
                while (true) {
                    Files.write(file, new byte[size], StandardOpenOption.CREATE,
                            StandardOpenOption.APPEND);
                }
            } catch (IOException full) {
                assertTrue(full.getMessage().contains("No space left"), full.toString());
            }
        }
    }

    private static void taskThatEndsIsSeenAllTheSame(Lab lab) throws IOException {
        Lab.signal("KILL", lab.taskPids().getFirst());
        Lab.await("the task has failed", () -> ask(lab, "/tasks").text()
                .contains("\"State\":\"failed\""));
        Lab.await("the agent says what it cannot save", () -> lab.logText()
                .contains("this node's tasks cannot be saved"));
        assertEquals(200, ask(lab, "/nodes").status());
    }

    /// Creates services until one is refused, and returns the number of acknowledged ones.
    static int fill(Lab lab) throws IOException {
        try (ApiClient api = new ApiClient(lab)) {
            api.init(10_000).ok();
            api.ask("POST", "/services/create", "{\"Name\":\"runs\",\"TaskTemplate\":{"
                    + "\"ContainerSpec\":{\"Image\":\"x\",\"Command\":[\"sleep\",\"1d\"]}}}").ok();
        }
        Lab.await("a task runs", () -> lab.taskPids().size() == 1
                && ask(lab, "/tasks").text().contains("\"State\":\"running\""));
        Files.write(lab.state().resolve("swarm.log"), new byte[1 << 20]);
        for (int made = 0; made < 200; made++) {
            ApiClient.Response response = create(lab, made);
            if (response.status() >= 300) {
                assertEquals(503, response.status(), response.text());
                assertTrue(response.text().contains("No space left"), response.text());
                return made;
            }
        }
        throw new AssertionError("the disk is never full");
    }

    private static ApiClient.Response create(Lab lab, int number) throws IOException {
        try (ApiClient api = new ApiClient(lab)) {
            return api.ask("POST", "/services/create", "{\"Name\":\"s" + number
                    + "\",\"Labels\":{\"big\":\"" + "x".repeat(200_000)
                    + "\"},\"TaskTemplate\":{\"ContainerSpec\":{\"Image\":\"x\"}},"
                    + "\"Mode\":{\"Replicated\":{\"Replicas\":0}}}");
        }
    }

    private static int services(Lab lab) throws IOException {
        return ask(lab, "/services").ok().text().split("\"big\":").length - 1;
    }

    @Test
    void flagsAreRefusedByName() throws IOException {
        for (Map.Entry<String, List<String>> bad : Map.of(
                "nonsense", List.of("--engine", "nonsense"),
                "tcp://127.0.0.1:1", List.of("--host", "tcp://127.0.0.1:1"),
                "--nonsense", List.of("--nonsense", "x")).entrySet()) {
            try (Lab lab = Lab.ofProcesses()) {
                List<String> words = Stream.concat(Stream.of("--data-dir",
                        lab.state().toString(), "--host", lab.host()), bad.getValue().stream())
                        .toList();
                CommandResult result = CommandResult.run(Map.of(), command(words));
                assertTrue(result.status() != 0 && result.status() != 124, result.toString());
                assertTrue(result.err().lines().findFirst().orElse("").contains(bad.getKey()),
                        result.toString());
            }
        }
    }

    @Test
    void malformedRequestsOnTheSocketAreAnswered() throws IOException {
        try (Lab lab = Lab.ofProcesses().start(); ApiClient api = new ApiClient(lab)) {
            api.init(10_000).ok();
            for (String nonsense : List.of("\0\0\0\0\r\n\r\n", "GET\r\n\r\n",
                    "GET / HTTP/9.9\r\n\r\n", "GET /services HTTP/1.1\r\nHost: d\r\n: x\r\n\r\n",
                    "POST /services/create HTTP/1.1\r\nHost: d\r\nContent-Length: -1\r\n\r\n",
                    "GET /" + "a".repeat(100_000) + " HTTP/1.1\r\nHost: d\r\n\r\n")) {
                String answer = raw(lab, nonsense);
                assertTrue(answer.matches("(?s)HTTP/1.1 [45]\\d\\d .*"), nonsense.substring(0,
                        Math.min(40, nonsense.length())) + " -> " + answer);
            }
            for (String body : List.of("", "{", "[]", "null", "7", "{\"Name\":7}",
                    "{\"Nonsense\":1}",
                    "{\"Name\":\"a/b\",\"TaskTemplate\":{\"ContainerSpec\":{\"Image\":\"x\"}}}",
                    "[".repeat(100_000), "{\"Name\":\"\u0000\"}")) {
                ApiClient.Response response = api.ask("POST", "/services/create", body);
                assertTrue(response.status() == 400 || response.status() == 501, response.text());
                String message = response.json().asObj().str("message");
                assertTrue(!message.isEmpty() && !message.contains("\n"), response.text());
            }
            assertEquals(404, api.read("/services/nobody").status());
            assertEquals("[]", api.read("/services").ok().text().strip());
        }
    }

    /// The daemon's response to these bytes.
    private static String raw(Lab lab, String bytes) throws IOException {
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(
                lab.host().substring("unix://".length())))) {
            channel.write(ByteBuffer.wrap(bytes.getBytes(StandardCharsets.ISO_8859_1)));
            channel.shutdownOutput();
            ByteBuffer answer = ByteBuffer.allocate(1 << 16);
            while (answer.hasRemaining() && channel.read(answer) >= 0) {
                continue;
            }
            return new String(answer.array(), 0, answer.position(), StandardCharsets.UTF_8);
        }
    }

    static ApiClient.Response ask(Lab lab, String target) throws IOException {
        try (ApiClient api = new ApiClient(lab)) {
            return api.read(target);
        }
    }

    private static CommandResult daemon(Path state, Path socket) throws IOException {
        return CommandResult.run(Map.of(), command(List.of("--data-dir", state.toString(), "--host",
                "unix://" + socket, "--engine", "process")));
    }

    /// The command line of a daemon. `timeout` ends a daemon that does not end by
    /// itself, with status 124.
    private static List<String> command(List<String> flags) {
        String jar = TestPaths.jar();
        return Stream.of(List.of("timeout", "" + Lab.PATIENCE_S, Lab.java()),
                Lab.jvmFlags(jar, "daemon.aot"), List.of("-jar", jar, "daemon"), flags)
                .flatMap(List::stream).toList();
    }

    /// Checks that the command failed with a single sentence on one line that contains these words.
    private static void assertRefused(CommandResult result, String words) {
        String output = result.err().lines().filter(line -> !line.isBlank()).reduce("",
                (all, line) -> all + line + "\n");
        assertTrue(result.status() != 0 && result.status() != 124, result.toString());
        assertTrue(output.contains(words), words + " is not in: " + result);
        assertEquals(1, output.lines().count(), result.toString());
    }
}
