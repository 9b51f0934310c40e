package swarm.io.engine.docker;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import swarm.core.engine.EngineAnswer;
import swarm.core.model.Mount;

/// Finds the options of a mount that limit access, and that an older engine would ignore: it drops
/// unknown fields of a request without an error. All other fields that limit a container are
/// known to API 1.25. Departs: Docker's swarm starts the container with the wider access.
///
/// Source: Docker Engine API, "Version history".
final class IgnoredOptions {
    /// An option by its name in `--mount`, and the first API 1.MINOR and engine that know it.
    private record Option(String name, int minor, String engine, Predicate<Mount> isSet) { }

    private static final List<Option> OPTIONS = List.of(
            new Option("volume-subpath", 45, "26", mount ->
                    mount.volumeOptions().filter(set -> !set.subpath().isEmpty()).isPresent()),
            new Option("bind-recursive=readonly", 44, "25", mount -> mount.bindOptions()
                    .filter(Mount.BindOptions::readOnlyForceRecursive).isPresent()),
            new Option("bind-recursive=disabled", 40, "19.03", mount ->
                    mount.bindOptions().filter(Mount.BindOptions::nonRecursive).isPresent()));

    private IgnoredOptions() { }

    /// Returns the failure of a container with such an option; empty if it has none.
    static Optional<EngineAnswer> refusal(DockerApi api, List<Mount> mounts) throws IOException {
        for (Mount mount : mounts) {
            for (Option option : OPTIONS) {
                if (option.isSet().test(mount) && !api.since(option.minor())) {
                    return Optional.of(new EngineAnswer.Failed(EngineAnswer.Cause.REFUSED,
                            "cannot mount " + mount.target() + ": this node's engine would ignore "
                            + option.name() + ", and give access to more; use Docker "
                            + option.engine() + " or later"));
                }
            }
        }
        return Optional.empty();
    }
}
