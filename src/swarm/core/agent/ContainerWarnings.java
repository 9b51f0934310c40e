package swarm.core.agent;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import swarm.core.engine.EngineAnswer;
import swarm.core.model.Mount;
import swarm.core.model.Problem;

/// Finds what the user should know about a container that was created without an error: the
/// settings that its engine has dropped, a volume that misses the image's data, and secrets that
/// other containers can read. Departs: Docker reports none of them.
final class ContainerWarnings {
    /// Part of the engine's warning on a host without the memory controller.
    private static final String NO_MEMORY_LIMIT = "does not support memory limit";
    /// The node reports this itself, and only while it lasts.
    private static final String NO_FORWARDING = "IPv4 forwarding is disabled";

    private ContainerWarnings() { }

    static List<Problem> of(List<Mount> mounts, EngineAnswer.Created created) {
        List<Problem> warnings = new ArrayList<>();
        created.warnings().stream().filter(text -> !text.contains(NO_FORWARDING))
                .forEach(text -> warnings.add(ofEngine(text)));
        missedVolume(mounts, created.imageVolumes()).ifPresent(warnings::add);
        warnings.addAll(created.problems());
        return warnings;
    }

    private static Problem ofEngine(String text) {
        Problem warning = Problem.Kind.ENGINE_WARNING.of("the engine warns: " + text);
        return !text.contains(NO_MEMORY_LIMIT) ? warning : warning.withRemedy("Boot that host "
                + "with the kernel option cgroup_enable=memory, and replace its tasks.");
    }

    /// Returns a warning if a VOLUME of the image has no mount, and a named volume is mounted
    /// elsewhere. A mount above the VOLUME does not count: the engine puts an anonymous volume
    /// into it.
    private static Optional<Problem> missedVolume(List<Mount> mounts, List<String> imageVolumes) {
        List<String> declared = imageVolumes.stream().map(ContainerWarnings::clean).toList();
        List<String> targets = mounts.stream().map(mount -> clean(mount.target())).toList();
        List<String> anonymous = declared.stream().filter(path -> !targets.contains(path)).toList();
        if (anonymous.isEmpty()) {
            return Optional.empty();
        }
        return mounts.stream().filter(ContainerWarnings::isDataVolume)
                .filter(mount -> !declared.contains(clean(mount.target()))).findFirst()
                .map(mount -> Problem.Kind.VOLUME_TARGET.of("a volume is mounted at "
                        + mount.target() + ", but none at the image's VOLUME "
                        + String.join(", ", anonymous) + ", whose data is lost with the task."));
    }

    private static boolean isDataVolume(Mount mount) {
        return mount.type().equals(Optional.of(Mount.Type.VOLUME))
                && mount.dataSource().isPresent();
    }

    /// Returns the path with one slash before each name, and none after the last.
    private static String clean(String path) {
        return ("/" + path).replaceAll("/+(?=/|$)", "");
    }
}
