package swarm.core.slots;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import swarm.core.model.ImageVolume;
import swarm.core.model.KeptVolumes;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Storage;
import swarm.core.model.Task;
import swarm.core.model.Volume;
import swarm.core.store.Change;

/// Learns the names of a slot's [KeptVolumes] from the list of its last node. Replicas replace one
/// another, so none of them gains such a volume; a slot that had it before them keeps it.
///
/// Leaves to others: which VOLUME of an image is kept (`io.engine.docker.ImageVolumes`).
public record SlotVolumes(SlotState slot) {
    /// Returns the changes that give the slot and its running task the volumes that the node has
    /// kept for it. A global slot never changes its node, and so needs no record of their names.
    List<Change> decide(Task task, boolean mayStoreNames) {
        boolean hasNone = !task.status().keepsVolume() && slot.record().kept().isEmpty();
        if (hasNone || task.slot() == 0 && task.status().volumeImage().isEmpty()) {
            return List.of();
        }
        KeptVolumes next = KeptVolumes.after(task,
                mayStoreNames && keepsData(task) ? names(task) : List.of());
        List<Change> changes = new ArrayList<>();
        if (!next.names().equals(task.keptNames())) {
            changes.add(new Change.Update(task.withKept(Optional.of(next))));
        }
        if (!slot.record().kept().equals(Optional.of(next))) {
            slot.withRecord(slot.record().withKept(next)).save().ifPresent(changes::add);
        }
        return changes;
    }

    /// Returns a new task with the volumes that the slot's last node has, also if the record names
    /// none: it may be of an earlier release, or the last task may have hidden them by mistake.
    public Task addTo(Task sample) {
        Optional<KeptVolumes> last = sample.kept().filter(kept -> kept.node().isPresent());
        if (last.isEmpty() || !last.get().names().isEmpty() || slot.last()
                .filter(old -> !keepsData(old) && !mayHaveHidden(old, sample)).isPresent()) {
            return sample;
        }
        return sample.withKept(Optional.of(new KeptVolumes(last.get().node(), last.get().number(),
                names(sample.withNode(last.get().node().orElseThrow())), last.get().image())));
    }

    /// Returns the [KeptVolumes#LABEL] for a job that is to see the files of the slot's task.
    public Optional<String> label() {
        return slot.last().filter(task -> task.status().keepsVolume())
                .filter(task -> task.serves() || slot.service().isGlobal()).or(this::nextWithFiles)
                .flatMap(task -> KeptVolumes.NameParts.of(task, ""))
                .map(KeptVolumes.NameParts::label);
    }

    /// Returns the slot's home, or else the node with its volumes: a slot that has not run since
    /// they were listed has no home yet.
    public Optional<NodeId> node() {
        return slot.record().home()
                .or(() -> nextWithFiles().flatMap(Task::kept).flatMap(KeptVolumes::node));
    }

    private Optional<Task> nextWithFiles() {
        return Optional.of(slot.nextTask()).filter(task -> !task.keptNames().isEmpty());
    }

    private boolean mayHaveHidden(Task old, Task next) {
        boolean returnsToImage = slot.service().rollingBack()
                && !old.spec().container().image().equals(next.spec().container().image());
        return !isBesideShare(old)
                && (returnsToImage || !old.spec().mounts().equals(next.spec().mounts()));
    }

    private boolean keepsData(Task task) {
        boolean isReplica = task.keptNames().isEmpty() && slot.service().hasReplicas();
        return task.status().keepsVolume() && !isBesideShare(task) && !isReplica;
    }

    /// A second VOLUME beside one on a share gives no home: MongoDB has one that stays empty.
    private boolean isBesideShare(Task task) {
        return task.status().keepsVolume() && !ImageVolume.areMissed(task.status().imageVolumes())
                && slot.storage(task.withKept(Optional.empty())) == Storage.SHARED;
    }

    /// A task that was placed for its data keeps its names, because the target of a move may not
    /// have listed its copies yet. Any other follows its node's list while it runs.
    private List<String> names(Task task) {
        if (task.slot() == 0) {
            return List.of();
        }
        List<Volume> listed = slot.view().volumeTable()
                .withIdPrefix(Volume.key(task.nodeId().orElseThrow(), KeptVolumes.prefix(task)));
        boolean followsList = task.generation().isEmpty() && task.serves()
                && slot.view().nodeOf(task).filter(Node::reports).isPresent();
        List<String> own = followsList ? List.of() : task.keptNames();
        return Stream.concat(own.stream(), listed.stream().map(Volume::name)).sorted().distinct()
                .toList();
    }
}
