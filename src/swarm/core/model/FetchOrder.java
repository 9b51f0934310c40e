package swarm.core.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// The data that a task of `service move` needs before its container is created.
///
/// - `source`: the name of the node that has the data, for messages.
/// - `volumes`: those to copy. The task's node must have no files in them.
/// - `places`: the mounts that are not copied, and must not be empty. They are paths of the host,
///   and volumes with options, whose files outlive them.
public record FetchOrder(String source, List<Item> volumes, List<Mount> places) {
    // COMPAT(0.16.0): ignore `stale`, which is false only from a leader of 0.14.0
    /// A volume by its names on both nodes, which a template can make differ. Unless it is `stale`,
    /// files that the node has in it are used as they are.
    public record Item(String from, String to, SortedMap<String, String> labels, boolean stale) { }

    /// Returns what these mounts need. `before` has the same mounts on the source.
    public static FetchOrder of(String source, List<Mount> before, List<Mount> mounts) {
        TreeMap<String, Item> volumes = new TreeMap<>();
        List<Mount> places = new ArrayList<>();
        for (int i = 0; i < mounts.size(); i++) {
            Mount mount = mounts.get(i);
            Optional<Mount.VolumeOptions> volume = mount.volumeOptions();
            SortedMap<String, String> options = volume.flatMap(Mount.VolumeOptions::driverConfig)
                    .map(Mount.DriverConfig::options).orElseGet(TreeMap::new);
            boolean isInMemory = "tmpfs".equals(options.get("type"));
            if (mount.isNamedLocalVolume() && options.isEmpty()) {
                volumes.putIfAbsent(mount.source(), new Item(before.get(i).source(), mount.source(),
                        volume.map(Mount.VolumeOptions::labels).orElseGet(TreeMap::new), true));
            } else if (mount.storage() == Storage.LOCAL && !isInMemory) {
                places.add(mount);
            }
        }
        return new FetchOrder(source, List.copyOf(volumes.values()), places);
    }

    public boolean isEmpty() {
        return volumes.isEmpty() && places.isEmpty();
    }

    /// Returns a place for messages: `path /srv`.
    public static String describe(Mount place) {
        return place.writtenPath().map(path -> "path " + path).orElse("volume " + place.source());
    }

    /// Returns why the files that a node has prevent a move there, with the remedies.
    public static String oldCopy(List<String> volumes) {
        return "that node has an old copy of volume " + String.join(" and ", volumes)
                + ", or other files under that name. To delete them, run " + removal(volumes)
                + " there. To start on them instead, add --no-copy";
    }

    /// Returns the command that deletes volumes. The containers of ended tasks prevent that.
    public static String removal(List<String> volumes) {
        return "`docker ps -aqf volume=" + String.join(" -f volume=", volumes)
                + " | xargs -r docker rm && docker volume rm " + String.join(" ", volumes) + "`";
    }
}
