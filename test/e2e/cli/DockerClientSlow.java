package e2e.cli;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.CommandResult;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.URLDecoder;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import run.TestPaths;
import swarm.http.Exchange;
import swarm.http.Headers;
import swarm.http.HttpServer;
import swarm.http.ServerLimits;
import swarm.json.Json;

/// Checks that the recordings in `golden/cli`, which are the reference for our command
/// line, are what Docker's own client prints for the same responses. Needs that client
/// in the recorded version.
///
/// Two kinds of calls are excluded: those that print times, which Docker's client computes from the
/// real clock, and those where our output differs.
class DockerClientSlow {
    private static final Path GOLDEN = TestPaths.dir().resolve("golden", "cli");
    private static final List<String> TOP = List.of("init", "join", "leave", "join-token", "update",
            "ca", "unlock", "unlock-key");

    /// The commands whose output differs: our text for people is shorter, ids for scripts are
    /// complete, ports are listed one by one, and errors say that they come from the daemon.
    private static final Pattern DEPARTS = Pattern.compile(
            "\\$ (.* inspect .*--pretty.*|node ps -q .*|service ls( --format .*)?|unlock)");
    /// The calls whose text the client of Debian 13 words otherwise.
    private static final Pattern REWORDED =
            Pattern.compile("--help'|inspect .*nope|password manager|follow the instructions");

    @TempDir
    private Path scratch;
    /// The `PATH` with the client.
    private String programs;
    private final TreeMap<String, Json.Obj> answers = new TreeMap<>();

    @Test
    void dockersClientPrintsTheRecordedOutput() throws Exception {
        programs = RecordedSessions.pathWithClient();
        boolean recorded = RecordedSessions.hasRecordedClient();
        for (Json item : Json.parse(Files.readAllBytes(GOLDEN.resolve("world.json"))).asArr()) {
            answers.put(item.asObj().str("ask"), item.asObj());
        }
        ServerSocketChannel listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        listener.bind(UnixDomainSocketAddress.of(scratch.resolve("s")));
        HttpServer server = new HttpServer(listener, ServerLimits.STANDARD, this::answer, e -> { });
        server.start();
        try {
            ArrayList<Executable> checks = new ArrayList<>();
            for (String file : List.of("node.txt", "secret.txt", "service.txt", "swarm.txt")) {
                for (String call : Files.readString(GOLDEN.resolve(file)).split("\n\n")) {
                    if (call.startsWith("$ ") && !call.contains(" ago")
                            && (recorded || !REWORDED.matcher(call).find())
                            && !DEPARTS.matcher(call.split("\n")[0]).matches()) {
                        checks.add(() -> check(call));
                    }
                }
            }
            assertAll(checks);
        } finally {
            server.stop(0);
        }
    }

    private void check(String call) throws IOException {
        StringBuilder out = new StringBuilder();
        StringBuilder err = new StringBuilder();
        String exit = "";
        for (String line : call.split("\n")) {
            String text = line.length() > 2 ? line.substring(2) : "";
            switch (line.charAt(0)) {
                case '>' -> out.append(text).append('\n');
                case '!' -> err.append(text).append('\n');
                case '=' -> exit = text;
                default -> { }
            }
        }
        String command = call.substring(2, call.indexOf('\n'));
        int space = command.indexOf(' ');
        boolean top = TOP.contains(space < 0 ? command : command.substring(0, space));
        CommandResult result = run((top ? "swarm " : "") + command);
        assertEquals(out.toString(), asOurs(result.out()), command);
        assertEquals(err.toString().strip(), asOurs(result.err()).strip(), command);
        assertEquals(exit, Integer.toString(result.status()), command);
    }

    /// Runs a line in a shell, which splits it as it would for a user.
    private CommandResult run(String line) throws IOException {
        return CommandResult.run(
                Map.of("PATH", programs, "DOCKER_HOST", "unix://" + scratch.resolve("s")),
                List.of("sh", "-c", "exec docker " + line));
    }

    private static String asOurs(String text) {
        return text.replace("docker swarm", "swarm").replace("docker", "swarm");
    }

    /// Responds with the recording. Ignores parameters that have their default value,
    /// because our client omits them.
    private void answer(Exchange exchange) throws IOException {
        String path = exchange.request().target().replaceFirst("^/v1[.]\\d+", "")
                .replaceAll("(insertDefaults|rotate\\w+)=false&?|registryAuthFrom=spec&?", "")
                .replaceFirst("[?]$", "").replaceFirst("(since=\\d+)[.]0+", "$1");
        exchange.body(1 << 20);
        Headers json = Headers.of("Content-Type", "application/json").with("Api-Version", "1.41");
        Json.Obj found = answers.getOrDefault(exchange.request().method() + " "
                + URLDecoder.decode(path.replace("+", "%2B"), StandardCharsets.UTF_8), Json.obj());
        if (path.equals("/_ping")) {
            exchange.respond(200, json, "OK".getBytes(StandardCharsets.UTF_8));
        } else if (found.isEmpty()) {
            exchange.respond(404, json, "{\"message\":\"not recorded\"}"
                    .getBytes(StandardCharsets.UTF_8));
        } else {
            exchange.respond((int) found.num("status"), json, body(found.arr("bodies").getFirst()));
        }
    }

    private static byte[] body(Json body) throws IOException {
        Json.Obj parts = body.asObj();
        if (parts.find("frames").isEmpty() && parts.find("raw").isEmpty()) {
            return body.equals(new Json.Str("")) ? new byte[0]
                    : body.text().getBytes(StandardCharsets.UTF_8);
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream frames = new DataOutputStream(bytes);
        frames.write(parts.str("raw").getBytes(StandardCharsets.UTF_8));
        for (Json frame : parts.arr("frames")) {
            byte[] text = frame.asArr().get(1).asStr().getBytes(StandardCharsets.UTF_8);
            frames.writeInt((int) frame.asArr().getFirst().asNum() << 24);
            frames.writeInt(text.length);
            frames.write(text);
        }
        return bytes.toByteArray();
    }
}
