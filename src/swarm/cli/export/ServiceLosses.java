package swarm.cli.export;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import swarm.core.model.DataWait;
import swarm.core.model.HostSettings;
import swarm.core.model.KeptVolumes;
import swarm.core.model.NameResolution;
import swarm.core.model.Storage;
import swarm.json.Json;

/// Finds the parts of a service's spec that another swarm accepts, but that lose their effect
/// there. The export names them, and the import needs the operator's consent.
final class ServiceLosses {
    /// A label of this program, the values with which Docker does the same, and what happens there
    /// with others.
    private record Label(String name, String harmless, String effect) { }

    /// A member that Docker drops before version 1.`minor` of its API.
    private record Field(String path, int minor) { }

    private static final List<Label> LABELS = List.of(
            new Label(HostSettings.PUBLISH_ADDR, "0.0.0.0/0", "ports are open on all addresses"),
            new Label(HostSettings.DEVICES, "", "the devices are missing"),
            new Label(HostSettings.PRIVILEGED, "(?i)false", "tasks are not privileged"),
            new Label(HostSettings.SHM_SIZE, "", "/dev/shm has the engine's default size"),
            new Label(NameResolution.LABEL, "", "its name is unknown while no task serves"),
            new Label(Storage.LABEL, "none|local", "tasks are replaced without regard to data"),
            new Label(KeptVolumes.LABEL, "", "the image's volumes are empty"),
            new Label(DataWait.LABEL, "0s?", "the tasks of a lost node are replaced at once"));
    /// Docker's API has the member, but its swarm does not store it. (seen with 28.5)
    private static final int NEVER = Integer.MAX_VALUE;
    /// Below `TaskTemplate`. Source: Docker's Engine API, version history.
    private static final List<Field> FIELDS = List.of(
            new Field("ContainerSpec.Mounts.BindOptions.CreateMountpoint", NEVER),
            new Field("ContainerSpec.Mounts.BindOptions.ReadOnlyNonRecursive", NEVER),
            new Field("ContainerSpec.Mounts.BindOptions.ReadOnlyForceRecursive", NEVER),
            new Field("ContainerSpec.Healthcheck.StartInterval", 44),
            new Field("ContainerSpec.Privileges.Seccomp", 44),
            new Field("ContainerSpec.Privileges.AppArmor", 44),
            new Field("ContainerSpec.Privileges.NoNewPrivileges", 44),
            new Field("ContainerSpec.Mounts.VolumeOptions.Subpath", 45),
            new Field("ContainerSpec.Mounts.TmpfsOptions.Options", 46),
            new Field("ContainerSpec.OomScoreAdj", 46),
            new Field("Resources.SwapBytes", 52),
            new Field("Resources.MemorySwappiness", 52));
    private static final String MOUNTS = "TaskTemplate.ContainerSpec.Mounts";
    /// A task's id is left out: it changes without a move too.
    private static final Pattern ID = Pattern.compile("\\{\\{[^}]*(?<!Task\\.)\\bID\\b");

    private ServiceLosses() {
    }

    /// Returns the losses in any other swarm, where nodes and services have other ids.
    static List<String> ofIds(Json.Obj spec) {
        return Stream.of(".Source", ".VolumeOptions.DriverConfig.Options")
                .flatMap(member -> values(spec, MOUNTS + member)).map(Json::text)
                .filter(ID.asPredicate())
                .map(source -> "it will not find its data, because the id in " + source
                        + " changes").toList();
    }

    /// Returns the losses in any swarm of Docker's.
    static List<String> ofLabels(Json.Obj spec) {
        Json.Obj labels = spec.obj("Labels");
        return LABELS.stream()
                .filter(label -> !labels.str(label.name()).strip().matches("|" + label.harmless()))
                .map(label -> "Docker ignores " + label.name() + "=" + labels.str(label.name())
                        + ", so there " + label.effect()).toList();
    }

    /// Returns the further losses in a Docker whose API has version 1.`minor`.
    static List<String> ofFields(Json.Obj spec, int minor) {
        return FIELDS.stream().filter(field -> minor < field.minor())
                .filter(field -> values(spec, "TaskTemplate." + field.path())
                        .anyMatch(value -> value instanceof Json.Num || !value.isEmpty()))
                .map(field -> "this version of Docker ignores " + field.path()).toList();
    }

    /// Returns the values at a path. A list on the way stands for each of its items.
    static Stream<Json> values(Json.Obj spec, String path) {
        Stream<Json> found = Stream.of(spec);
        for (String name : path.split("\\.")) {
            found = found.flatMap(outer -> outer.asObj().find(name).stream()).flatMap(value ->
                    value instanceof Json.Arr list ? list.items().stream() : Stream.of(value));
        }
        return found;
    }
}
