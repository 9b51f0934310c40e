package swarm.node.images;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import swarm.core.api.ApiException;
import swarm.core.api.ApiRequest;
import swarm.core.api.ApiResponse;
import swarm.core.api.ImageChoice;
import swarm.core.api.ImageUpdate;
import swarm.core.api.LocalImage;
import swarm.core.api.LocalImage.Build.Origin;
import swarm.core.api.Lookup;
import swarm.core.model.ImageReference;
import swarm.core.model.NodeId;
import swarm.core.model.Placement;
import swarm.core.model.Service;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.store.View;
import swarm.io.engine.docker.ImageOrigins;
import swarm.json.Json;
import swarm.json.JsonException;

/// Chooses the digest that a service records, on the manager whose socket the client uses. It is
/// the registry's. If no registry has the image and it was built here, it is the image's id.
///
/// Clients ask for the digest when the user names an image. For an update this class asks the
/// engine and the registry for the facts from which [LocalImage] decides.
///
/// If the registry does not answer, an image that was pulled on this manager runs unless it is
/// older than the service's. A manager that lacks the service's image compares with the age of its
/// tasks.
public record ImageResolver(ImageOrigins origins, View view, NodeId self) {
    private static final String AUTH = "x-registry-auth";
    private static final String MANIFEST = "application/vnd.docker.distribution.manifest.v2+json";

    /// An update as the leader gets it. `warning` is for the client, or empty.
    public record Revised(ApiRequest request, String warning) {
        /// Returns the leader's answer with the warning.
        public ApiResponse warned(ApiResponse answer) {
            if (warning.isEmpty() || answer.status() != 200) {
                return answer;
            }
            List<Json> all = new ArrayList<>(List.of(new Json.Str(warning)));
            all.addAll(Json.parseOrNull(answer.body()).asObj().arr("Warnings"));
            return ApiResponse.json(200, Json.obj().with("Warnings", new Json.Arr(all)));
        }
    }

    /// Answers a client that asks for an image's digest; empty if the engine is to answer. With the
    /// query `local=1` no registry is asked.
    public Optional<ApiResponse> digest(ApiRequest request, String image) {
        try {
            return ImageReference.isId(image) ? Optional.of(refuseId(image))
                    : resolve(request, image);
        } catch (IOException unknown) {
            return Optional.empty();
        }
    }

    /// An id gets no digest, as in Docker, so the client sends it as it was given. A build is held
    /// nevertheless.
    private ApiResponse refuseId(String id) throws IOException {
        Optional<ImageOrigins.Own> own = origins.own(id);
        if (own.isPresent() && origins.built(own.get())) {
            origins.rememberBuild(own.get().id());
        }
        return ApiResponse.error(404, "no manifest found for full image ID");
    }

    private Optional<ApiResponse> resolve(ApiRequest request, String image) throws IOException {
        boolean local = request.flag("local");
        Optional<ImageOrigins.Own> own = origins.own(image);
        Optional<Json.Obj> found = local || own.isEmpty() ? Optional.empty()
                : origins.published(image, request.header(AUTH));
        if (found.isEmpty() && own.isPresent() && origins.built(own.get())) {
            origins.rememberBuild(own.get().id());
            found = own.map(built -> Json.obj()
                    .with("Descriptor", Json.obj().with("mediaType", MANIFEST)
                            .with("digest", built.id()).with("size", built.size()))
                    .with("Platforms", new Json.Arr(List.of(Json.obj().with("os", built.os())
                            .with("architecture", built.architecture())))));
        }
        return found.map(digest -> ApiResponse.json(200, digest)).or(() -> !local ? Optional.empty()
                : Optional.of(ApiResponse.error(404, "no registry was asked for " + image)));
    }

    /// Returns the update of a service with the image that the user means. It is unchanged if the
    /// engine fails, or if the leader will refuse it.
    public Revised revise(ApiRequest request, String service) {
        try {
            return revise(request, new ImageUpdate(Lookup.service(view, service),
                    Json.parse(request.body()).asObj()));
        } catch (ApiException | IOException | JsonException unknown) {
            return new Revised(request, "");
        }
    }

    private Revised revise(ApiRequest request, ImageUpdate update) throws IOException {
        // A prune may follow at once, and not every builder reports that it has moved a tag.
        origins.keepIfBuild(update.recorded());
        if (request.value("rollback").equals("previous")) {
            return new Revised(request, rollbackWarning(update.service()));
        }
        String auth = !request.header(AUTH).isEmpty() ? request.header(AUTH)
                : update.service().spec().taskTemplate().container().registryAuth();
        if (update.changesDigest() && origins.isBuild(update.wanted())
                && origins.sameContent(update.recorded(), update.wanted())
                && origins.published(update.tag(), auth).isEmpty()) {
            return revised(request, equalBuild(update).choose(update));
        }
        if (update.intent() == ImageUpdate.Intent.OTHER) {
            return new Revised(request, update.absentBuildWarning(view.nodes()));
        }
        return reviseByOwnImage(request, update, auth);
    }

    /// The registry is asked only if its answer matters, because Docker Hub counts each request.
    private Revised reviseByOwnImage(ApiRequest request, ImageUpdate update, String auth)
            throws IOException {
        Optional<ImageOrigins.Own> other =
                origins.own(update.tag()).filter(own -> !update.recorded().endsWith(own.id()));
        boolean isBuild = other.isPresent() && origins.built(other.get());
        boolean mayChange = isBuild || update.intent() == ImageUpdate.Intent.DROP_DIGEST;
        if (!mayChange || origins.published(update.tag(), auth).isPresent()) {
            return new Revised(request, "");
        }
        if (isBuild) {
            return revised(request, build(other.get(), update.recorded()).choose(update));
        }
        if (other.isPresent() && !hasDigestOf(update.recorded(), other.get())) {
            String digest = ImageReference.digestOrWhole(other.get().digests().getFirst());
            return revised(request,
                    new LocalImage.Pulled(digest, isOlder(other.get(), update)).choose(update));
        }
        return revised(request, new LocalImage.None().choose(update));
    }

    private static boolean hasDigestOf(String image, ImageOrigins.Own own) {
        return own.digests().stream().map(ImageReference::digestOrWhole)
                .anyMatch(ImageReference.digestOrWhole(image)::equals);
    }

    /// Only the containerd store records the time of a pull. Otherwise the images' dates decide,
    /// unless the service has a build of this node: that has lost its tag to the pulled image.
    private Optional<Boolean> isOlder(ImageOrigins.Own pulled, ImageUpdate update)
            throws IOException {
        if (pulled.namedAt().isAfter(update.service().updatedAt())
                || origins.isBuild(update.recorded())) {
            return Optional.of(false);
        }
        Instant created = origins.createdAt(pulled.id()).orElse(Instant.EPOCH);
        return origins.createdAt(update.recorded()).map(created::isBefore)
                .or(() -> predatesTasks(created, update) ? Optional.of(true) : Optional.empty());
    }

    /// Whether an image existed before the service's image ran. That has to stand in for the date
    /// of an image that only other nodes have.
    private boolean predatesTasks(Instant created, ImageUpdate update) {
        List<Task> tasks = view.tasksOf(update.service().id()).stream()
                .filter(task -> task.spec().container().image().equals(update.recorded())).toList();
        return !tasks.isEmpty()
                && tasks.stream().allMatch(task -> created.isBefore(task.createdAt()));
    }

    private String rollbackWarning(Service service) throws IOException {
        String image = service.previousSpec().orElse(service.spec()).taskTemplate().container()
                .image();
        return presence(image, service) != LocalImage.Presence.DELETED ? ""
                : "the previous build was deleted on this manager; unless another node has it, the "
                + "rollback cannot bring it back, and you must build that version again";
    }

    private LocalImage equalBuild(ImageUpdate update) throws IOException {
        if (origins.isBuild(update.recorded())) {
            // Otherwise the unchanged builds would push it out of the remembered ones.
            origins.rememberBuild(ImageReference.digestOrWhole(update.recorded()));
            origins.giveTagBack(update.recorded());
        }
        return new LocalImage.EqualBuild(presence(update.recorded(), update.service()));
    }

    private LocalImage.Presence presence(String image, Service service) throws IOException {
        if (!origins.isDeletedBuild(image)) {
            return LocalImage.Presence.HERE;
        }
        boolean runsElsewhere = view.tasksOf(service.id()).stream()
                .filter(task -> task.state() == TaskState.RUNNING)
                .filter(task -> !task.nodeId().equals(Optional.of(self)))
                .anyMatch(task -> task.spec().container().image().equals(image));
        return runsElsewhere ? LocalImage.Presence.ELSEWHERE : LocalImage.Presence.DELETED;
    }

    private static Revised revised(ApiRequest request, ImageChoice choice) {
        return new Revised(request.with(choice.spec().text().getBytes(StandardCharsets.UTF_8)),
                choice.warning());
    }

    private LocalImage.Build build(ImageOrigins.Own build, String recorded) throws IOException {
        origins.rememberBuild(build.id());
        return new LocalImage.Build(build.id(),
                new Placement.Platform(build.architecture(), build.os()), origin(recorded, build));
    }

    /// Returns how this host got the service's image. Both times are by this host's clock.
    private Origin origin(String recorded, ImageOrigins.Own build) throws IOException {
        Optional<ImageOrigins.Own> own = origins.own(recorded);
        if (own.isPresent()) {
            return origins.built(own.get()) ? Origin.BUILT : Origin.PULLED;
        }
        String digest = ImageReference.digestOrWhole(recorded);
        if (origins.isBuild(recorded)) {
            return Origin.BUILT;
        }
        return origins.receivedAt(digest).map(at -> at.isBefore(build.namedAt())
                ? Origin.RECEIVED_BEFORE_BUILD
                : Origin.RECEIVED_AFTER_BUILD).orElse(Origin.ABSENT);
    }
}
