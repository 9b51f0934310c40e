package e2e.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import swarm.core.api.ApiRequest;
import swarm.core.model.NodeId;
import swarm.core.orchestrator.ReplicatedLoop;
import swarm.core.orchestrator.RestartRate;
import swarm.core.scheduler.LeaderFixture;
import swarm.http.Endpoint;
import swarm.io.engine.docker.DockerEngine;
import swarm.json.Json;
import swarm.node.images.ImageResolver;

/// Updates of a service whose tag the manager has pulled, while the registry refuses its login.
class PulledTagTest {
    private static final String RECORDED = "app:1@" + hash("a");
    private static final String NEVER = "0001";

    private final FakeEngine fake = new FakeEngine();
    private final LeaderFixture leader =
            new LeaderFixture(() -> List.of(new ReplicatedLoop(new RestartRate())));
    private final DockerEngine engine;

    PulledTagTest(@TempDir Path state) throws IOException {
        engine = new DockerEngine(Endpoint.parse(fake.host()), Specs.LABEL, state.resolve("test"),
                Path.of("s.sock"));
        fake.json("GET /info", 200, "{\"ServerVersion\":\"1\"}");
        fake.json("GET /distribution/", 401, "{\"message\":\"unauthorized\"}");
        leader.service("web", LeaderFixture.spec("web",
                "'TaskTemplate':{'ContainerSpec':{'Image':'" + RECORDED + "'}}"));
    }

    @AfterEach void close() throws IOException {
        engine.close();
        fake.close();
    }

    private static String hash(String digit) {
        return "sha256:" + digit.repeat(64);
    }

    private void image(String name, String digit, String createdYear, String taggedYear) {
        String id = hash(digit.equals("a") ? "1" : "2");
        String image = Json.obj().with("Id", id).with("Created", createdYear + "-01-01T00:00:00Z")
                .with("RepoDigests", Json.arr(List.of("app@" + hash(digit))))
                .with("Metadata", Json.obj().with("LastTagTime", taggedYear + "-01-01T00:00:00Z"))
                .text();
        fake.json("GET /images/" + name + "/json", 200, image);
        fake.json("GET /images/" + id + "/json", 200, image);
    }

    private ImageResolver.Revised update(String image, long forceUpdate) {
        Json spec = Json.obj().with("TaskTemplate", Json.obj().with("ForceUpdate", forceUpdate)
                .with("ContainerSpec", Json.obj().with("Image", image)));
        ApiRequest request = ApiRequest.of("POST", "/services/web/update", new TreeMap<>())
                .with(spec.text().getBytes(StandardCharsets.UTF_8));
        return new ImageResolver(engine.images().origins(), leader.view, new NodeId("n"))
                .revise(request, "web");
    }

    /// The columns: the digest that has the tag, the years of its creation and of its pull, and
    /// the warning with which the service keeps its image.
    @ParameterizedTest
    @CsvSource({"b, 2003, 0001,", "b, 2002, 0001,", "b, 2001, 2999,",
            "b, 2001, 0001, --image app:1@sha256:bbb", "a, 2002, 0001, no registry answers"})
    void pulledImageRunsUnlessItIsALeftover(String digit, String created, String tagged,
            String warning) {
        image("app@" + hash("a"), "a", "2002", NEVER);
        image(RECORDED, "a", "2002", NEVER);
        image("app:1", digit, created, tagged);
        ImageResolver.Revised revised = update("app:1", 0);
        assertEquals(warning == null ? "app:1" : RECORDED,
                Json.parseOrNull(revised.request().body()).asObj().obj("TaskTemplate")
                        .obj("ContainerSpec").str("Image"));
        assertTrue(warning == null ? revised.warning().isEmpty()
                : revised.warning().contains(warning), revised.warning());
    }

    /// The service's task is from 2026.
    @ParameterizedTest
    @CsvSource({"2025, true", "2027, false"})
    void leftoverReplacesNoImageThatOnlyOtherNodesHave(String created, boolean isKept) {
        fake.json("GET /images/app@", 404, "{\"message\":\"No such image\"}");
        fake.json("GET /images/app:1@", 404, "{\"message\":\"No such image\"}");
        image("app:1", "b", created, NEVER);
        assertEquals(isKept, update("app:1", 0).warning().contains("keeps " + RECORDED));
    }

    @ParameterizedTest
    @CsvSource({"a", "b"})
    void forcedUpdateDoesNotAskTheRegistry(String digit) {
        image("app:1", digit, "2003", NEVER);
        update(RECORDED, 1);
        assertEquals(List.of(), fake.requests().stream()
                .filter(request -> request.contains("/distribution/")).toList());
    }
}
