package e2e.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall;
import swarm.core.model.LogOptions;
import swarm.core.model.Mount;
import swarm.http.Endpoint;
import swarm.io.engine.LogFrame;
import swarm.io.engine.docker.DockerEngine;
import swarm.json.JsonException;
import swarm.json.RecordCodec;

/// What an engine leaves out without an error: options that it does not know, and lines of output.
class EngineGapsTest {
    private FakeEngine fake;
    private DockerEngine engine;
    @TempDir Path state;

    @BeforeEach
    void listen() throws IOException {
        fake = new FakeEngine();
    }

    @AfterEach
    void close() throws IOException {
        fake.close();
    }

    /// Connects to an engine with this version of the API.
    private void open(String version) throws IOException {
        fake.answer("GET /_ping", "HTTP/1.1 200 OK\r\nApi-Version: " + version
                + "\r\nContent-Length: 0\r\n\r\n");
        engine = new DockerEngine(Endpoint.parse(fake.host()), Specs.LABEL, state.resolve("test"),
                Path.of("s.sock"));
    }

    private long asked(String path) {
        return fake.requests().stream().filter(request -> request.contains(path)).count();
    }

    @Test
    void optionThatLimitsAMountIsRefusedByAnEngineThatWouldIgnoreIt()
            throws IOException, JsonException {
        fake.json("POST /containers/create", 201, "{\"Id\":\"c\"}");
        String[][] cases = {
                {"'VolumeOptions':{'Subpath':'a'}", "1.44", "1.45", "volume-subpath"},
                {"'BindOptions':{'ReadOnlyForceRecursive':true}", "1.43", "1.44", "=readonly"},
                {"'BindOptions':{'NonRecursive':true}", "1.39", "1.40", "=disabled"}};
        for (String[] each : cases) {
            EngineCall create = mounting("{'Source':'s','Target':'/t'," + each[0] + "}");
            open(each[1]);
            var refused = assertInstanceOf(EngineAnswer.Failed.class, engine.perform(create));
            assertEquals(EngineAnswer.Cause.REFUSED, refused.cause());
            assertTrue(refused.message().matches("cannot mount /t: .* ignore .*" + each[3] + ".*"),
                    refused.message());
            open(each[2]);
            assertEquals(new EngineAnswer.Created("c"), engine.perform(create));
        }
        assertEquals(cases.length, asked("/containers/create"));
    }

    @Test
    void containerThatDoesNotGetItsSocketIsRemoved() throws IOException, JsonException {
        ServerSocketChannel.open(StandardProtocolFamily.UNIX)
                .bind(UnixDomainSocketAddress.of(state.resolve("s.sock"))).close();
        engine = new DockerEngine(Endpoint.parse(fake.host()), Specs.LABEL, state.resolve("test"),
                state.resolve("s.sock"));
        EngineCall create = mounting("{'Type':'bind','Source':'" + state.resolve("s.sock")
                + "','Target':'/d.sock'}");
        fake.json("POST /containers/create", 201, "{\"Id\":\"c\"}");
        fake.json("PUT /containers/c/archive", 200, "");
        assertEquals(new EngineAnswer.Created("c"), engine.perform(create));
        assertEquals(0, asked("DELETE "));

        fake.json("PUT /containers/c/archive", 500, "{\"message\":\"path escapes\"}");
        var refused = assertInstanceOf(EngineAnswer.Failed.class, engine.perform(create));
        assertEquals(EngineAnswer.Cause.REFUSED, refused.cause());
        assertTrue(refused.message().contains("/d.sock: path escapes"), refused.message());
        assertEquals(1, asked("DELETE "));

        fake.answer("PUT /containers/c/archive", "");
        assertInstanceOf(EngineAnswer.Failed.class, engine.perform(create));
        assertEquals(2, asked("DELETE "));
    }

    private static EngineCall mounting(String mount) throws JsonException {
        Mount parsed = RecordCodec.fromBytes(Mount.class,
                mount.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
        return new EngineCall.Create(Specs.request("one",
                Specs.spec(List.of(), "", "true").expanded("", List.of(), List.of(parsed))));
    }

    /// Returns a response with these lines of standard output.
    private static String output(String... lines) {
        return "HTTP/1.1 200 OK\r\n\r\n" + Stream.of(lines).map(line -> new String(
                LogFrame.of(LogFrame.STDOUT, line).bytes(), StandardCharsets.UTF_8))
                .collect(Collectors.joining());
    }

    private String followed(String tail) throws IOException {
        ByteArrayOutputStream frames = new ByteArrayOutputStream();
        engine.logs("one", new LogOptions(true, true, true, false, "", "", tail, false),
                frame -> frames.write(frame.bytes()));
        return Specs.shown(frames.toByteArray());
    }

    @Test
    void followerGetsTheLastLineThatAnOldEngineLeavesOut() throws IOException {
        open("1.41");
        String first = "2026-01-01T00:00:00.000000001Z a line\n";
        String logs = "GET /containers/one/logs?stdout=true&stderr=true&follow=";
        fake.json("GET /containers/one/json", 200, "{\"Id\":\"one\"}");
        fake.answer(logs + "true&timestamps=true", output(first));
        fake.answer(logs + "true&timestamps=false", output("a line\n"));
        fake.answer(logs + "false", output(first, "2026-01-01T00:00:00.000000002Z a line\n"));
        assertEquals("1a line\n1a line\n", followed("all"));
    }

    @Test
    void followerGetsAllLinesOfAContainerThatStartsLater() throws IOException {
        open("1.47");
        String container = "{\"Id\":\"one\",\"State\":{\"Status\":\"%s\"}}";
        fake.once("GET /containers/one/json", 200, container.formatted("created"));
        fake.json("GET /containers/one/json", 200, container.formatted("running"));
        fake.answer("GET /containers/one/logs", output());
        followed("0");
        assertEquals(2, asked("/containers/one/json"), "the start is awaited");
        assertTrue(fake.requests().getLast().contains("&tail=all "), fake.requests().getLast());
    }
}
