package swarm.io.engine.docker;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;
import swarm.core.model.ImageReference;
import swarm.http.Headers;
import swarm.http.Request;
import swarm.http.Timeouts;
import swarm.json.Json;

/// Where the images of an engine come from: a registry, another node, or a build on this machine.
/// The decisions that follow from it are those of [swarm.core.api.LocalImage].
public final class ImageOrigins {
    /// A machine that cannot reach a registry must not wait long before it uses its own build.
    private static final Timeouts REGISTRY = new Timeouts(2_000, 5_000, 5_000);
    /// The API version of Docker 27.2.
    private static final int LISTS_MANIFESTS = 47;

    /// An image that was built or pulled on this machine. `namedAt` is when it got its name here,
    /// and `digests` are those that the engine lists for it.
    public record Own(String id, Instant namedAt, String os, String architecture, long size,
            List<String> digests) { }

    private final DockerApi api;
    private final DockerImages images;
    private final ReceivedImages received;

    ImageOrigins(DockerApi api, DockerImages images, ReceivedImages received) {
        this.api = api;
        this.images = images;
        this.received = received;
    }

    /// Returns the engine's image; empty if it has none, or the image came from another node. A
    /// build of this node that has come back is its own again.
    public Optional<Own> own(String image) throws IOException {
        Optional<Json.Obj> found = images.inspect(image);
        if (found.isEmpty()) {
            return Optional.empty();
        }
        String id = found.get().str("Id");
        if (received.hasId(id) && !isBuild(id)) {
            return Optional.empty();
        }
        Instant named = received.namedAt(id, taggedAt(found.get()));
        return found.map(here -> new Own(id, named,
                here.str("Os"), here.str("Architecture"), here.num("Size"),
                here.arr("RepoDigests").stream().map(Json::asStr).toList()));
    }

    /// Returns the date that an image's builder gave it; empty if the engine lacks the image.
    public Optional<Instant> createdAt(String image) throws IOException {
        return images.inspect(image).map(found -> time(found.str("Created")));
    }

    /// Returns when the engine last gave an image any tag.
    static Instant taggedAt(Json.Obj image) {
        Instant tagged = time(image.obj("Metadata").str("LastTagTime"));
        return tagged.isAfter(Instant.EPOCH) ? tagged : time(image.str("Created"));
    }

    /// Whether an image was neither pulled nor pushed. The classic store lists no digest for such
    /// an image. The containerd store lists the id of every image, and shows the difference only in
    /// the index at the end of a saved image.
    public boolean built(Own image) throws IOException {
        return image.digests().isEmpty()
                || image.digests().stream().allMatch(digest -> digest.endsWith(image.id()))
                && !new SavedImage(api, image.id()).hasRegistry();
    }

    /// Returns when the image with this digest came from another node; empty if it did not.
    public Optional<Instant> receivedAt(String digest) throws IOException {
        return received.time(digest);
    }

    /// Records that an image was built here, and keeps it: a service is about to name it.
    public void rememberBuild(String id) throws IOException {
        received.addBuild(id, content(id).orElse(""));
        images.holds().keep(id);
    }

    /// Keeps an image if it is a build of this node. A later build may have taken its tag.
    public void keepIfBuild(String image) throws IOException {
        if (isBuild(image)) {
            images.holds().keep(ImageReference.digestOrWhole(image));
        }
    }

    /// Moves the tag in the name of a build back to that build, if a build with the same content
    /// has taken it. Otherwise the tasks would have one image and the tag another, and a prune
    /// would delete either. The tag stays on a build that runs, because it is safe there.
    public void giveTagBack(String image) throws IOException {
        ImageReference named = ImageReference.of(image);
        if (!named.hasTag() || !isBuild(image)) {
            return;
        }
        Optional<Own> other =
                own(named.withoutDigest()).filter(tagged -> !tagged.id().equals(named.digest()));
        boolean isEqual = other.isPresent() && sameContent(image, other.get().id())
                && !isDeletedBuild(image);
        boolean mayMove = isEqual && !runs(other.get())
                && samePlatforms(named.digest(), other.get().id()) && built(other.get());
        // That may have read whole images, and a changed build may have taken the tag since.
        if (mayMove && own(named.withoutDigest()).equals(other)) {
            images.tag(named.digest(), named.withoutDigest());
            keepIfBuild(image);
        }
    }

    /// Whether two images have one platform each, or else the same manifests: an inspection shows
    /// only one.
    private boolean samePlatforms(String id, String other) throws IOException {
        List<String> own = manifests(id);
        List<String> others = manifests(other);
        return own.size() <= 1 && others.size() <= 1 || own.equals(others);
    }

    /// Returns the digests of an image's platforms. The classic store has one, and lists none.
    private List<String> manifests(String id) throws IOException {
        if (!api.since(LISTS_MANIFESTS) && api.hasContainerdStore()) {
            return new SavedImage(api, id).manifests();
        }
        return api.ask("/images/json?manifests=1").found().asArr().stream()
                .filter(image -> image.asObj().str("Id").equals(id))
                .flatMap(image -> image.asObj().arr("Manifests").stream()).map(Json::asObj)
                .filter(manifest -> manifest.str("Kind").equals("image"))
                .map(manifest -> manifest.str("ID")).sorted().toList();
    }

    private boolean runs(Own image) throws IOException {
        Json filters = Json.obj().with("ancestor", Json.arr(List.of(image.id())));
        return !api.ask("/containers/json?filters=" + Request.escaped(filters.text())).found()
                .asArr().isEmpty();
    }

    /// Whether two images give the same container. Their ids may differ: with the containerd store,
    /// buildx adds a dated attestation to each build, even if nothing has changed.
    public boolean sameContent(String image, String other) throws IOException {
        Optional<String> content = content(image);
        return content.isPresent() && content.equals(content(other));
    }

    /// Returns a hash of an image's layers, settings and platform, also for a lost build.
    private Optional<String> content(String image) throws IOException {
        Optional<Json.Obj> found = images.inspect(image);
        if (found.isEmpty()) {
            return received.content(ImageReference.digestOrWhole(image));
        }
        String content = found.get().obj("RootFS").text() + found.get().obj("Config").text()
                + found.get().str("Architecture");
        return Optional.of(VerifiedArchive.sha256(content.getBytes(StandardCharsets.UTF_8)));
    }

    /// Whether an image is among the [#rememberedBuilds].
    public boolean isBuild(String image) throws IOException {
        return rememberedBuilds().contains(ImageReference.digestOrWhole(image));
    }

    /// Whether this is a build of this node that the engine has deleted.
    public boolean isDeletedBuild(String image) throws IOException {
        return isBuild(image) && images.inspect(image).isEmpty();
    }

    /// Whether this is a deleted build whose tag another image has. A task then runs that image, as
    /// in Docker, unless another node has the build.
    boolean isLostBuild(String image) throws IOException {
        ImageReference named = ImageReference.of(image);
        return named.hasTag() && isDeletedBuild(image) && own(named.withoutDigest()).isPresent();
    }

    /// Returns the ids that were last passed to [#rememberBuild].
    public List<String> rememberedBuilds() throws IOException {
        return received.builds();
    }

    /// Returns the registry's digest and platforms of an image; empty if the registry does not
    /// have it, or does not answer quickly. `auth` is Docker's X-Registry-Auth, or empty.
    public Optional<Json.Obj> published(String image, String auth) {
        try {
            EngineResponse found = EngineResponse.by(api.send(REGISTRY, "GET",
                    DockerImages.path(image).replaceFirst("images", "distribution") + "/json",
                    credentials(auth), new byte[0]));
            return found.status() == 200 ? Optional.of(found.json().asObj()) : Optional.empty();
        } catch (IOException unanswered) {
            return Optional.empty();
        }
    }

    static Headers credentials(String auth) {
        return auth.isEmpty() ? Headers.NONE : Headers.of("X-Registry-Auth", auth);
    }

    static Instant time(String text) {
        try {
            return OffsetDateTime.parse(text).toInstant();
        } catch (DateTimeParseException absent) {
            return Instant.EPOCH;
        }
    }
}
