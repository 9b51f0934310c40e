package e2e.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import swarm.core.api.ApiRequest;
import swarm.core.model.NodeId;
import swarm.core.store.View;
import swarm.http.Endpoint;
import swarm.io.engine.docker.DockerEngine;
import swarm.node.images.ImageResolver;

/// Docker's libraries ask for a digest also for an image's id, and append any that they get.
class ImageIdTest {
    private static final String ID = "sha256:" + "a".repeat(64);

    @Test void idOfABuildGetsNoDigestButTheBuildIsKept(@TempDir Path state) throws IOException {
        try (FakeEngine fake = new FakeEngine();
                DockerEngine engine = new DockerEngine(Endpoint.parse(fake.host()), Specs.LABEL,
                        state.resolve("test"), Path.of("s.sock"))) {
            fake.json("GET /info", 200, "{\"ServerVersion\":\"1\"}");
            fake.json("GET /images/", 200, "{\"Id\":\"" + ID + "\",\"RepoTags\":[\"app:1\"]}");
            ImageResolver resolver =
                    new ImageResolver(engine.images().origins(), View.empty(), new NodeId("n"));
            ApiRequest request = ApiRequest.of("GET", "/distribution", new TreeMap<>());
            assertEquals(404, resolver.digest(request, ID).orElseThrow().status());
            assertEquals(List.of(ID), engine.images().origins().rememberedBuilds());
            assertEquals(200, resolver.digest(request, "app:1").orElseThrow().status());
        }
    }
}
