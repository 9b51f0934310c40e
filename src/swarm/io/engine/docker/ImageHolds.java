package swarm.io.engine.docker;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import swarm.core.model.Ids;
import swarm.http.Request;
import swarm.http.Timeouts;
import swarm.json.Json;

/// Keeps builds in the engine, each with a further tag: `swarm-held:` and its short id. With the
/// containerd store, BuildKit deletes an image whose only tag goes to the next build, even under a
/// running container. (moby builder/builder-next/exporter/wrapper.go)
///
/// The classic store keeps such an image by itself, and a hold does harm there: `image prune -a`
/// leaves a used image only one of its tags. (moby daemon/images/image_prune.go)
///
/// The time of an image's last tag decides which build is newer, and a hold must not change that.
/// So the earlier time is recorded for [ImageOrigins#own].
public final class ImageHolds {
    private static final String REPOSITORY = "swarm-held";
    private static final Timeouts CALL = new Timeouts(2_000, 30_000, 10_000);

    private final DockerApi api;
    private final ReceivedImages files;

    ImageHolds(DockerApi api, ReceivedImages files) {
        this.api = api;
        this.files = files;
    }

    /// Returns the ids of the images that have the tag now; a prune may remove it at any time. In
    /// the classic store it first removes the tag from each image that has another.
    public List<String> refresh() throws IOException {
        Json filters = Json.obj().with("reference", Json.arr(List.of(REPOSITORY)));
        EngineResponse listed = api.ask("/images/json?filters=" + Request.escaped(filters.text()));
        List<String> held = new ArrayList<>();
        for (Json image : expect(listed, 200).json().asArr()) {
            String id = image.asObj().str("Id");
            if (!api.hasContainerdStore() && inspect(id).arr("RepoTags").size() > 1) {
                release(id);
            } else {
                held.add(id);
            }
        }
        return held;
    }

    /// Gives an image of the containerd store the tag, unless it has the tag or is gone.
    public synchronized void hold(String id) throws IOException {
        if (!api.hasContainerdStore()) {
            return;
        }
        String path = DockerImages.path(id);
        EngineResponse found = expect(api.ask(path + "/json"), 200, 404);
        if (found.status() == 200
                && !found.object("Id").arr("RepoTags").contains(new Json.Str(name(id)))) {
            Instant namedAt = files.namedAt(id, ImageOrigins.taggedAt(found.object("Id")));
            expect(api.call(CALL, "POST", path + "/tag?repo=" + REPOSITORY + "&tag=" + tag(id)),
                    200, 201);
            files.addNamedAt(id, ImageOrigins.taggedAt(inspect(id)), namedAt);
        }
    }

    /// Removes the tag, and with it an image that has no other. The engine refuses that while a
    /// container has the image, which then remains held.
    public synchronized void release(String id) throws IOException {
        expect(api.call(CALL, "DELETE", DockerImages.path(name(id))), 200, 404, 409);
    }

    private Json.Obj inspect(String id) throws IOException {
        return api.ask(DockerImages.path(id) + "/json").object("Id");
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
        return Ids.shortId(id.substring(id.indexOf(':') + 1));
    }
}
