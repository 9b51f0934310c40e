package swarm.core.model;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import swarm.json.Since;

/// The volumes that a slot has for the VOLUME instructions of its image. Only a node knows these,
/// so the leader learns their `names` when a task has run there. From then on they are like the
/// volumes that the service names: they give the slot a home, and a move copies them.
///
/// The engine has them as `swarm.image.SERVICEID.NAME.SLOT.CHECKSUM.CLUSTER`. The checksum is of
/// the `number` and the path. The number changes when a slot without `names` leaves its last
/// `node`, so that it finds no old files at its return.
///
/// For a working directory, version 0.15.0 has added the id of the image to the checksum. The slot
/// keeps such a volume, so `image` has that id; otherwise it is empty.
///
/// Departs: Docker gives each task new ones, and deletes them with it.
public record KeptVolumes(Optional<NodeId> node, long number, @Since(15) List<String> names,
        @Since(15) String image) {
    /// For a task that replaces others while they run, and so takes nothing from them.
    public static final KeptVolumes NONE = new KeptVolumes(Optional.empty(), -1, List.of(), "");
    public static final String PREFIX = MoveNote.Kept.PREFIX + "image.";
    /// Gives the job of `service run` the volumes of a slot. Its value is [NameParts#label].
    public static final String LABEL = "swarm.image-volumes";
    private static final Pattern LABEL_VALUE = Pattern.compile("(.*\\.)(\\d{1,18})/(.*)");
    /// `docker volume prune` deletes an unused volume only with this label.
    private static final String ANONYMOUS = "com.docker.volume.anonymous";

    /// The parts from which a node makes the names of a task's volumes.
    public record NameParts(String before, long number, String image, String after) {
        public static Optional<NameParts> of(Task task, String cluster) {
            Matcher lent = LABEL_VALUE.matcher(task.serviceLabels().getOrDefault(LABEL, ""));
            if (lent.matches()) {
                return Optional.of(new NameParts(PREFIX + lent.group(1),
                        Long.parseLong(lent.group(2)), lent.group(3), "." + cluster));
            }
            return numberOf(task).map(number -> new NameParts(prefix(task), number,
                    task.kept().orElse(NONE).image, "." + cluster));
        }

        public String label() {
            return before.substring(PREFIX.length()) + number + "/" + image;
        }
    }

    /// Returns the number of a placed task's volumes; empty if they end with it.
    public static Optional<Long> numberOf(Task task) {
        boolean isCache = Storage.NONE.word().equals(task.serviceLabels().get(Storage.LABEL));
        if (isCache || task.kept().equals(Optional.of(NONE)) || task.jobIteration().isPresent()) {
            return Optional.empty();
        }
        boolean hasLeft = task.keptNames().isEmpty()
                && task.kept().filter(last -> !last.node.equals(task.nodeId())).isPresent();
        return Optional.of(hasLeft ? task.firstVersion().index()
                : task.kept().map(KeptVolumes::number).orElse(0L));
    }

    /// Returns what the successors of a task get.
    public static KeptVolumes after(Task task, List<String> names) {
        String found = task.status().volumeImage();
        return new KeptVolumes(task.nodeId(), numberOf(task).orElse(task.firstVersion().index()),
                names, found.isEmpty() ? task.kept().orElse(NONE).image : found);
    }

    /// Returns the beginning of the names of the volumes of a task's slot.
    public static String prefix(Task task) {
        return PREFIX + task.serviceId().text() + "." + task.slotPrefix();
    }

    /// Returns the key of the slot that a volume is kept for; empty for any other volume.
    public static Optional<String> slotOf(String volume) {
        String[] parts = volume.split("\\.");
        return volume.startsWith(PREFIX) && parts.length > 4
                ? Optional.of(SlotRecord.keyPrefix(parts[3]) + parts[4]) : Optional.empty();
    }

    public static Mount mount(String volume, String path) {
        TreeMap<String, String> labels = new TreeMap<>();
        labels.put(ANONYMOUS, "");
        return Mount.volume(volume, path, false,
                new Mount.VolumeOptions(false, labels, "", Optional.empty()));
    }

    /// Returns a spec with a further mount for each name. Only the node knows its target.
    public TaskSpec addTo(TaskSpec spec) {
        return names.isEmpty() ? spec : spec.withContainer(spec.container().withMounts(
                Stream.concat(spec.mounts().stream(), names.stream().map(name -> mount(name, "")))
                        .toList()));
    }
}
