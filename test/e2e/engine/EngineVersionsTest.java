package e2e.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sim.TestObjects;
import swarm.core.engine.Container;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall;
import swarm.core.model.HostSettings;
import swarm.core.model.LogOptions;
import swarm.core.model.Network;
import swarm.http.ByteStream;
import swarm.http.Endpoint;
import swarm.io.engine.docker.DockerEngine;
import swarm.node.exec.ContainerServer;

/// Both sides of each branch on an engine's version. Those for the options of mounts are in
/// [EngineGapsTest], and those for devices in [EngineTroubleSlow].
class EngineVersionsTest {
    private static final String ID = "sha256:" + "a".repeat(64);

    private FakeEngine fake;
    private DockerEngine engine;

    @BeforeEach void open(@TempDir Path state) throws IOException {
        fake = new FakeEngine();
        fake.json("POST /containers/create", 201, "{\"Id\":\"c\"}");
        engine = new DockerEngine(Endpoint.parse(fake.host()), Specs.LABEL, state.resolve("test"),
                Path.of("s.sock"));
    }

    @AfterEach void close() throws IOException {
        engine.close();
        fake.close();
    }

    @Test void anEngineThatHasJustAnsweredGetsNoFurtherPing() {
        int queries = 100;
        for (int query = 0; query < queries; query++) {
            assertFalse(engine.api().hangs());
        }
        assertTrue(requests("/_ping").size() < queries);
    }

    private void report(String version) {
        fake.answer("GET /_ping", "HTTP/1.1 200 OK\r\nApi-Version: " + version
                + "\r\nContent-Length: 0\r\n\r\n");
    }

    private List<String> requests(String part) {
        return fake.requests().stream().filter(request -> request.contains(part)).toList();
    }

    /// Returns the request by which the container was created.
    private String create(String image, List<EngineCall.Endpoint> networks) {
        assertEquals(new EngineAnswer.Created("c"), engine.perform(new EngineCall.Create(
                new EngineCall.ContainerRequest("one", TestObjects.container(image),
                        new TreeMap<>(), Optional.empty(), Optional.empty(), List.of(), "",
                        "default", networks, List.of(), HostSettings.NONE))));
        return requests("/containers/create").getFirst();
    }

    /// The engine has the containerd store, which finds a build by its tag with its id.
    @ParameterizedTest
    @CsvSource({"1.47, false", "1.48, true", "1.52, true"})
    void containerNamesItsBuildWithTheDigestIfAPruneReadsThat(String version, boolean withDigest)
            throws IOException {
        report(version);
        fake.json("GET /info", 200, "{\"ServerVersion\":\"1\"}");
        fake.json("GET /images/", 200, "{\"Id\":\"" + ID + "\"}");
        fake.json("POST /images/", 201, "");
        engine.images().origins().rememberBuild(ID);
        String request = create("app:1@" + ID, List.of());
        assertTrue(request.startsWith("POST /v1.47/"), request);
        assertTrue(request.contains("\"Image\":\"app:1" + (withDigest ? "@" + ID : "") + "\""),
                request);
    }

    /// Both builds have the same content for this platform. Engines list manifests since 1.47.
    @ParameterizedTest
    @CsvSource({"'', '', 1", "amd64, rebuilt, 1", "amd64, amd64 arm64, 0",
            "amd64 arm64, amd64 arm64, 1", "amd64 arm64, amd64 changed, 0"})
    void tagGoesBackToAnEqualBuildUnlessItsPlatformsDiffer(String recorded, String tagged,
            int moves) throws IOException {
        String other = "sha256:" + "b".repeat(64);
        report(recorded.isEmpty() ? "1.45" : "1.47");
        fake.json("GET /info", 200, "{\"ServerVersion\":\"1\"}");
        fake.json("GET /images/json", 200,
                "[" + listed(ID, recorded) + "," + listed(other, tagged) + "]");
        fake.json("GET /images/app:1/json", 200, "{\"Id\":\"" + other + "\"}");
        fake.json("GET /images/" + other, 200, "{\"Id\":\"" + other + "\"}");
        fake.json("GET /images/", 200, "{\"Id\":\"" + ID + "\"}");
        fake.json("GET /containers/json", 200, "[]");
        fake.json("POST /images/", 201, "");
        engine.images().origins().rememberBuild(ID);
        engine.images().origins().giveTagBack("app:1@" + ID);
        assertEquals(moves, requests("/tag?repo=app").size(), fake.requests().toString());
    }

    /// Returns an image of the engine's list, with an attestation that differs from all others.
    private static String listed(String id, String manifests) {
        return "{'Id':'%s','Manifests':[%s]}".formatted(id, manifests.isEmpty() ? ""
                : manifests.replace(" ", ",").replaceAll("\\w+", "{'Kind':'image','ID':'$0'}")
                        + ",{'Kind':'attestation','ID':'" + id + "'}").replace('\'', '"');
    }

    @ParameterizedTest
    @CsvSource({"1.43, false", "1.44, true"})
    void createNamesAllNetworksIfTheEngineTakesSeveral(String version, boolean atOnce) {
        report(version);
        fake.json("POST /networks/back/connect", 200, "");
        String request = create("app", List.of(endpoint("front", 1), endpoint("back", 2)));
        assertEquals(atOnce, request.contains("10.0.1.5") && request.contains("10.0.2.5"), request);
        assertEquals(atOnce, request.contains("02:42:0a:00:02:05"), request);
        assertEquals(atOnce ? 0 : 1, requests("/connect").size());
    }

    private EngineCall.Endpoint endpoint(String name, int number) {
        Network network = TestObjects.network(name, number, false);
        fake.json("GET /networks/" + name, 200, "{\"Name\":\"%s\",\"Labels\":{\"%s\":\"%s\"}}"
                .formatted(name, Network.LABEL, network.id()));
        return new EngineCall.Endpoint(network, "10.0." + number + ".5", List.of(),
                new TreeMap<>());
    }

    @ParameterizedTest
    @CsvSource({"1.44, 2", "1.45, 1"})
    void followedLogIsReadAgainIfTheEngineMayLeaveOutLines(String version, int reads)
            throws IOException {
        report(version);
        fake.json("GET /containers/one/json", 200, "{\"Id\":\"one\"}");
        fake.answer("GET /containers/one/logs", "HTTP/1.1 200 OK\r\n\r\n");
        engine.logs("one", new LogOptions(true, true, true, false, "", "", "all", false), _ -> { });
        assertEquals(reads, requests("/logs?").size());
    }

    @ParameterizedTest
    @CsvSource({"1.41, /v1.41, /v1.41", "1.41, /v1.42, ''", "1.51, /v1.50, /v1.50", "1.51, '', ''"})
    void managersRequestKeepsItsVersionIfTheEngineHasThat(String version, String asked,
            String forwarded) throws IOException {
        report(version);
        fake.json("GET /containers/one/json", 200, """
                {"Id": "one", "Name": "/web", "Config": {"Labels": {"%s": "t", "%s": "web"}}}"""
                .formatted(Container.TASK, Container.TASK_NAME));
        new ContainerServer(engine, _ -> true, _ -> { }).serve(
                sending("GET " + asked + "/containers/one/top HTTP/1.1\r\nHost: x\r\n\r\n"), "m");
        assertEquals(1, requests("GET " + forwarded + "/containers/one/top ").size(),
                fake.requests().toString());
    }

    /// Returns a stream that has this request, and drops the response.
    private static ByteStream sending(String request) {
        InputStream in = new ByteArrayInputStream(request.getBytes(StandardCharsets.US_ASCII));
        return new ByteStream() {
            @Override public int read(byte[] into, int offset, int length) throws IOException {
                return in.read(into, offset, length);
            }

            @Override public void write(byte[] bytes, int offset, int length) { }

            @Override public void shutdownOutput() { }

            @Override public void close() { }
        };
    }
}
