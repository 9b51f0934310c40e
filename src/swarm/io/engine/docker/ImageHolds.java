package swarm.io.engine.docker;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import swarm.http.Timeouts;
import swarm.json.Json;

/// Keeps builds in the engine, each with a further tag: `swarm-held:` and its short id. With the
/// containerd store, BuildKit deletes an image whose only tag goes to the next build, even under a
/// running container. (moby builder/builder-next/exporter/wrapper.go)
///
/// The time of an image's last tag decides which build is newer, and a hold must not change that.
/// So the earlier time is recorded for [ImageOrigins#own].
public final class ImageHolds {
    private static final String REPOSITORY = "swarm-held";
    private static final int SHORT_ID_LENGTH = 12;
    private static final Timeouts CALL = new Timeouts(2_000, 30_000, 10_000);

    private final DockerApi api;
    private final ReceivedImages files;

    ImageHolds(DockerApi api, ReceivedImages files) {
        this.api = api;
        this.files = files;
    }

    /// Returns the ids that were passed to [#hold], and are not released.
    public List<String> held() throws IOException {
        return files.held();
    }

    /// Gives an image the tag, unless it has the tag or is gone.
    public synchronized void hold(String id) throws IOException {
        String path = DockerImages.path(id);
        EngineResponse found = expect(api.ask(path + "/json"), 200, 404);
        if (found.status() == 200
                && !found.object("Id").arr("RepoTags").contains(new Json.Str(name(id)))) {
            Instant namedAt = files.namedAt(id, ImageOrigins.taggedAt(found.object("Id")));
            expect(api.call(CALL, "POST", path + "/tag?repo=" + REPOSITORY + "&tag=" + tag(id)),
                    200, 201);
            files.addNamedAt(id, ImageOrigins.taggedAt(api.ask(path + "/json").object("Id")),
                    namedAt);
        }
        files.addHeld(id);
    }

    /// Removes the tag, and with it an image that has no other. The engine refuses that while a
    /// container has the image, which then remains held.
    public synchronized void release(String id) throws IOException {
        EngineResponse removed = api.call(CALL, "DELETE", DockerImages.path(name(id)));
        if (expect(removed, 200, 404, 409).status() != 409) {
            files.removeHeld(id);
        }
    }

    private static EngineResponse expect(EngineResponse response, int... statuses)
            throws IOException {
        if (IntStream.of(statuses).noneMatch(status -> status == response.status())) {
            throw new IOException(response.message());
        }
        return response;
    }

    private static String name(String id) {
        return REPOSITORY + ":" + tag(id);
    }

    private static String tag(String id) {
        String digits = id.substring(id.indexOf(':') + 1);
        return digits.substring(0, Math.min(SHORT_ID_LENGTH, digits.length()));
    }
}
