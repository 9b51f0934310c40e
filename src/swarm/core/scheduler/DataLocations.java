package swarm.core.scheduler;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import swarm.core.model.DataLocation;
import swarm.core.model.NodeId;
import swarm.core.model.Service;
import swarm.core.model.Storage;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskState;
import swarm.core.store.Change;
import swarm.core.store.ControlLoop;
import swarm.core.store.Transaction;
import swarm.core.store.View;

/// Decides which task and which node have the data of each slot. The first location is the node on
/// which a task has run. A later task takes the slot over once it has passed its [Probation]: the
/// older tasks are then shut down, and the location moves to its node. Until then nothing is given
/// up, and the next task returns to the old location.
final class DataLocations {
    private final DataSlots slots = new DataSlots();
    private final LocationTable table = new LocationTable();
    private final Probation probation = new Probation();
    /// Keys of the slots to check.
    private final TreeSet<String> dirty = new TreeSet<>();
    /// The ranges of slots to check: for the prefix of each, the last key that was checked. A new
    /// leader checks all.
    private final TreeMap<String, String> scans = new TreeMap<>();
    /// Tasks to shut down, because a later one has proved itself.
    private final TreeSet<TaskId> givenUp = new TreeSet<>();

    void onStart() {
        scans.put("", "");
    }

    /// Receives a task that was created or changed.
    void onTask(Task task) {
        if (Storage.concerns(task)) {
            slots.add(task);
            dirty.add(DataLocation.key(task));
        }
    }

    void onDeleted(Task task) {
        slots.remove(task);
    }

    /// Receives a service that was changed or removed.
    void onService(Service service) {
        String prefix = DataLocation.keyPrefix(service.spec().name());
        scans.put(prefix, prefix);
    }

    void onSaved(DataLocation location) {
        table.onSaved(location.key());
    }

    /// Returns where the local data of a task is; empty if its slot has never run.
    Optional<DataLocation> of(Task task, View view) {
        return table.find(DataLocation.key(task), view).filter(location -> location.belongsTo(task))
                .flatMap(location -> view.service(task.serviceId())
                        .filter(service -> Storage.of(task, service) == Storage.LOCAL)
                        .map(service -> location.under(service, view::node)));
    }

    /// Returns the tasks of a slot, newest first.
    List<Task> tasksOf(String key, View view) {
        return slots.tasksOf(key, view);
    }

    /// Checks a bounded number of slots, and returns the shutdowns that follow.
    List<Change> update(View view, long now) {
        probation.takeDue(now, dirty);
        for (int i = 0; i < ControlLoop.CHECKS_MAX && !(dirty.isEmpty() && scans.isEmpty()); i++) {
            if (dirty.isEmpty()) {
                scanNext(view, now);
            } else {
                check(dirty.first(), view, now);
            }
        }
        List<Change> changes = new ArrayList<>();
        while (!givenUp.isEmpty() && changes.size() < ControlLoop.BATCH_CHANGES) {
            view.task(givenUp.pollFirst()).filter(task -> !task.shouldStop()).ifPresent(task ->
                    changes.add(new Change.TaskUpdate(task.withDesired(TaskState.SHUTDOWN))));
        }
        return changes;
    }

    /// Returns the next changes of the stored locations.
    List<Transaction> save(View view, long now) {
        return table.save(view, now);
    }

    /// Returns when [#update] or [#save] is due, in monotonic ms.
    long deadline() {
        return dirty.isEmpty() && scans.isEmpty() && givenUp.isEmpty()
                ? Math.min(probation.deadline(), table.deadline()) : 0;
    }

    /// Checks the next slot of a range. If a new leader finds a location without its service, the
    /// time of its last change stands for that of the removal.
    private void scanNext(View view, long now) {
        String prefix = scans.lastKey();
        String last = scans.remove(prefix);
        Stream.of(slots.keyAfter(last), table.keyAfter(last, view)).flatMap(Optional::stream)
                .min(Comparator.naturalOrder()).filter(key -> key.startsWith(prefix))
                .ifPresent(key -> {
                    scans.put(prefix, key);
                    check(key, view, now);
                    boolean newLeader = prefix.isEmpty();
                    long index = !newLeader ? view.index() : view.dataLocation(key)
                            .map(location -> location.version().index()).orElse(view.index());
                    table.find(key, view)
                            .filter(location -> view.service(location.service()).isEmpty())
                            .ifPresent(_ -> table.disown(key, index, view));
                });
    }

    /// Brings the location of a slot up to date.
    void check(String key, View view, long now) {
        dirty.remove(key);
        table.find(key, view).ifPresent(known -> view.service(known.service()).ifPresent(owner ->
                table.put(key, Optional.of(known.under(owner, view::node)), view)));
        List<Task> all = tasksOf(key, view);
        Optional<Service> service = all.stream().findFirst()
                .flatMap(newest -> view.service(newest.serviceId()));
        if (service.isEmpty()) {
            probation.end(key);
            return;
        }
        List<Task> slot = all.stream().filter(task -> task.serviceId().equals(service.get().id()))
                .toList();
        Optional<DataLocation> known = of(slot.getFirst(), view);
        Optional<Task> owner = owner(slot, known.map(DataLocation::node), service.get(), view, now);
        if (Storage.of(slot.getFirst(), service.get()) == Storage.LOCAL) {
            owner.ifPresent(task -> view.nodeOf(task).ifPresent(node -> table.put(key, Optional.of(
                    DataLocation.of(task, node, known.flatMap(old -> move(old, task, slot, view)))),
                    view)));
        } else if (isObsolete(slot.getFirst(), service.get(), view)) {
            table.put(key, Optional.empty(), view);
        }
    }

    /// Returns the task whose node has the slot's data, if a task shows that.
    private Optional<Task> owner(List<Task> slot, Optional<NodeId> home, Service service, View view,
            long now) {
        List<Task> serving = slot.stream().filter(DataSlots::serves).toList();
        List<Task> older = slot.stream().dropWhile(task -> !DataSlots.serves(task)).skip(1)
                .filter(task -> !task.shouldStop()).toList();
        boolean contested = serving.stream().limit(1).anyMatch(task ->
                Storage.of(task, service).hasData() && home.flatMap(view::node)
                        .filter(node -> DataLocation.recalls(node, task, service)).isEmpty()
                && (!older.isEmpty() || home.isPresent() && !task.nodeId().equals(home)));
        if (!contested) {
            probation.end(DataLocation.key(slot.getFirst()));
        } else if (probation.proved(serving.getFirst(), view, now)) {
            older.forEach(task -> givenUp.add(task.id()));
            return Optional.of(serving.getFirst());
        }
        if (home.isEmpty()) {
            return Stream.concat(serving.reversed().stream(), slot.stream())
                    .filter(DataSlots::hasRun).findFirst();
        }
        return serving.stream().filter(task -> task.nodeId().equals(home)).findFirst()
                .or(() -> Optional.of(slot.getFirst()).filter(task -> completed(task, home, view)));
    }

    /// Returns whether a task's success counts as proof. A program may also exit with 0 because its
    /// data is missing, so a service must have been sent away from its home for that.
    private static boolean completed(Task task, Optional<NodeId> home, View view) {
        return task.state() == TaskState.COMPLETE && (task.nodeId().equals(home)
                || task.jobIteration().isPresent() || home.flatMap(view::node)
                        .filter(node -> !node.drained() && task.spec().allows(node)).isEmpty());
    }

    /// Returns what the slot has left behind once `task` has its data. An update has caused the
    /// move if the task's version has not run on the old node. After a further move of that
    /// version a rollback still leads to the first node.
    private static Optional<DataLocation.Move> move(DataLocation old, Task task, List<Task> slot,
            View view) {
        Optional<NodeId> former = Optional.of(old.node());
        if (task.nodeId().equals(former)) {
            return old.move();
        }
        boolean byUpdate = slot.stream()
                .filter(earlier -> earlier.nodeId().equals(former) && DataSlots.hasRun(earlier))
                .findFirst()
                .map(last -> !last.specVersion().equals(task.specVersion()))
                .orElseGet(() -> former.flatMap(view::node).filter(task.spec()::allows).isEmpty());
        Optional<NodeId> first = old.move()
                .filter(earlier -> earlier.specVersion().equals(task.specVersion()))
                .flatMap(DataLocation.Move::node);
        return Optional.of(new DataLocation.Move(old.hostname(), old.sources(), task.specVersion(),
                first.isPresent() || !byUpdate ? first : former));
    }

    /// Returns whether the slot has a location for mounts that are not local. Version 0.4 stored
    /// one for every writable mount. It is kept if a rollback would need it.
    private boolean isObsolete(Task task, Service service, View view) {
        return table.find(DataLocation.key(task), view)
                .filter(location -> location.isMountedBy(task))
                .isPresent() && service.previousSpec().filter(spec ->
                        Storage.of(spec.taskTemplate(), spec.labels()) == Storage.LOCAL).isEmpty();
    }
}
