package swarm.core.api;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import swarm.core.model.ImageReference;
import swarm.core.model.Node;
import swarm.core.model.Placement;
import swarm.core.model.Service;
import swarm.json.Json;
import swarm.json.JsonView;
import swarm.json.RecordCodec;

/// Decides which image an update runs if no registry answers for the service's tag. `spec` is the
/// new spec as the client has sent it. The times of the service take no part.
///
/// Source: swarm-images(7). Departs: Docker records no digest for a build, so each of its
/// nodes runs whatever has the tag there.
public record ImageChoice(Service service, Json.Obj spec) {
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

    /// How the manager at which an update arrives got the image that the service has.
    public enum Origin { BUILT, PULLED, RECEIVED_BEFORE_BUILD, RECEIVED_AFTER_BUILD, ABSENT }

    /// That manager's build of the tag, other than the service's image, and the origin of the
    /// service's image there.
    public record Build(String id, Placement.Platform platform, Origin recorded) { }

    /// Where an image is known to be, as seen from the manager at which an update arrives. It is
    /// `ELSEWHERE` if that manager has deleted its build, and a task runs it on another node.
    public enum Presence { HERE, ELSEWHERE, DELETED }

    /// The spec for the leader. `warning` is for the client, or empty.
    public record Choice(Json.Obj spec, String warning) { }

    /// An image that was built or pulled on a manager of this architecture, and when it got its
    /// name by that manager's clock.
    public record Candidate(String id, String manager, long namedAtMs, String architecture) { }

    /// Returns the image that a name without a digest stands for on a node: the one which
    /// got the name last. Managers of the node's architecture come first.
    public static Optional<Candidate> latest(List<Candidate> candidates, String architecture) {
        Comparator<Candidate> alike =
                Comparator.comparing(candidate -> candidate.architecture().equals(architecture));
        return candidates.stream().max(alike.thenComparingLong(Candidate::namedAtMs));
    }

    /// Returns the image that the service has.
    public String recorded() {
        return service.spec().taskTemplate().container().image();
    }

    /// Returns that image without its digest.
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

    /// Decides an update to a build with the content of the service's image. The service keeps its
    /// image, so no task restarts. If that is deleted it takes the build, so that tasks can move.
    public Choice decideEqualBuild(Presence recorded) {
        return switch (recorded) {
            case HERE -> keep("");
            case ELSEWHERE -> keep("the build of image " + tag() + " is unchanged, but this "
                    + "manager can no longer send the service's copy to other nodes; run `swarm "
                    + "service update --force " + service.spec().name() + "`");
            case DELETED -> new Choice(spec, "");
        };
    }

    public Choice decide(Optional<Build> build) {
        Choice unchanged = new Choice(spec, "");
        return switch (intent()) {
            case FORCE -> build.filter(own -> own.recorded() != Origin.PULLED)
                    .map(own -> isNew(own) ? take(own) : new Choice(spec, notTaken(own)))
                    .orElse(unchanged);
            case DEPLOY -> build.filter(own -> wanted().endsWith(own.id()) && !isLater(own))
                    .map(own -> keep(notTaken(own))).orElse(unchanged);
            case DROP_DIGEST -> build.filter(this::isNew).isPresent() ? unchanged
                    : keep("no registry answers for image " + tag() + ", so the service keeps "
                            + recorded());
            case OTHER -> unchanged;
        };
    }

    /// Decides an update to the tag without a digest, if the manager has pulled another image with
    /// that tag. As in Docker that image runs, unless it is a leftover: nodes pull by digest, so a
    /// tag stays where the last `docker pull` put it. `isOlder` is empty if that is not known.
    public Choice decidePulled(String digest, Optional<Boolean> isOlder) {
        if (!isOlder.orElse(service.hasHad(digest))) {
            return new Choice(spec, "");
        }
        return keep("no registry answers for image " + tag() + ", and this manager's copy is "
                + "older, so the service keeps " + recorded() + "; to use the copy, run `swarm "
                + "service update --image " + tag() + "@" + digest + " "
                + service.spec().name() + "`");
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
                + "once it is back, run `swarm service update --force " + service.spec().name()
                + "`";
    }

    private boolean isForced() {
        return task().num("ForceUpdate") != service.spec().taskTemplate().forceUpdate();
    }

    private boolean isNew(Build build) {
        return !service.hasHad(build.id()) && build.recorded() != Origin.RECEIVED_AFTER_BUILD;
    }

    /// Whether the build is known to have got the tag after the service's image. Docker changes
    /// nothing for an unchanged file, so a deployment needs this proof.
    private static boolean isLater(Build build) {
        return build.recorded() == Origin.BUILT || build.recorded() == Origin.RECEIVED_BEFORE_BUILD;
    }

    /// Whether the spec comes from `stack deploy`, and the file names no digest. `service update`
    /// sends the label too, but not the empty privileges, because they are not stored.
    private boolean deploysATag() {
        return spec.obj("Labels").str(STACK_IMAGE).matches("[^@]+")
                && task().obj("ContainerSpec").find("Privileges").orElse(Json.NULL) != Json.NULL;
    }

    private String notTaken(Build build) {
        return "this manager's build " + (service.hasHad(build.id()) ? "was replaced or rolled back"
                : "may be older") + ", so the service keeps " + recorded() + "; to use the build, "
                + "run `swarm service update --image " + tag() + " " + service.spec().name() + "`";
    }

    /// Chooses the image and the platforms that the service has.
    private Choice keep(String warning) {
        return new Choice(withImage(recorded(),
                service.spec().taskTemplate().placementOrAnywhere().platforms()), warning);
    }

    /// Nodes name the architecture `arm` in many ways, so it is left open, as clients do.
    private Choice take(Build build) {
        Placement.Platform platform = build.platform().architecture().equals("arm")
                ? new Placement.Platform("", build.platform().os()) : build.platform();
        return new Choice(withImage(tag() + "@" + build.id(), List.of(platform)), "");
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

    /// Returns the image that the update names.
    public String wanted() {
        return task().obj("ContainerSpec").str("Image");
    }
}
