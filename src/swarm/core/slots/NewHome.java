package swarm.core.slots;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import swarm.core.model.Generation;
import swarm.core.model.MoveNote;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.SlotRecord;
import swarm.core.model.Storage;
import swarm.core.model.Task;
import swarm.core.model.Volume;
import swarm.core.model.VolumeUse;
import swarm.core.store.View;

/// The [MoveNote]s that are stored when a `slot` gets the home `to` for a `task`. An old copy there
/// is the data from now on. Unless the slot `takesData`, other slots keep the volumes that it
/// leaves. Of its paths, only the `followed` ones get notes, and those that have one.
public record NewHome(SlotState slot, Task task, Node to, boolean takesData,
        List<String> followed) {
    public NewHome(SlotState slot, Task task, Node to, boolean takesData) {
        this(slot, task, to, takesData, List.of());
    }

    /// Returns the records with their new notes; none for the first home of new data.
    public List<Volume> notes() {
        SlotRecord before = slot.record();
        List<String> left = moving(before.sources());
        List<String> reached = new ArrayList<>(moving(SlotRecord.sources(task, to)));
        reached.addAll(revived());
        task.copy().filter(_ -> takesData).stream().flatMap(order -> order.volumes().stream())
                .filter(item -> !item.isPath()).forEach(item -> reached.add(item.to()));
        long epoch = slot.view().cluster().orElseThrow().epoch().number();
        Generation next = homes().newest(to.id(), reached).next(homes().newest(before.node(), left)
                .next(new Generation(epoch, slot.view().index())));
        MoveNote leaves = new MoveNote(true, before.key(), to.description().hostname(), next);
        MoveNote arrives = new MoveNote(false, before.key(), leaves.hostname(), next);
        List<Volume> notes = new ArrayList<>(noted(before.node(), left, leaves));
        notes.addAll(noted(to.id(), reached, arrives));
        for (VolumeUse use : VolumeUse.of(task)) {
            earlyReaders(use).forEach(
                    node -> notes.addAll(noted(node.id(), List.of(use.name()), leaves)));
        }
        return notes;
    }

    /// Returns the same for a home that the swarm has chosen. Only the operator revives an old copy
    /// at which another slot waits.
    List<Volume> notesWithoutChoice() {
        return notes().stream()
                .filter(copy -> !copy.node().equals(to.id()) || !hasOtherSlot(to.id(), copy.name()))
                .toList();
    }

    /// Returns the slot's key and the volumes that change their home; none unless the slot moves.
    private List<String> moving(List<String> sources) {
        boolean changesNode = slot.home(task).filter(home -> !home.equals(to.id())).isPresent();
        if (!changesNode || slot.record().lacksVolumesOf(task)) {
            return List.of();
        }
        return Stream.concat(Stream.of(slot.record().key()),
                sources.stream().filter(source -> !stays(source))).toList();
    }

    private boolean stays(String source) {
        NodeId home = slot.record().node();
        boolean isDropped = slot.record().sources().contains(source) && slot.view().node(home)
                .filter(node -> !SlotRecord.sources(task, node).contains(source)).isPresent();
        boolean isFollowed = followed.contains(source) || homes().note(home, source).isPresent();
        boolean isKept =
                source.startsWith("/") && !isFollowed || !takesData && hasOtherSlot(home, source);
        return isDropped || isKept || !homes().isLocal(task, home, source);
    }

    /// Returns the subjects that are old at the new home.
    private List<String> revived() {
        List<String> subjects = DataHomes.subjects(task, to);
        List<String> chosen =
                slot.storage(task) == Storage.LOCAL ? SlotRecord.sources(task, to) : subjects;
        return subjects.stream().filter(name -> homes().hasLeft(to.id(), name, chosen)).toList();
    }

    /// Returns the nodes on which tasks have read a volume before its first writer came, and which
    /// that writer may not have. The readers then follow it.
    private Stream<Node> earlyReaders(VolumeUse use) {
        View view = slot.view();
        if (!use.writes() || !view.slotRecordsWith(use.name()).isEmpty()) {
            return Stream.empty();
        }
        Predicate<Task> follows = reader -> reader.generation().isPresent()
                && reader.spec().allows(to)
                && VolumeUse.of(reader).equals(List.of(new VolumeUse(use.name(), false)));
        return view.nodesWithVolume(use.name()).stream()
                .filter(node -> !task.spec().allows(node) && !node.equals(to))
                .filter(node -> homes().isLocal(task, node.id(), use.name()))
                .filter(node -> view.tasksWithVolume(use.name(), node.id()).stream()
                        .anyMatch(follows));
    }

    private boolean hasOtherSlot(NodeId node, String source) {
        return slot.view().slotRecordsWithVolume(source, node).stream().anyMatch(other ->
                !other.key().equals(slot.record().key()) && homes().hasService(other));
    }

    private List<Volume> noted(NodeId node, List<String> subjects, MoveNote note) {
        return subjects.stream().distinct().filter(_ -> slot.view().node(node).isPresent())
                .map(subject -> homes().stored(node, subject).withNote(note)).toList();
    }

    private DataHomes homes() {
        return new DataHomes(slot.view());
    }
}
