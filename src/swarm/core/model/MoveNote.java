package swarm.core.model;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32;

/// The last move of some data, as one node has seen it: in this `generation`, the slot with the key
/// `slot` has taken the data to the host `hostname`. The data has `left` the node, or reached it.
///
/// The *subject* of a note is a volume, or the slot's key. The key stands for all data of that
/// slot: for its paths, and for a volume that other slots keep on the old node. Unrelated
/// services name the same path, so it is a subject only for the readers that have moved with it.
public record MoveNote(boolean left, String slot, String hostname, Generation generation) {
    /// The note for a copy that version 0.14.0 or an earlier one has marked as stale.
    public static final MoveNote EARLIER = new MoveNote(true, "", "", new Generation(0, 1));

    /// Returns whether a task was placed without knowledge of this move, and so has old data.
    public boolean outdates(Task task) {
        return left && task.generation().filter(generation::isAfter).isPresent();
    }

    /// Returns why the node's copy is of no use.
    public String cause() {
        return "its data is old, and the newer data is on "
                + (hostname.isEmpty() ? "another node" : hostname);
    }

    /// Returns the subjects of the notes that concern a task on a node.
    public static List<String> subjects(Task task, NodeId node, String hostname) {
        List<String> subjects = new ArrayList<>(SlotRecord.sources(task, node, hostname));
        subjects.removeIf(source -> source.startsWith("/"));
        VolumeUse.of(task).forEach(use -> subjects.add(use.name()));
        subjects.add(SlotRecord.key(task));
        return subjects.stream().distinct().toList();
    }

    /// A note in an engine, where it outlives the state directory and the log. It is the name of an
    /// empty volume: `swarm.left.db.1.node2.EPOCH-INDEX-CHECKSUM-CLUSTER`.
    ///
    /// `checksum` is that of the subject, which may not fit into a name. The note names no node of
    /// its own host, which gets another id if it loses its state directory.
    public record Kept(MoveNote note, long checksum, String cluster) {
        public static final String PREFIX = "swarm.";
        private static final Pattern NAME = Pattern.compile("swarm\\.(left|home)"
                + "\\.([\\w-]+\\.\\d+|)\\.([\\w.-]*)"
                + "\\.(\\d{1,18})-(\\d{1,18})-(\\d{1,10})-(\\w*)");
        /// With the longest name of a service, the volume's name still fits into 255 bytes.
        private static final int HOSTNAME_MAX = 64;

        public static Kept of(String subject, MoveNote note, String cluster) {
            return new Kept(note, checksum(subject), cluster);
        }

        /// Returns the note that a volume is; empty for any other volume.
        public static Optional<Kept> parse(String volume) {
            Matcher name = NAME.matcher(volume);
            if (!name.matches()) {
                return Optional.empty();
            }
            MoveNote note = new MoveNote(name.group(1).equals("left"),
                    name.group(2).replace('.', '/'), name.group(3),
                    new Generation(Long.parseLong(name.group(4)), Long.parseLong(name.group(5))));
            return Optional.of(new Kept(note, Long.parseLong(name.group(6)), name.group(7)));
        }

        public String name() {
            String host = note.hostname.replaceAll("[^\\w.-]", "_");
            return PREFIX + (note.left ? "left." : "home.") + note.slot.replace('/', '.') + "."
                    + host.substring(0, Math.min(host.length(), HOSTNAME_MAX)) + "."
                    + note.generation.epoch() + "-" + note.generation.index() + "-" + checksum + "-"
                    + cluster;
        }

        public static long checksum(String subject) {
            CRC32 checksum = new CRC32();
            checksum.update(subject.getBytes(StandardCharsets.UTF_8));
            return checksum.getValue();
        }
    }
}
