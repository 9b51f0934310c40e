package swarm.core.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The data that a container can write to: the names of volumes, and paths of the host. A volume
/// with the option `device` also counts as that device, because volumes of two names may lead to
/// one share.
public record WrittenData(List<String> places) {
    /// Returns the data of a container whose templates are expanded.
    public static WrittenData of(ContainerSpec expanded) {
        List<String> places = new ArrayList<>();
        for (Mount mount : expanded.mounts()) {
            mount.dataSource().ifPresent(places::add);
            if (mount.storage().hasData()) {
                mount.volumeOptions().flatMap(Mount.VolumeOptions::driverConfig)
                        .flatMap(driver -> device(driver.options())).ifPresent(places::add);
            }
        }
        return new WrittenData(places);
    }

    /// Returns the data that a task has, or would have, on a node.
    public static WrittenData of(Task task, Node node) {
        Node.Description host = node.description();
        return switch (TemplateExpansion.of(task, node.id(), host.hostname(), host.platform())) {
            case TemplateExpansion.Expanded(ContainerSpec expanded) -> of(expanded);
            case TemplateExpansion.Invalid _ -> of(task.spec().container());
        };
    }

    /// Returns whether a task may write to the data of an earlier task of its slot on that node.
    public static boolean mayBeSame(Task next, Task old, Node node) {
        return of(next, node).mayBeThatOf(of(old, node));
    }

    /// Returns a path, or `SERVER:/PATH`. NFS may have the server in the option `addr`.
    private static Optional<String> device(Map<String, String> options) {
        String device = options.getOrDefault("device", "").replaceAll("/+$", "");
        if (!device.startsWith(":")) {
            return Optional.of(device).filter(path -> path.contains("/"));
        }
        String server = Stream.of(options.getOrDefault("o", "").split(","))
                .filter(option -> option.startsWith("addr="))
                .map(option -> option.substring("addr=".length())).collect(Collectors.joining());
        return Optional.of(server + device);
    }

    /// Returns whether both have a place in common, or one has a path within the other's.
    public boolean overlaps(WrittenData other) {
        return places.stream().anyMatch(mine -> other.places.stream()
                .anyMatch(its -> contains(mine, its) || contains(its, mine)));
    }

    /// Like [#overlaps], for two tasks of one slot. Data that only a label declares has no place,
    /// and is the same for all of them.
    public boolean mayBeThatOf(WrittenData predecessor) {
        return places.isEmpty() || overlaps(predecessor);
    }

    private static boolean contains(String outer, String inner) {
        return (inner + "/").startsWith(outer + "/");
    }
}
