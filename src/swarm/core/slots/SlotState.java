package swarm.core.slots;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Resources;
import swarm.core.model.Service;
import swarm.core.model.Slot;
import swarm.core.model.SlotRecord;
import swarm.core.model.Storage;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.model.Version;
import swarm.core.store.Change;
import swarm.core.store.View;

/// A slot as of one view: its tasks, oldest first, and its record.
///
/// The record is the stored one, advanced by what the tasks have done since ([SlotTransition]).
/// So every loop sees the same facts, whether or not they are saved yet, and the state of an
/// earlier release needs no conversion.
///
/// Invariant: a task is deleted as history only if the record is the same without it.
public record SlotState(Service service, Slot slot, List<Task> tasks, SlotRecord record,
        View view) {

    public static SlotState of(Service service, Slot slot, View view) {
        return of(service, slot, view.tasksIn(slot), view);
    }

    /// Returns the state that the slot would have with these tasks. Those that are being removed
    /// do not count, nor those of a job's earlier iterations.
    public static SlotState of(Service service, Slot slot, List<Task> all, View view) {
        Optional<Version> iteration = service.jobStatus().map(Service.JobStatus::jobIteration);
        List<Task> tasks = all.stream().filter(task -> task.desiredState() != TaskState.REMOVE
                && task.jobIteration().equals(iteration)).toList();
        String key = SlotRecord.key(service.spec().name(), slot);
        SlotRecord stored =
                view.slotRecord(key).orElseGet(() -> SlotRecord.empty(key, service.id()));
        return new SlotState(service, slot, tasks, stored, view).after(new SlotEvent.Observed());
    }

    public SlotState after(SlotEvent event) {
        return new SlotState(service, slot, tasks, SlotTransition.next(this, event), view);
    }

    /// Returns the change that stores the record; empty if it is stored already.
    public Optional<Change> save() {
        Optional<SlotRecord> stored = view.slotRecord(record.key());
        if (record.isEmpty()) {
            return stored.map(Change.Delete::of);
        }
        return stored.isEmpty() ? Optional.of(new Change.Create(record))
                : stored.filter(old -> !old.equals(record)).map(_ -> new Change.Update(record));
    }

    /// Returns a task like the one that the service would create next.
    public Task nextTask() {
        return NewTask.sample(slot, service, view);
    }

    /// Returns the task that serves, or else the newest one that has a node.
    public Optional<Task> lastPlaced() {
        Predicate<Task> placed = task -> view.nodeOf(task).isPresent();
        return newest(placed.and(Task::serves)).or(() -> newest(placed));
    }

    /// Returns the tasks that should still run or complete.
    public List<Task> wanted() {
        return tasks.stream().filter(Task::wanted).toList();
    }

    /// Returns the task whose restart policy counts, in a slot with tasks. It is the newest, except
    /// that a task which has outlasted a failed update goes before the replacements of that update.
    /// After its end the record names its spec version.
    public Task last() {
        Optional<Version> counted = record.restarts().map(SlotRecord.Restarts::specVersion);
        return newest(task -> task.wanted() || task.specVersion().equals(service.specVersion()))
                .or(() -> counted.flatMap(spec -> newest(task -> task.specVersion().equals(spec))))
                .orElse(tasks.getLast());
    }

    private Optional<Task> newest(Predicate<Task> matches) {
        return tasks.reversed().stream().filter(matches).findFirst();
    }

    public Storage storage(Task task) {
        return Storage.of(task, service);
    }

    /// Returns the node with a task's local data; empty if its slot has never run.
    public Optional<NodeId> home(Task task) {
        return record.home().filter(_ -> storage(task) == Storage.LOCAL && record.belongsTo(task));
    }

    /// Returns whether a task has a home and another node.
    public boolean isAway(Task task) {
        return task.nodeId().isPresent() && !task.nodeId().equals(record.home())
                && home(task).isPresent();
    }

    /// Returns whether a rebalance is to replace a task.
    public boolean isTransferred(Task task) {
        return record.transfer().filter(step -> task.firstVersion().index() <= step.plannedAt())
                .isPresent();
    }

    /// Returns the last task that has had the slot's data, unless it was removed.
    public Optional<Task> holder() {
        return record.holder().flatMap(holder -> tasks.reversed().stream()
                .filter(task -> task.firstVersion().index() == holder.task()).findFirst());
    }

    /// Returns whether a new task starts before the old one stops. With local data both need room
    /// on the same node for that.
    public boolean startsFirst() {
        return service.startsFirst() && tasks.stream().noneMatch(old -> old.serves()
                && keepsItsNode(old) && !old.specVersion().equals(service.specVersion())
                && view.nodeOf(old).filter(service.spec().taskTemplate()::allows)
                        .filter(node -> !hasRoomBeside(old, node)).isPresent());
    }

    private boolean keepsItsNode(Task task) {
        return storage(task) == Storage.LOCAL
                || Storage.isPinnedToVolumes(task, service, view.settings());
    }

    private boolean hasRoomBeside(Task old, Node node) {
        Resources wanted = service.spec().taskTemplate().reservations();
        List<String> ports = service.spec().endpoint().boundPorts();
        return old.endpoint().stream().flatMap(its -> its.boundPorts().stream())
                .noneMatch(ports::contains) && wanted.genericResources().isEmpty()
                && (wanted.equals(Resources.NONE) || view.tasksOn(node.id()).stream()
                        .filter(task -> !task.state().terminal()
                                && (task.id().equals(old.id()) || !Slot.of(task).equals(slot)))
                        .map(task -> task.spec().reservations())
                        .reduce(node.description().resources(), Resources::minus).holds(wanted));
    }

    /// Returns whether a task may still write to shared data although its node cannot report that.
    /// It is given up by a drain, and when it was shut down and the data has had a later holder.
    public boolean mayWriteUnseen(Task old) {
        return (!old.state().terminal() || old.state() == TaskState.ORPHANED)
                && view.nodeOf(old).filter(node -> !node.reports() && !node.drained()).isPresent()
                && (old.wanted() || record.holder()
                        .filter(holder -> holder.task() > old.firstVersion().index()).isEmpty());
    }

    /// Returns whether the slot's first task may have run unreported on a node that was lost. Its
    /// replacement is then on probation, although the slot has no home yet.
    public boolean mayHaveRunBefore(Task old, Task next) {
        return old.wanted() && old.state().before(TaskState.RUNNING) && old.nodeId().isPresent()
                && !old.nodeId().equals(next.nodeId()) && Task.BY_AGE.compare(old, next) < 0
                && old.specVersion().equals(next.specVersion()) && next.serves()
                && storage(next) == Storage.LOCAL && home(next).isEmpty();
    }

    /// Returns whether the slot gets no further task until its service changes.
    public boolean finished() {
        return record.restarts().filter(SlotRecord.Restarts::finished).isPresent();
    }

    /// Returns whether the restart policy allows a task after this one.
    public boolean mayRestart(Task task) {
        return task.spec().restart().allowsAfter(task, record.restarts()
                .map(restarts -> restarts.attempts() - restarts.expired()).orElse(0L));
    }
}
