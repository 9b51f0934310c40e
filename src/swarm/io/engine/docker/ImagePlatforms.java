package swarm.io.engine.docker;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import swarm.json.Json;
import swarm.runtime.Time;

/// Keeps out the images from other nodes that this engine's machine cannot run. A registry chooses
/// among the platforms of a name, whereas a node has only the image that it needs itself.
///
/// The check follows the load, because the engine chooses among the platforms of one archive.
final class ImagePlatforms {
    /// A rejected task returns within seconds, and must not fetch the image each time. Yet another
    /// node may get the same digest with more platforms.
    private static final long REMEMBERED_MS = 600_000;
    /// The machines that also run the programs of another architecture.
    private static final List<String> COMPATIBLE = List.of("amd64 386", "arm64 arm");

    private record Refusal(String why, long until) { }

    private final DockerApi api;
    /// The images that were dropped lately, by digest.
    private final Map<String, Refusal> refusals = new ConcurrentHashMap<>();

    ImagePlatforms(DockerApi api) {
        this.api = api;
    }

    /// Returns why the image with this digest was dropped lately; empty if it was not.
    Optional<String> foreign(String digest) {
        refusals.values().removeIf(refusal -> refusal.until() <= Time.now());
        return Optional.ofNullable(refusals.get(digest)).map(Refusal::why);
    }

    /// Returns why the image just loaded cannot run here, and removes it unless the user has it
    /// under a name. Empty if it can run.
    Optional<String> dropIfForeign(String id, String digest) throws IOException {
        Json.Obj image = api.ask(DockerImages.path(id) + "/json").object("Id");
        String its = image.str("Architecture");
        String own = api.ask("/version").object("Arch").str("Arch");
        if (its.isEmpty() || its.equals(own) || COMPATIBLE.contains(own + " " + its)) {
            return Optional.empty();
        }
        if (image.arr("RepoTags").isEmpty()) {
            api.call(DockerImages.TRANSFER, "DELETE", DockerImages.path(id));
        }
        String why = "it is for " + its + ", and this node is " + own
                + "; pull or build the image here";
        refusals.put(digest, new Refusal(why, Time.now() + REMEMBERED_MS));
        return Optional.of(why);
    }
}
