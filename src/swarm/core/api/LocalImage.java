package swarm.core.api;

import java.util.Optional;
import swarm.core.model.Placement;

/// The image that has a service's tag on the manager at which an update arrives. If no registry
/// answers for the tag, it decides which image the service runs: an old copy must not replace a
/// newer image.
///
/// Source: swarm-images(7). Departs: Docker records no digest for a build, so each of its
/// nodes runs whatever has the tag there.
public sealed interface LocalImage {
    ImageChoice choose(ImageUpdate update);

    /// The manager has no image with the tag, or only the service's.
    record None() implements LocalImage {
        @Override public ImageChoice choose(ImageUpdate update) {
            return update.intent() != ImageUpdate.Intent.DROP_DIGEST ? update.asSent("")
                    : update.keepImage("no registry answers for image " + update.tag()
                            + ", so the service keeps " + update.recorded());
        }
    }

    /// An image that was pulled here. As in Docker it runs, unless it is a leftover: nodes pull by
    /// digest, so a tag stays where the last `docker pull` put it. `isOlder` compares it with the
    /// service's image, and is empty if that is not known.
    record Pulled(String digest, Optional<Boolean> isOlder) implements LocalImage {
        @Override public ImageChoice choose(ImageUpdate update) {
            if (!isOlder.orElse(update.service().hasHad(digest))) {
                return update.asSent("");
            }
            return update.keepImage("no registry answers for image " + update.tag() + ", and this "
                    + "manager's copy is older, so the service keeps " + update.recorded()
                    + "; to use the copy, run "
                    + update.command("--image " + update.tag() + "@" + digest));
        }
    }

    /// A build with the content of the service's image. The service keeps its image, so no task
    /// restarts. If the service's image is deleted, it takes the build, so that tasks can move.
    record EqualBuild(Presence ofServiceImage) implements LocalImage {
        @Override public ImageChoice choose(ImageUpdate update) {
            return switch (ofServiceImage) {
                case HERE -> update.keepImage("");
                case ELSEWHERE -> update.keepImage("the build of image " + update.tag() + " is "
                        + "unchanged, but this manager can no longer send the service's copy to "
                        + "other nodes; run " + update.command("--force"));
                case DELETED -> update.asSent("");
            };
        }
    }

    /// Where an image is known to be. It is `ELSEWHERE` if this manager has deleted its build, and
    /// a task runs it on another node.
    enum Presence { HERE, ELSEWHERE, DELETED }

    /// A build with other content than the service's image.
    record Build(String id, Placement.Platform platform, Origin ofServiceImage)
            implements LocalImage {
        /// How this manager got an image.
        public enum Origin { BUILT, PULLED, RECEIVED_BEFORE_BUILD, RECEIVED_AFTER_BUILD, ABSENT }

        @Override public ImageChoice choose(ImageUpdate update) {
            boolean mayBeNewer = !update.service().hasHad(id)
                    && ofServiceImage != Origin.RECEIVED_AFTER_BUILD;
            return switch (update.intent()) {
                case FORCE -> force(update, mayBeNewer);
                // Docker changes nothing for an unchanged file, so a build must be proved newer.
                case DEPLOY -> update.wanted().endsWith(id) && !isKnownToBeNewer()
                        ? update.keepImage(notTaken(update)) : update.asSent("");
                case DROP_DIGEST -> mayBeNewer ? update.asSent("") : new None().choose(update);
                case OTHER -> update.asSent("");
            };
        }

        /// A service with a registry's image does not change to a build of the same name.
        private ImageChoice force(ImageUpdate update, boolean mayBeNewer) {
            if (ofServiceImage == Origin.PULLED) {
                return update.asSent("");
            }
            return mayBeNewer ? update.takeBuild(id, platform) : update.asSent(notTaken(update));
        }

        private boolean isKnownToBeNewer() {
            return ofServiceImage == Origin.BUILT || ofServiceImage == Origin.RECEIVED_BEFORE_BUILD;
        }

        private String notTaken(ImageUpdate update) {
            String why = update.service().hasHad(id) ? "was replaced or rolled back"
                    : "may be older";
            return "this manager's build " + why + ", so the service keeps " + update.recorded()
                    + "; to use the build, run " + update.command("--image " + update.tag());
        }
    }
}
