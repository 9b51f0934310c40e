package swarm.core.model;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import swarm.json.Unsupported;

/// A mount in a container. (Docker's `Mount`)
@Unsupported({"ImageOptions", "ClusterOptions"})
public record Mount(Optional<Type> type, String source, String target, boolean readOnly,
        String consistency, Optional<BindOptions> bindOptions,
        Optional<VolumeOptions> volumeOptions, Optional<TmpfsOptions> tmpfsOptions) {

    /// The kind of source.
    public enum Type { BIND, VOLUME, TMPFS }

    /// How later mounts below this one propagate between the host and the container. If absent,
    /// they do not propagate in either direction.
    public enum Propagation { PRIVATE, RPRIVATE, SHARED, RSHARED, SLAVE, RSLAVE }

    /// Options of a bind mount.
    public record BindOptions(Optional<Propagation> propagation, boolean nonRecursive,
            boolean createMountpoint, boolean readOnlyNonRecursive,
            boolean readOnlyForceRecursive) { }

    /// Options of a volume.
    public record VolumeOptions(boolean noCopy, SortedMap<String, String> labels, String subpath,
            Optional<DriverConfig> driverConfig) { }

    /// The driver that creates the volume.
    public record DriverConfig(String name, SortedMap<String, String> options) { }

    /// Options of a tmpfs. The size is in bytes, and the mode has permission bits.
    public record TmpfsOptions(long sizeBytes, long mode, List<List<String>> options) { }

    /// Returns whether files written here stay on the node for the next task: this is a writable
    /// named volume or bind mount. A socket, such as the engine's, is recognised by its name.
    boolean keepsData() {
        return !readOnly && switch (type.orElse(Type.BIND)) {
            case BIND -> !source.endsWith(".sock") && !target.endsWith("/docker.sock");
            case VOLUME -> !source.isEmpty();
            case TMPFS -> false;
        };
    }

    /// Returns a copy with the source, target and volume options after template expansion.
    Mount expanded(String source, String target, Optional<VolumeOptions> volume) {
        return new Mount(type, source, target, readOnly, consistency, bindOptions, volume,
                tmpfsOptions);
    }
}
