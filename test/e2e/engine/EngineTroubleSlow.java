package e2e.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.ApiClient;
import e2e.Lab;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import sim.TestObjects;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall;
import swarm.core.engine.EngineEvent;
import swarm.core.model.HostSettings;
import swarm.core.model.LogOptions;
import swarm.core.model.Network;
import swarm.http.Endpoint;
import swarm.io.engine.Engine;
import swarm.io.engine.docker.DockerEngine;

/// An engine that is absent, hangs, closes the connection, sends invalid data or refuses. Each call
/// returns an error in one line, and tells temporary errors from permanent ones.
class EngineTroubleSlow {
    private static final String STREAM = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n";

    private FakeEngine fake;
    private DockerEngine engine;
    @TempDir Path state;
    private Engine.Watch watch = () -> { };

    @BeforeEach
    void open() throws IOException {
        fake = new FakeEngine();
        engine = new DockerEngine(Endpoint.parse(fake.host()), Specs.LABEL, state.resolve("test"),
                Path.of("s.sock"));
    }

    @AfterEach
    void close() throws IOException {
        watch.close();
        engine.close();
        fake.close();
    }

    /// An engine answers nothing about a container while it starts that container.
    @Test
    void followerOfLogsOutwaitsASlowStart() throws IOException {
        fake.answer("GET /_ping", "HTTP/1.1 200 OK\r\nApi-Version: 1.47\r\n\r\n");
        fake.json("GET /containers/one/json", 200, "{\"Id\":\"one\",\"Config\":{\"Tty\":true}}");
        fake.answer("GET /containers/one/logs", "HTTP/1.1 200 OK\r\n\r\nfirst\n");
        engine.perform(new EngineCall.ListVolumes());
        fake.delay = Duration.ofSeconds(11);
        ByteArrayOutputStream lines = new ByteArrayOutputStream();
        engine.logs("one", new LogOptions(true, true, true, false, "", "", "all", false),
                frame -> lines.write(frame.line()));
        assertEquals("first\n", lines.toString());
    }

    @Test
    void missingEngineIsNamed() throws IOException {
        fake.close();
        assertUnavailable("Cannot connect to the Docker daemon at " + fake.host()
                + ". Is the docker daemon running?", new EngineCall.Describe());
    }

    @Test
    void unknownCdiDeviceIsRefusedBeforeItsContainerIsCreated() {
        String info = """
                HTTP/1.1 200 OK\r
                Api-Version: %s\r
                \r
                {"ServerVersion": "28", "CDISpecDirs": ["/etc/cdi"],
                 "DiscoveredDevices": [{"Source": "cdi", "ID": "example.org/card=0"}]}""";
        EngineAnswer created = new EngineAnswer.Created("c");
        fake.json("POST /containers/create", 201, "{\"Id\":\"c\"}");
        fake.answer("GET /info", info.formatted("1.50"));
        assertEquals(created, createWith("example.org/card=0"));
        assertEquals(new EngineAnswer.Failed(EngineAnswer.Cause.REFUSED, "cannot add device "
                + "example.org/card=7: this node's engine does not know it; `docker info` on the "
                + "node lists its devices"), createWith("example.org/card=7"));
        fake.answer("GET /info", info.formatted("1.49"));
        assertEquals(created, createWith("example.org/card=7"), "an older engine has no list");
    }

    private EngineAnswer createWith(String device) {
        return engine.perform(new EngineCall.Create(Specs.labelled(Specs.request("card", "true"),
                List.of(), Map.of("swarm.devices", device))));
    }

    @Test
    void hangingEngineDoesNotBlockSwarmRequests() throws IOException {
        try (EngineProxy hung = new EngineProxy(fake.host())) {
            hung.set(EngineProxy.Condition.HANGS);
            try (Lab lab = Lab.ofContainers(hung.host()).start();
                    ApiClient api = new ApiClient(lab)) {
                int[] answered = {0};
                Lab.await("a hundred are answered in the time of a few that wait", () -> {
                    assertEquals("inactive", api.read("/info").ok().json().asObj().obj("Swarm")
                            .str("LocalNodeState"));
                    for (String ours : List.of("/version", "/_ping", "/services", "/nodes")) {
                        assertTrue(api.read(ours).status() < 504, ours);
                    }
                    answered[0]++;
                    return answered[0] == 50;
                });
            }
        }
    }

    @Test
    void networkThatAnotherContainerNeededAtTheSameMomentIsUsed() throws IOException {
        Network front = TestObjects.network("front", 1, false);
        fake.json("POST /networks/create", 409, "{\"message\":\"it exists\"}")
                .json("GET /networks/front", 200, "{\"Name\":\"front\",\"Labels\":{\""
                        + Network.LABEL + "\":\"" + front.id() + "\"}}")
                .once("GET /networks/front", 404, "{}");
        assertEquals(Optional.empty(), engine.networks().ensure(front));
        assertEquals(1, fake.requests().stream().filter(sent -> sent.startsWith("POST")).count());
    }

    /// An engine refuses the subnet of a network that it is still creating, and does not show yet.
    @Test
    void containersThatNeedANetworkAtOnceTakeTurns() throws InterruptedException {
        Network front = TestObjects.network("front", 1, false);
        fake.json("POST /networks/create", 201, "{}").delay = Duration.ofMillis(100);
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            threads.invokeAll(Collections.nCopies(2, () -> engine.networks().ensure(front)));
        }
        assertEquals(List.of("GET", "POST", "GET", "POST"), fake.requests().stream()
                .filter(sent -> sent.contains("/networks/")).map(sent -> sent.split(" ")[0])
                .toList());
    }

    @Test
    void anEngineInASwarmOfItsOwnIsRefused() {
        for (String state : List.of("active", "pending", "locked", "error")) {
            fake.json("GET /info", 200, "{\"ServerVersion\":\"1\","
                    + "\"Swarm\":{\"LocalNodeState\":\"" + state + "\"}}");
            EngineAnswer.Failed failed = failed(new EngineCall.Describe());
            assertEquals(EngineAnswer.Cause.REFUSED, failed.cause());
            assertTrue(failed.message().contains("swarm of its own"), failed.message());
        }
    }

    @Test
    void engineWhoseInfoWaitsForANameServerIsNotLost() {
        fake.json("GET /info", 200, "{\"ServerVersion\":\"1\"}");
        EngineAnswer described = engine.perform(new EngineCall.Describe());
        fake.answer("GET /info", FakeEngine.HANG);
        assertEquals(described, engine.perform(new EngineCall.Describe()));
        fake.answer("GET /networks", "");
        assertEquals(EngineAnswer.Cause.UNAVAILABLE, failed(new EngineCall.Describe()).cause());
    }

    @Test
    void engineThatCannotSeeTheStateDirectoryIsNamed() throws IOException {
        fake.json("GET /info", 200, "{\"ServerVersion\":\"1\"}");
        fake.json("POST /containers/create", 400, "{\"message\":\"invalid mount config for type "
                + "\\\"bind\\\": bind source path does not exist: /dev/shm/swarm-1~one~2/key\"}");
        EngineCall.ContainerRequest plain = Specs.request("one", "true");
        EngineAnswer.Failed failed = failed(new EngineCall.Create(new EngineCall.ContainerRequest(
                plain.name(), plain.spec(), plain.labels(), plain.resources(), plain.logDriver(),
                plain.hostPorts(), "", "", List.of(),
                List.of(new EngineCall.ContainerFile("/key", "", "",
                        0400, new byte[1])), HostSettings.NONE)));
        assertEquals(EngineAnswer.Cause.FILES_UNSEEN, failed.cause());
        assertTrue(failed.message().startsWith("cannot give secrets or configs to containers of "
                + "the engine at " + fake.host()), failed.message());
    }

    @Test
    void podmanIsRefusedByName() {
        fake.answer("GET /info", "HTTP/1.1 200 OK\r\nServer: Libpod/5.4.2 (linux)\r\n"
                + "Content-Length: 21\r\n\r\n{\"ServerVersion\":\"5\"}");
        EngineAnswer.Failed failed = failed(new EngineCall.Describe());
        assertEquals(EngineAnswer.Cause.REFUSED, failed.cause());
        assertTrue(failed.message().contains(" is Podman, "), failed.message());
    }

    @Test
    void swarmDaemonIsRefusedAsEngine() {
        fake.answer("GET /info", "HTTP/1.1 200 OK\r\nServer: swarm (linux)\r\nContent-Length: 21"
                + "\r\n\r\n{\"ServerVersion\":\"1\"}");
        EngineAnswer.Failed failed = failed(new EngineCall.Describe());
        assertEquals(EngineAnswer.Cause.REFUSED, failed.cause());
        assertTrue(failed.message().contains("is a swarm daemon like this one"), failed.message());
    }

    @Test
    void unsupportedClusterObjectsAreRefusedInOneSentence() throws IOException {
        fake.json("POST /volumes/create", 500, "{\"message\":\"This node is not a swarm manager. "
                + "Use \\\"docker swarm init\\\"\"}");
        fake.json("POST /networks/create", 400, "{\"message\":\"of the engine's own\"}");
        try (Lab lab = Lab.ofContainers(fake.host()).start();
                ApiClient api = new ApiClient(lab)) {
            ApiClient.Response volume = api.ask("POST", "/v1.41/volumes/create",
                    "{\"Name\":\"o\",\"ClusterVolumeSpec\":{}}");
            assertEquals(501, volume.status());
            assertTrue(volume.text().contains("a cluster volume"), volume.text());
            ApiClient.Response bridge =
                    api.ask("POST", "/v1.41/networks/create", "{\"Name\":\"o\"}");
            assertEquals("400 of the engine's own", bridge.status() + " "
                    + bridge.json().asObj().str("message"));
        }
    }

    @Test
    void engineErrorIsForwardedInOneLine() {
        fake.json("GET /containers/json", 500, "{\"message\":\"disk\\nfull\"}");
        assertUnavailable("disk full", new EngineCall.ListContainers(Specs.LABEL, "us"));
        fake.json("GET /containers/one/json", 500, "<html>");
        assertUnavailable("status 500", new EngineCall.Inspect("one"));
    }

    @Test
    void unexpectedReplyOfTheEngineIsRejected() {
        for (String nonsense : List.of("", "{", "[]", "{}", "null", "{\"Id\":7}", "\u0000")) {
            fake.json("GET /containers/one/json", 200, nonsense);
            assertUnavailable("", new EngineCall.Inspect("one"));
        }
        fake.json("GET /containers/json", 200, "{}");
        assertUnavailable("no list", new EngineCall.ListContainers(Specs.LABEL, "us"));
        fake.json("GET /info", 200, "{}");
        assertUnavailable("no ServerVersion", new EngineCall.Describe());
        fake.json("POST /containers/create", 201, "{}");
        assertUnavailable("no Id", new EngineCall.Create(Specs.request("one", "true")));
    }

    @Test
    void brokenReplyMeansThatTheOutcomeIsUnknown() {
        for (String broken : List.of("", "SSH-2.0-x\r\n", "HTTP/1.1 201 Cre",
                "HTTP/1.1 201 Created\r\nContent-Length: 100\r\n\r\n{\"Id\":")) {
            fake.answer("POST /containers/create", broken);
            assertUnavailable("", new EngineCall.Create(Specs.request("one", "true")));
        }
    }

    @Test
    @Timeout(Lab.PATIENCE_S)
    void hangingEngineTimesOut() {
        fake.answer("GET /info", FakeEngine.HANG);
        assertUnavailable("timed out", new EngineCall.Describe());
    }

    @Test
    void aMissingImageIsPulledWithItsTagAndTheCredentials() {
        fake.answer("POST /images/create", stream("{\"status\":\"Pulling\"}\r\n",
                "{\"status\":\"Done\"}\r\n"));
        assertEquals(new EngineAnswer.Done(),
                engine.perform(
                        new EngineCall.EnsureImage("reg:5000/a/web", "c2VjcmV0", "", false)));
        String pull = fake.requests().getLast();
        assertTrue(pull.startsWith("POST /v1.41/images/create?fromImage=reg%3A5000%2Fa%2Fweb"
                + "%3Alatest HTTP"), pull);
        assertTrue(pull.contains("X-Registry-Auth: c2VjcmV0\r\n"), pull);
        engine.perform(new EngineCall.EnsureImage("web@sha256:0123", "", "", false));
        assertTrue(fake.requests().getLast().contains("fromImage=web%40sha256%3A0123 "));
    }

    @Test
    void anImageWithoutADigestIsPulledAgainUnlessTheRegistryIsSilent() throws IOException {
        fake.json("GET /images/", 200, "{\"Id\":\"sha256:1\"}");
        for (String registry : List.of(stream("{\"status\":\"Done\"}\r\n"),
                stream("{\"error\":\"denied\"}\r\n"), FakeEngine.HANG)) {
            fake.answer("POST /images/create", registry);
            for (String image : List.of("web", "web@sha256:2", "sha256:1")) {
                assertEquals(new EngineAnswer.Done(),
                        engine.perform(new EngineCall.EnsureImage(image, "", "", false)));
            }
        }
        Lab.await("only the tag was pulled", () -> asked("/images/create") == 3);
        long restartNs = timed(new EngineCall.EnsureImage("web", "", "", false));
        long updateNs = timed(new EngineCall.EnsureImage("web", "", "updated", false));
        assertTrue(restartNs < updateNs - 1e9);
    }

    private long timed(EngineCall call) {
        long start = System.nanoTime();
        assertEquals(new EngineAnswer.Done(), engine.perform(call));
        return System.nanoTime() - start;
    }

    @Test
    void nameIsEscapedInThePath() {
        engine.perform(new EngineCall.Inspect("a b/../c?x#+"));
        assertTrue(fake.requests().getLast().startsWith(
                "GET /v1.41/containers/a%20b%2F..%2Fc%3Fx%23%2B/json HTTP"),
                fake.requests().getLast());
    }

    @Test
    void errorWithinThePullProgressIsFound() {
        fake.answer("POST /images/create", stream("{\"status\":\"Pulling\"}\r\n",
                "{\"errorDetail\":{\"message\":\"denied\"}}\r\n"));
        EngineAnswer.Failed failed = failed(new EngineCall.EnsureImage("web", "", "", false));
        assertEquals(EngineAnswer.Cause.REFUSED, failed.cause());
        assertEquals("No such image: web (denied)", failed.message());
    }

    @Test
    void interruptedPullProgressIsAnError() {
        fake.answer("POST /images/create", STREAM + "17\r\n{\"status\":\"Pulling\"}\r\n\r\n");
        assertUnavailable("", new EngineCall.EnsureImage("web", "", "", false));
    }

    @Test
    @Timeout(Lab.PATIENCE_S)
    void silentPullContinues() throws IOException {
        fake.answer("POST /images/create", STREAM + "16\r\n{\"status\":\"Pulling\"}\r\n\r\n"
                + FakeEngine.HANG);
        EngineCall wanted = new EngineCall.EnsureImage("web", "", "", false);
        assertTrue(engine.perform(wanted) instanceof EngineAnswer.InProgress(String message)
                && message.matches("still pulling, silent for \\d+ s: web"));
        CompletableFuture<EngineAnswer> end = CompletableFuture.supplyAsync(
                () -> engine.perform(wanted));
        Lab.await("the image is asked for again", () -> asked("/images/web/json") == 2);
        fake.hangUp();
        assertTrue(end.join() instanceof EngineAnswer.Failed failed
                && failed.cause() == EngineAnswer.Cause.UNAVAILABLE, "it ends with its connection");
        assertEquals(1, asked("/images/create"));
    }

    @Test
    void apiVersionIsTheLowerOfBoth() {
        fake.json("GET /info", 500, "{}");
        for (String[] pair : new String[][] {{"1.24", "/v1.24/info"}, {"1.99", "/v1.47/info"},
                {"2.0", "/info"}, {"1.x", "/info"}}) {
            fake.answer("GET /_ping", "HTTP/1.1 200 OK\r\nApi-Version: " + pair[0]
                    + "\r\nContent-Length: 0\r\n\r\n");
            engine.close();
            engine = new DockerEngine(endpoint(), Specs.LABEL, Path.of("test"), Path.of("s.sock"));
            engine.perform(new EngineCall.Describe());
            assertTrue(fake.requests().getLast().startsWith("GET " + pair[1] + " "),
                    fake.requests().getLast());
        }
    }

    @Test
    void engineThatStopsIsReportedInPlainWords() throws IOException {
        fake.answer("GET /events", STREAM);
        List<EngineEvent> events = new CopyOnWriteArrayList<>();
        watch = engine.watch(events::add);
        Lab.await("the end of the stream", () -> events.size() >= 2);
        assertEquals(new EngineEvent.Disconnected("lost the connection to the engine at "
                + fake.host() + ": it has closed the connection, as it does when it stops"),
                events.get(1));
    }

    @Test
    void eachNewEventStreamIsAResyncAndEachEndADisconnect() throws IOException {
        fake.answer("GET /events", stream("{\"Actor\":{\"ID\":\"1\",\"Attributes\":"
                + "{\"name\":\"one\",\"" + Specs.LABEL + "\":\"us\"}}}\n",
                "{\"Actor\":{\"ID\":\"2\",\"Attributes\":{\"name\":\"of a user\"}}}\n",
                "nonsense\n"));
        List<EngineEvent> events = new CopyOnWriteArrayList<>();
        watch = engine.watch(events::add);
        Lab.await("two streams", () -> events.size() >= 8);
        for (int at = 0; at < 8; at += 4) {
            assertEquals(new EngineEvent.Resync(), events.get(at));
            assertEquals(new EngineEvent.ContainerChanged("1", "one"), events.get(at + 1));
            assertEquals(new EngineEvent.AttachedChanged(), events.get(at + 2));
            assertTrue(events.get(at + 3) instanceof EngineEvent.Disconnected, events.toString());
        }
    }

    /// A client may write a megabyte of labels.
    @Test
    void containersWithLargeLabelsAreSeen() throws IOException {
        String labels = "{\"name\":\"one\",\"" + Specs.LABEL + "\":\""
                + "\\u003c".repeat(400_000) + "\"}";
        fake.answer("GET /events", stream("{\"Actor\":{\"ID\":\"1\",\"Attributes\":" + labels
                + "}}\n"));
        List<EngineEvent> events = new CopyOnWriteArrayList<>();
        watch = engine.watch(events::add);
        Lab.await("a stream", () -> events.size() >= 2);
        assertEquals(new EngineEvent.ContainerChanged("1", "one"), events.get(1));
        fake.json("GET /containers/json", 200, "[" + String.join(",",
                Collections.nCopies(10, "{\"Id\":\"1\",\"Labels\":" + labels + "}")) + "]");
        assertTrue(engine.perform(new EngineCall.ListContainers(Specs.LABEL, ""))
                instanceof EngineAnswer.Listed listed && listed.containers().size() == 10);
    }

    @Test
    void unreachableEngineIsReportedOnce() throws IOException {
        fake.answer("GET /_ping", "").answer("GET /events", "");
        List<EngineEvent> events = new CopyOnWriteArrayList<>();
        watch = engine.watch(events::add);
        Lab.await("four tries", () -> asked(" /_ping ") >= 4);
        assertEquals(1, events.size(), events.toString());
        assertTrue(events.getFirst() instanceof EngineEvent.Disconnected);
    }

    @Test
    void lostEngineIsReportedOnceAndMayBeReplaced() throws IOException {
        fake.answer("GET /events", STREAM + FakeEngine.HANG);
        List<EngineEvent> events = new CopyOnWriteArrayList<>();
        watch = engine.watch(events::add);
        Lab.await("the gap", () -> !events.isEmpty());
        fake.json("GET /events", 500, "{}");
        fake.answer("GET /_ping", "HTTP/1.1 200 OK\r\nApi-Version: 1.30\r\nContent-Length: 0\r\n"
                + "\r\n");
        fake.hangUp();
        Lab.await("three tries", () -> asked(" /v1.30/events") >= 3);
        assertEquals(2, events.size(), events.toString());
        assertTrue(events.getLast() instanceof EngineEvent.Disconnected);
    }

    @Test
    void closingEndsTheWatchAndAnotherMayBegin() throws IOException {
        fake.answer("GET /events", STREAM + FakeEngine.HANG);
        List<EngineEvent> events = new CopyOnWriteArrayList<>();
        watch = engine.watch(events::add);
        Lab.await("the gap", () -> !events.isEmpty());
        watch.close();
        Lab.pause(Duration.ofMillis(500));
        assertEquals(1, asked("/events"));
        watch = engine.watch(events::add);
        Lab.await("the next gap", () -> events.size() == 2);
    }

    @Test
    void interruptedLogsFail() {
        fake.json("GET /containers/one/json", 200, "{\"Id\":\"1\"}");
        fake.answer("GET /containers/one/logs", STREAM + "5\r\n\1\0\0\0\0\r\n");
        ByteArrayOutputStream frames = new ByteArrayOutputStream();
        try {
            engine.logs("one", new LogOptions(true, true, false, false, "", "", "all",
                    false), frame -> frames.write(frame.bytes()));
            throw new AssertionError("logs that break off seem whole");
        } catch (IOException brokenOff) {
            assertEquals(0, frames.size());
        }
    }

    /// The number of requests so far whose first line contains these words.
    private long asked(String words) {
        return fake.requests().stream().filter(text -> text.lines().findFirst().orElse("")
                .contains(words)).count();
    }

    private Endpoint endpoint() {
        return Endpoint.unix(Path.of(fake.host().substring("unix://".length())).toString());
    }

    private static String stream(String... chunks) {
        StringBuilder stream = new StringBuilder(STREAM);
        for (String chunk : chunks) {
            stream.append(Integer.toHexString(chunk.length())).append("\r\n").append(chunk)
                    .append("\r\n");
        }
        return stream.append("0\r\n\r\n").toString();
    }

    private EngineAnswer.Failed failed(EngineCall call) {
        EngineAnswer answer = engine.perform(call);
        assertTrue(answer instanceof EngineAnswer.Failed, answer.toString());
        return (EngineAnswer.Failed) answer;
    }

    private void assertUnavailable(String message, EngineCall call) {
        EngineAnswer.Failed failed = failed(call);
        assertEquals(EngineAnswer.Cause.UNAVAILABLE, failed.cause(), failed.message());
        assertTrue(failed.message().contains(message), failed.message());
        assertTrue(failed.message().indexOf('\n') < 0, failed.message());
    }
}
