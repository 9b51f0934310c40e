package swarm.node.images;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import swarm.core.api.ApiRequest;
import swarm.core.api.ApiResponse;
import swarm.core.api.Lookup;
import swarm.core.model.Service;
import swarm.core.model.Task;
import swarm.core.model.TaskSpec;
import swarm.core.store.View;
import swarm.io.engine.docker.DockerImages;
import swarm.io.engine.docker.ImageOrigins;
import swarm.json.Json;
import swarm.json.JsonException;
import swarm.json.JsonView;
import swarm.json.RecordCodec;

/// Chooses the digest that a service records, on the manager whose socket the client uses. It is
/// the registry's. If no registry has the image and it was built here, it is the image's id.
///
/// Clients ask for the digest when the user names an image. Three kinds of update need more, and
/// are revised before they go to the leader:
///
/// - A forced update takes a build that is newer than the service's digest. Docker runs that build
///   too, because it records no digest for it.
/// - An update that drops the digest while no registry answers keeps the digest. Each node would
///   otherwise go back to the image that has the tag there.
/// - A stack that is deployed on a manager with an older build keeps its digest too. Docker changes
///   nothing then.
public record ImageResolver(ImageOrigins origins, View view) {
    private static final String AUTH = "x-registry-auth";
    /// The label in which `docker stack deploy` keeps the image as the stack's file names it.
    private static final String STACK_IMAGE = "com.docker.stack.image";
    private static final String MANIFEST = "application/vnd.docker.distribution.manifest.v2+json";

    /// An update as the leader gets it. `warning` is for the client, or empty.
    public record Revised(ApiRequest request, String warning) {
        /// Returns the leader's answer with the warning.
        public ApiResponse warned(ApiResponse answer) {
            return warning.isEmpty() || answer.status() != 200 ? answer : ApiResponse.json(200,
                    Json.obj().with("Warnings", Json.arr(List.of(warning))));
        }
    }

    /// Answers a client that asks for an image's digest; empty if the engine is to answer. With the
    /// query `local=1` no registry is asked.
    public Optional<ApiResponse> digest(ApiRequest request, String image) {
        try {
            return resolve(request, image);
        } catch (IOException unknown) {
            return Optional.empty();
        }
    }

    private Optional<ApiResponse> resolve(ApiRequest request, String image) throws IOException {
        boolean local = request.flag("local");
        Optional<ImageOrigins.Own> own = origins.own(image);
        Optional<Json.Obj> found = local || own.isEmpty() ? Optional.empty()
                : origins.published(image, request.header(AUTH));
        if (found.isEmpty() && own.isPresent() && origins.built(own.get())) {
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
            return Lookup.service(view, service) instanceof Lookup.Found<Service>(Service old)
                    ? revise(update, Json.parse(update.body()).asObj(), old)
                    : new Revised(update, "");
        } catch (IOException | JsonException unknown) {
            return new Revised(update, "");
        }
    }

    private Revised revise(ApiRequest update, Json.Obj spec, Service service) throws IOException {
        TaskSpec old = service.spec().taskTemplate();
        Json.Obj task = spec.obj("TaskTemplate");
        String recorded = old.container().image();
        String name = DockerImages.name(recorded);
        String wanted = task.obj("ContainerSpec").str("Image");
        boolean tagged = name.equals(recorded) || name.lastIndexOf(':') > name.lastIndexOf('/');
        boolean forced = wanted.equals(recorded) && task.num("ForceUpdate") != old.forceUpdate();
        boolean dropped = wanted.equals(name) && !name.equals(recorded);
        if (!tagged || update.value("rollback").equals("previous")) {
            return new Revised(update, "");
        }
        if (deploysATag(spec) && isOldBuild(wanted, service)) {
            return new Revised(withRecordedImage(update, spec, old), "this manager's build is "
                    + "older than the service's last change, so the service keeps " + recorded
                    + "; to use the build, run `swarm service update --image " + name + " "
                    + service.spec().name() + "`");
        }
        if (!forced && !dropped) {
            return new Revised(update, "");
        }
        String auth = update.header(AUTH).isEmpty() ? old.container().registryAuth()
                : update.header(AUTH);
        Optional<ImageOrigins.Own> newer = origins.own(name).filter(own -> newer(own, service));
        if (dropped && newer.isEmpty() && origins.published(name, auth).isEmpty()) {
            return new Revised(withRecordedImage(update, spec, old), "no registry answers for "
                    + "image " + name + ", so the service keeps " + recorded);
        }
        if (forced && newer.isPresent() && !pulled(recorded) && origins.built(newer.get())
                && origins.published(name, auth).isEmpty()) {
            return new Revised(with(update, spec, withBuild(task, name, newer.get())), "");
        }
        return new Revised(update, "");
    }

    /// Whether a spec comes from `stack deploy`, and the file names no digest. `service update`
    /// sends the label too, but not the empty privileges, because they are not stored.
    private static boolean deploysATag(Json.Obj spec) {
        Json.Obj container = spec.obj("TaskTemplate").obj("ContainerSpec");
        return spec.obj("Labels").str(STACK_IMAGE).matches("[^@]+")
                && container.find("Privileges").orElse(Json.NULL) != Json.NULL;
    }

    /// Whether `wanted` is this manager's build of the service's tag, and the service has a later
    /// image from elsewhere. Between two builds of this manager the tag decides, and no clock.
    private boolean isOldBuild(String wanted, Service service) throws IOException {
        String recorded = service.spec().taskTemplate().container().image();
        String name = DockerImages.name(recorded);
        if (wanted.equals(recorded) || name.equals(recorded) || !wanted.startsWith(name + "@")) {
            return false;
        }
        Optional<ImageOrigins.Own> own = origins.own(name);
        return own.isPresent() && wanted.endsWith(own.get().id()) && !newer(own.get(), service)
                && origins.built(own.get())
                && (origins.own(recorded).isEmpty() || pulled(recorded));
    }

    /// Whether an image got its name after the service had recorded its own image. The service had
    /// done so by its last change, and by the creation of each task with that image. Tasks prove
    /// nothing about a build that the service has had and given up: it has returned to theirs.
    private boolean newer(ImageOrigins.Own image, Service service) {
        String recorded = service.spec().taskTemplate().container().image();
        List<Task> tasks = view.tasksOf(service.id());
        boolean had = service.rolledBackImage().endsWith(image.id()) || tasks.stream()
                .anyMatch(task -> task.spec().container().image().endsWith(image.id()));
        return image.namedAt().isAfter(service.updatedAt()) || !had && tasks.stream()
                .anyMatch(task -> task.spec().container().image().equals(recorded)
                        && image.namedAt().isAfter(task.createdAt()));
    }

    /// Whether this engine got the image with this digest from a registry.
    private boolean pulled(String recorded) throws IOException {
        Optional<ImageOrigins.Own> own = origins.own(recorded);
        return own.isPresent() && !origins.built(own.get());
    }

    /// Returns the update with the image and the platforms that the service has.
    private static ApiRequest withRecordedImage(ApiRequest update, Json.Obj spec, TaskSpec old) {
        Json placement = RecordCodec.toJson(old.placementOrAnywhere(), JsonView.API);
        return with(update, spec, withImage(spec.obj("TaskTemplate"), old.container().image(),
                placement.asObj().arr("Platforms")));
    }

    /// Nodes name the architecture `arm` in many ways, so it is left open, as clients do.
    private static Json.Obj withBuild(Json.Obj task, String name, ImageOrigins.Own build) {
        Json platform = Json.obj().with("OS", build.os()).with("Architecture",
                build.architecture().equals("arm") ? "" : build.architecture());
        return withImage(task, name + "@" + build.id(), List.of(platform));
    }

    private static Json.Obj withImage(Json.Obj task, String image, List<Json> platforms) {
        Json.Obj placement = task.obj("Placement").with("Platforms", new Json.Arr(platforms));
        return task.with("ContainerSpec", task.obj("ContainerSpec").with("Image", image))
                .with("Placement", placement);
    }

    private static ApiRequest with(ApiRequest update, Json.Obj spec, Json.Obj task) {
        return update.with(spec.with("TaskTemplate", task).text().getBytes(StandardCharsets.UTF_8));
    }
}
