package swarm.core.model;

import java.util.Optional;

/// The tasks of a slot that have followed one another on one `node`. They have the same volumes
/// for those VOLUME instructions of their image that are empty there, as containers in Compose do.
/// A task on another node begins a lineage with a new `number`, so a slot that returns to a node
/// finds no old files.
///
/// The engine keeps these volumes as `swarm.image.SERVICEID.NAME.SLOT.CHECKSUM.CLUSTER`.
///
/// Departs: Docker gives each task new ones, and deletes them with it.
public record Lineage(Optional<NodeId> node, long number) {
    /// For a task that may run beside its predecessor, and so shares nothing with it.
    public static final Lineage NONE = new Lineage(Optional.empty(), -1);
    private static final String PREFIX = MoveNote.Kept.PREFIX + "image.";

    /// Returns the number of a placed task's lineage; empty if its volumes end with it.
    public static Optional<Long> numberOf(Task task) {
        boolean isCache = Storage.NONE.word().equals(task.serviceLabels().get(Storage.LABEL));
        boolean overlaps = task.lineage().equals(Optional.of(NONE));
        if (isCache || overlaps || task.jobIteration().isPresent()) {
            return Optional.empty();
        }
        return Optional.of(task.lineage().map(last -> last.node.equals(task.nodeId()) ? last.number
                : task.firstVersion().index()).orElse(0L));
    }

    /// Returns the lineage that the successors of a task continue.
    public static Lineage after(Task task) {
        return new Lineage(task.nodeId(), numberOf(task).orElse(task.firstVersion().index()));
    }

    /// The parts of the names of a task's volumes. The checksum is of `number` and the path.
    public record Names(String before, long number, String after) {
        public static Optional<Names> of(Task task, String cluster) {
            return numberOf(task).map(number -> new Names(prefix(task.serviceId())
                    + task.slotPrefix(), number, "." + cluster));
        }
    }

    /// Returns the beginning of the names of a service's volumes.
    public static String prefix(ServiceId service) {
        return PREFIX + service.text() + ".";
    }

    /// Returns the service that a volume is kept for; empty for any other volume of this swarm.
    public static Optional<ServiceId> serviceOf(String volume, String cluster) {
        return volume.startsWith(PREFIX) && volume.endsWith("." + cluster)
                ? Optional.of(new ServiceId(volume.split("\\.")[2])) : Optional.empty();
    }
}
