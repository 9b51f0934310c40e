package swarm.core.volumes;

import java.util.Optional;
import java.util.TreeMap;
import swarm.core.model.Mount;
import swarm.core.model.Node;
import swarm.core.model.Problem;
import swarm.core.model.Task;
import swarm.core.model.TemplateExpansion;
import swarm.core.model.Volume;
import swarm.core.store.Table;
import swarm.core.store.View;

/// Compares the volumes that a task asks for with those of a node. An engine uses a volume that
/// exists as it is, whatever driver and options a mount names.
public final class VolumeDrivers {
    private VolumeDrivers() { }

    /// Returns why a task may not start on a node: it asks for a share, and would write to a local
    /// volume of that name. The node itself refuses any other device.
    public static Optional<Problem> rejection(Task task, Node node, View view) {
        if (task.spec().mounts().stream().allMatch(mount -> mount.volumeOptions().isEmpty())) {
            return Optional.empty();
        }
        for (Mount mount : TemplateExpansion.mounts(task, node)) {
            boolean isPlain = new NodeVolume(mount.source(), node, view).driver()
                    .filter(Volume.Driver::isPlain).isPresent();
            if (isPlain && asksForShare(mount, node)) {
                return Optional.of(problem(mount, node, "is local, and the service asks for "
                        + "a share"));
            }
        }
        return Optional.empty();
    }

    private static boolean asksForShare(Mount mount, Node node) {
        return mount.isNamedSharedVolume() || mount.writtenPath()
                .flatMap(node.description().engine().mounts()::shareOf).isPresent();
    }

    /// Returns how the node's volume differs from a mount of a task; empty if it does not.
    static Optional<Problem> difference(Task task, Mount mount, Node node, View view) {
        Optional<Volume.Driver> wanted = wantedDriver(mount);
        Optional<Volume.Driver> actual = new NodeVolume(mount.source(), node, view).driver()
                .map(driver -> driver.withBusy(false).withUnused(false));
        if (wanted.isEmpty() || actual.isEmpty() || wanted.equals(actual)) {
            return Optional.empty();
        }
        String difference = wanted.get().name().equals(actual.get().name())
                ? "other driver options" : "another driver (" + actual.get().name() + ")";
        Problem problem = problem(mount, node,
                "has " + difference + " than the service asks for");
        return Optional.of(problem.withCause(task.serviceName() + ": " + problem.cause()));
    }

    private static Problem problem(Mount mount, Node node, String difference) {
        String host = node.description().hostname();
        return Problem.Kind.VOLUME_DRIVER.about(host, "volume " + mount.source() + " on " + host
                + " " + difference + ". An engine never changes a volume that exists.",
                mount.source());
    }

    /// A mount without a driver takes any volume, as an external one does. But a stack's own
    /// volume, which has the stack's label, is then meant to be a plain one.
    private static Optional<Volume.Driver> wantedDriver(Mount mount) {
        if (mount.volumeOptions().isEmpty()) {
            return Optional.empty();
        }
        Mount.VolumeOptions options = mount.volumeOptions().get();
        if (options.driverConfig().isEmpty() && options.labels().containsKey(Table.STACK_LABEL)) {
            return Optional.of(Volume.Driver.of(Volume.Driver.LOCAL, new TreeMap<>()));
        }
        return options.driverConfig()
                .map(driver -> Volume.Driver.of(driver.name(), driver.options()));
    }
}
