package swarm.core.api;

import java.util.List;
import swarm.core.model.ImageReference;
import swarm.core.model.Node;
import swarm.core.model.Placement;
import swarm.core.model.Service;
import swarm.json.Json;
import swarm.json.JsonView;
import swarm.json.RecordCodec;

/// Reads and changes the image in an update of a service. `spec` is the new spec as the client has
/// sent it. [LocalImage] decides on the change.
public record ImageUpdate(Service service, Json.Obj spec) {
    /// The label in which `docker stack deploy` keeps the image as the stack's file names it.
    private static final String STACK_IMAGE = "com.docker.stack.image";

    /// What an update says about the service's tag.
    public enum Intent {
        /// `update --force`, with the recorded digest.
        FORCE,
        /// `stack deploy` of a file without a digest, for which the client has found another one.
        DEPLOY,
        /// The tag without a digest.
        DROP_DIGEST,
        /// Anything else. The update stays as it is.
        OTHER
    }

    /// Returns the image that the service has.
    public String recorded() {
        return service.spec().taskTemplate().container().image();
    }

    /// Returns the image that the update names.
    public String wanted() {
        return task().obj("ContainerSpec").str("Image");
    }

    /// Returns the service's image without its digest.
    public String tag() {
        return ImageReference.of(recorded()).withoutDigest();
    }

    public Intent intent() {
        boolean hasTag = ImageReference.of(recorded()).hasTag() && !ImageReference.isId(tag());
        if (!ImageReference.hasDigest(recorded()) || !hasTag) {
            return Intent.OTHER;
        }
        if (wanted().equals(recorded())) {
            return isForced() ? Intent.FORCE : Intent.OTHER;
        }
        if (wanted().equals(tag())) {
            return Intent.DROP_DIGEST;
        }
        return deploysATag() && wanted().startsWith(tag() + "@") ? Intent.DEPLOY : Intent.OTHER;
    }

    /// Whether the update names another digest of the service's tag, and is not forced.
    public boolean changesDigest() {
        return ImageReference.hasDigest(recorded()) && wanted().startsWith(tag() + "@")
                && !wanted().equals(recorded()) && !isForced();
    }

    /// Returns a warning if the update asks for an image without a digest, while a manager cannot
    /// offer its build; otherwise "".
    public String absentBuildWarning(List<Node> nodes) {
        boolean asksForImage = isForced() || !wanted().equals(recorded());
        if (!asksForImage || ImageReference.hasDigest(wanted()) || ImageReference.isId(wanted())) {
            return "";
        }
        List<String> absent = nodes.stream()
                .filter(node -> node.spec().role() == Node.Role.MANAGER)
                .filter(node -> !node.reports() || node.description().stopping())
                .map(node -> node.description().hostname()).sorted().toList();
        return absent.isEmpty() ? "" : "tasks may get an old image if " + wanted() + " was last "
                + "built on a manager that is not available (" + String.join(", ", absent) + "); "
                + "once it is back, run " + command("--force");
    }

    private boolean isForced() {
        return task().num("ForceUpdate") != service.spec().taskTemplate().forceUpdate();
    }

    /// Whether the spec comes from `stack deploy`, and the file names no digest. `service update`
    /// sends the label too, but not the empty privileges, because they are not stored.
    private boolean deploysATag() {
        return spec.obj("Labels").str(STACK_IMAGE).matches("[^@]+")
                && task().obj("ContainerSpec").find("Privileges").orElse(Json.NULL) != Json.NULL;
    }

    ImageChoice asSent(String warning) {
        return new ImageChoice(spec, warning);
    }

    /// Chooses the image and the platforms that the service has.
    ImageChoice keepImage(String warning) {
        return new ImageChoice(withImage(recorded(),
                service.spec().taskTemplate().placementOrAnywhere().platforms()), warning);
    }

    /// Nodes name the architecture `arm` in many ways, so it is left open, as clients do.
    ImageChoice takeBuild(String id, Placement.Platform built) {
        Placement.Platform platform = built.architecture().equals("arm")
                ? new Placement.Platform("", built.os()) : built;
        return new ImageChoice(withImage(tag() + "@" + id, List.of(platform)), "");
    }

    /// Returns the command that updates the service with these options, for a warning.
    String command(String options) {
        return "`swarm service update " + options + " " + service.spec().name() + "`";
    }

    private Json.Obj withImage(String image, List<Placement.Platform> platforms) {
        Json list = new Json.Arr(platforms.stream()
                .map(platform -> RecordCodec.toJson(platform, JsonView.API)).toList());
        return spec.with("TaskTemplate", task()
                .with("ContainerSpec", task().obj("ContainerSpec").with("Image", image))
                .with("Placement", task().obj("Placement").with("Platforms", list)));
    }

    private Json.Obj task() {
        return spec.obj("TaskTemplate");
    }
}
