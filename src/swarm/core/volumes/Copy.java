package swarm.core.volumes;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import swarm.core.model.Node;
import swarm.core.model.Service;
import swarm.core.model.Slot;
import swarm.core.model.SlotRecord;
import swarm.core.model.Task;
import swarm.core.model.Volume;
import swarm.core.model.VolumeUse;
import swarm.core.store.Change;
import swarm.core.store.View;

/// The volume of one name on one node, as of one view: whether it exists, and who uses it.
public record Copy(String name, Node node, View view) {
    /// Returns the copies that exist. Empty for a volume that an engine reports as shared, which
    /// the spec of an external volume does not show.
    static List<Copy> all(String name, View view) {
        List<Copy> copies = new ArrayList<>();
        for (Node node : view.nodesWithVolume(name)) {
            Copy copy = new Copy(name, node, view);
            if (copy.driver().filter(Volume.Driver::shared).isPresent()) {
                return List.of();
            }
            if (copy.exists()) {
                copies.add(copy);
            }
        }
        return copies;
    }

    /// Returns whether the node has the volume, or will create it for a task. On a node that does
    /// not list its volumes, a home stands for the volume.
    boolean exists() {
        if (driver().isPresent() || tasks().stream().anyMatch(Task::wanted)) {
            return true;
        }
        return !node.listsVolumes() && !homes().isEmpty();
    }

    Optional<Volume.Driver> driver() {
        return stored().flatMap(Volume::driver);
    }

    Optional<Volume> stored() {
        return view.volume(node.id(), name);
    }

    boolean isStale() {
        return stored().filter(Volume::stale).isPresent();
    }

    /// Returns the change that stores whether this copy is stale; empty if that is stored already,
    /// or if the node does not list its volumes.
    public Optional<Change> mark(boolean stale) {
        if (!node.listsVolumes()) {
            return Optional.empty();
        }
        if (stored().isEmpty()) {
            Volume expected = Volume.expected(node.id(), name);
            return Optional.of(new Change.Create(expected.withStale(stale)));
        }
        if (isStale() == stale) {
            return Optional.empty();
        }
        return Optional.of(new Change.Update(stored().get().withStale(stale)));
    }

    /// Returns the change that stores that the operator wants this copy as it is.
    public Optional<Change> accept() {
        return stored().map(Volume::asAccepted).map(Change.Update::new);
    }

    boolean isAccepted() {
        return stored().filter(Volume::accepted).isPresent();
    }

    /// Returns the present services that have a home with this copy, without jobs.
    Stream<Service> residents() {
        return homes().stream().flatMap(home -> view.serviceNamed(home.serviceName()).stream())
                .filter(service -> service.jobStatus().isEmpty());
    }

    /// Returns the change to store when a pending task gets this copy. A new copy is stale if the
    /// data is elsewhere. It stays so until a writer has no better one.
    public Optional<Change> markFor(Task task, VolumeUse use) {
        boolean isNew = !exists() && stored().isEmpty();
        if (!isNew && !isStale()) {
            return Optional.empty();
        }
        boolean stale = use.writes() ? alternatives().anyMatch(other -> other.isOpenTo(task))
                : !all(name, view).isEmpty();
        return stale == isStale() ? Optional.empty() : mark(stale);
    }

    /// Returns the records of the slots whose home has this copy, also of removed services.
    List<SlotRecord> homes() {
        return view.slotRecordsWithVolume(name, node.id());
    }

    /// Returns the copies on other nodes that are not stale.
    Stream<Copy> alternatives() {
        return all(name, view).stream()
                .filter(other -> !other.node.id().equals(node.id()) && !other.isStale());
    }

    /// Returns whether a task's constraints allow this node, and no other replica has the copy.
    boolean isOpenTo(Task task) {
        return !isOfOtherReplica(task) && task.spec().allows(node);
    }

    private boolean isOfOtherReplica(Task task) {
        return isMountedByOtherReplica(task) || homes().stream().anyMatch(home ->
                home.serviceName().equals(task.serviceName())
                && !home.key().equals(SlotRecord.key(task)));
    }

    boolean isMountedByOtherReplica(Task task) {
        return tasks().stream().anyMatch(other -> other.serviceId().equals(task.serviceId())
                && isInOtherWantedSlot(other, task));
    }

    /// Returns a task of the same program whose slot writes to this copy, or will return to it.
    Optional<Task> ownerLike(Task task) {
        VolumeUse writing = new VolumeUse(name, true);
        Stream<Task> writers =
                tasks().stream().filter(other -> VolumeUse.of(other).contains(writing));
        Stream<Task> returning = homes().stream().flatMap(home ->
                view.tasksWithData(home.key()).stream().filter(this::isMountedBy));
        return Stream.concat(writers, returning)
                .filter(other -> isSameProgram(other, task) && isInOtherWantedSlot(other, task))
                .findFirst();
    }

    private boolean isMountedBy(Task task) {
        return VolumeUse.of(task).stream().anyMatch(use -> use.name().equals(name));
    }

    private static boolean isSameProgram(Task one, Task other) {
        return one.serviceId().equals(other.serviceId()) || one.spec().runsSameAs(other.spec());
    }

    /// A job's completed task stays wanted, and so does that of a service which was just removed.
    private boolean isInOtherWantedSlot(Task other, Task task) {
        boolean jobIsDone = other.jobIteration().isPresent() && other.state().terminal();
        return other.wanted() && !jobIsDone && !Slot.of(other).equals(Slot.of(task))
                && view.service(other.serviceId()).isPresent();
    }

    private List<Task> tasks() {
        return view.tasksWithVolume(name, node.id());
    }
}
