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
/// engine and the registry for the facts from which [ImageChoice] decides.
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
    public Revised revise(ApiRequest update, String service) {
        try {
            return revise(update, new ImageChoice(Lookup.service(view, service),
                    Json.parse(update.body()).asObj()));
        } catch (ApiException | IOException | JsonException unknown) {
            return new Revised(update, "");
        }
    }

    private Revised revise(ApiRequest update, ImageChoice rule) throws IOException {
        // A prune may follow at once, and not every builder reports that it has moved a tag.
        origins.keepIfBuild(rule.recorded());
        if (update.value("rollback").equals("previous")) {
            return new Revised(update, rollbackWarning(rule.service()));
        }
        String auth = !update.header(AUTH).isEmpty() ? update.header(AUTH)
                : rule.service().spec().taskTemplate().container().registryAuth();
        if (rule.changesDigest() && origins.isBuild(rule.wanted())
                && origins.sameContent(rule.recorded(), rule.wanted())
                && origins.published(rule.tag(), auth).isEmpty()) {
            return revised(update, decideEqualBuild(rule));
        }
        if (rule.intent() == ImageChoice.Intent.OTHER) {
            return new Revised(update, rule.absentBuildWarning(view.nodes()));
        }
        return reviseByOwnImage(update, rule, auth);
    }

    /// The registry is asked only if its answer matters, because Docker Hub counts each request.
    private Revised reviseByOwnImage(ApiRequest update, ImageChoice rule, String auth)
            throws IOException {
        Optional<ImageOrigins.Own> other =
                origins.own(rule.tag()).filter(own -> !rule.recorded().endsWith(own.id()));
        boolean isBuild = other.isPresent() && origins.built(other.get());
        boolean mayChange = isBuild || rule.intent() == ImageChoice.Intent.DROP_DIGEST;
        if (!mayChange || origins.published(rule.tag(), auth).isPresent()) {
            return new Revised(update, "");
        }
        if (isBuild) {
            return revised(update, rule.decide(Optional.of(build(other.get(), rule.recorded()))));
        }
        if (other.isPresent() && !hasDigestOf(rule.recorded(), other.get())) {
            String digest = ImageReference.digestOrWhole(other.get().digests().getFirst());
            return revised(update, rule.decidePulled(digest, isOlder(other.get(), rule)));
        }
        return revised(update, rule.decide(Optional.empty()));
    }

    private static boolean hasDigestOf(String image, ImageOrigins.Own own) {
        return own.digests().stream().map(ImageReference::digestOrWhole)
                .anyMatch(ImageReference.digestOrWhole(image)::equals);
    }

    /// Only the containerd store records the time of a pull. Otherwise the images' dates decide,
    /// unless the service has a build of this node: that has lost its tag to the pulled image.
    private Optional<Boolean> isOlder(ImageOrigins.Own pulled, ImageChoice rule)
            throws IOException {
        if (pulled.namedAt().isAfter(rule.service().updatedAt())
                || origins.isBuild(rule.recorded())) {
            return Optional.of(false);
        }
        Instant created = origins.createdAt(pulled.id()).orElse(Instant.EPOCH);
        return origins.createdAt(rule.recorded()).map(created::isBefore)
                .or(() -> predatesTasks(created, rule) ? Optional.of(true) : Optional.empty());
    }

    /// Whether an image existed before the service's image ran. That has to stand in for the date
    /// of an image that only other nodes have.
    private boolean predatesTasks(Instant created, ImageChoice rule) {
        List<Task> tasks = view.tasksOf(rule.service().id()).stream()
                .filter(task -> task.spec().container().image().equals(rule.recorded())).toList();
        return !tasks.isEmpty()
                && tasks.stream().allMatch(task -> created.isBefore(task.createdAt()));
    }

    private String rollbackWarning(Service service) throws IOException {
        String image = service.previousSpec().orElse(service.spec()).taskTemplate().container()
                .image();
        return presence(image, service) != ImageChoice.Presence.DELETED ? ""
                : "the previous build was deleted on this manager; unless another node has it, the "
                + "rollback cannot bring it back, and you must build that version again";
    }

    private ImageChoice.Choice decideEqualBuild(ImageChoice rule) throws IOException {
        if (origins.isBuild(rule.recorded())) {
            // Otherwise the unchanged builds would push it out of the remembered ones.
            origins.rememberBuild(ImageReference.digestOrWhole(rule.recorded()));
            origins.giveTagBack(rule.recorded());
        }
        return rule.decideEqualBuild(presence(rule.recorded(), rule.service()));
    }

    private ImageChoice.Presence presence(String image, Service service) throws IOException {
        if (!origins.isDeletedBuild(image)) {
            return ImageChoice.Presence.HERE;
        }
        boolean runsElsewhere = view.tasksOf(service.id()).stream()
                .filter(task -> task.state() == TaskState.RUNNING)
                .filter(task -> !task.nodeId().equals(Optional.of(self)))
                .anyMatch(task -> task.spec().container().image().equals(image));
        return runsElsewhere ? ImageChoice.Presence.ELSEWHERE : ImageChoice.Presence.DELETED;
    }

    private static Revised revised(ApiRequest update, ImageChoice.Choice choice) {
        return new Revised(update.with(choice.spec().text().getBytes(StandardCharsets.UTF_8)),
                choice.warning());
    }

    private ImageChoice.Build build(ImageOrigins.Own build, String recorded) throws IOException {
        origins.rememberBuild(build.id());
        return new ImageChoice.Build(build.id(),
                new Placement.Platform(build.architecture(), build.os()), origin(recorded, build));
    }

    /// Returns how this host got the service's image. Both times are by this host's clock.
    private ImageChoice.Origin origin(String recorded, ImageOrigins.Own build) throws IOException {
        Optional<ImageOrigins.Own> own = origins.own(recorded);
        if (own.isPresent()) {
            return origins.built(own.get()) ? ImageChoice.Origin.BUILT : ImageChoice.Origin.PULLED;
        }
        String digest = ImageReference.digestOrWhole(recorded);
        if (origins.isBuild(recorded)) {
            return ImageChoice.Origin.BUILT;
        }
        return origins.receivedAt(digest).map(at -> at.isBefore(build.namedAt())
                ? ImageChoice.Origin.RECEIVED_BEFORE_BUILD
                : ImageChoice.Origin.RECEIVED_AFTER_BUILD).orElse(ImageChoice.Origin.ABSENT);
    }
}
