package swarm.core.scheduler;

import static swarm.runtime.Deadline.NEVER;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import swarm.core.model.DataLocation;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Problem;
import swarm.core.model.Service;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskState;
import swarm.core.model.Version;
import swarm.core.store.Change;
import swarm.core.store.ControlLoop;
import swarm.core.store.Transaction;
import swarm.core.store.View;

/// Tracks which node has the data of each slot. The first location is the node on which a task of
/// the slot has run. It changes when a task runs on another node and none is wanted at the old one.
///
/// The locations are copied to the store, where they outlive the tasks. While a manager of an
/// earlier release is in the swarm nothing can be stored, and a new leader knows only the locations
/// that the remaining tasks show.
final class DataLocations {
    /// Maximum number of locations kept for removed services: some megabytes.
    private static final int UNOWNED_MAX = 10_000;
    /// How long to wait before changes are proposed again that a manager could not read.
    private static final long SAVE_AGAIN_MS = 5_000;

    /// By key, without the version and the time that the store sets.
    private final TreeMap<String, DataLocation> locations = new TreeMap<>();
    /// The tasks with data, by the key of their slot.
    private final TreeMap<String, TreeSet<TaskId>> tasks = new TreeMap<>();
    /// Keys of the slots whose tasks have changed since the last [#update].
    private final TreeSet<String> dirty = new TreeSet<>();
    /// Keys of the locations of removed services, in the order of their removal.
    private final LinkedHashSet<String> unowned = new LinkedHashSet<>();
    /// Keys of the locations that may differ from those in the store.
    private final TreeSet<String> unsaved = new TreeSet<>();
    /// When these may be proposed, in monotonic ms. MIN_VALUE unless a proposal was left out.
    private long saveAtMs = Long.MIN_VALUE;

    /// Loads the stored locations. The tasks follow, and correct them.
    void onStart(View view) {
        for (DataLocation stored : view.dataLocations().stream()
                .sorted(Comparator.comparing(its -> its.version().index())).toList()) {
            locations.put(stored.key(), withoutMeta(stored));
            if (view.service(stored.service()).isEmpty()) {
                unowned.add(stored.key());
            }
        }
    }

    /// Notes that the store has taken a change of a location.
    void onSaved() {
        saveAtMs = Long.MIN_VALUE;
    }

    /// Returns the next changes that make the stored locations equal to these. They are a
    /// transaction of their own, because the leader leaves out one that a manager cannot read.
    List<Transaction> save(View view, long now) {
        if (now < saveAtMs) {
            return List.of();
        }
        List<Change> changes = new ArrayList<>();
        for (Iterator<String> keys = unsaved.iterator();
                keys.hasNext() && changes.size() < ControlLoop.BATCH_CHANGES; ) {
            difference(keys.next(), view).ifPresentOrElse(changes::add, keys::remove);
        }
        saveAtMs = changes.isEmpty() ? Long.MIN_VALUE : now + SAVE_AGAIN_MS;
        return changes.isEmpty() ? List.of() : List.of(Transaction.of(changes));
    }

    /// Returns when [#save] is due, in monotonic ms.
    long deadline() {
        return unsaved.isEmpty() ? NEVER : Math.max(0, saveAtMs);
    }

    private Optional<Change> difference(String key, View view) {
        Optional<DataLocation> stored = view.dataLocation(key);
        Optional<DataLocation> known = Optional.ofNullable(locations.get(key));
        if (stored.map(DataLocations::withoutMeta).equals(known)) {
            return Optional.empty();
        }
        return Optional.of(known.isEmpty() ? Change.Delete.of(stored.get())
                : stored.isEmpty() ? new Change.Create(known.get())
                : new Change.Update(known.get().withMeta(stored.get().version(), Instant.EPOCH,
                        Instant.EPOCH)));
    }

    private static DataLocation withoutMeta(DataLocation stored) {
        return stored.withMeta(Version.NONE, Instant.EPOCH, Instant.EPOCH);
    }

    /// Receives a task that was created or changed. [#update] must follow.
    void onTask(Task task) {
        if (DataLocation.isKeptFor(task)) {
            tasks.computeIfAbsent(DataLocation.key(task), _ -> new TreeSet<>()).add(task.id());
            dirty.add(DataLocation.key(task));
        }
    }

    void onDeleted(Task task) {
        TreeSet<TaskId> slot = tasks.getOrDefault(DataLocation.key(task), new TreeSet<>());
        if (slot.remove(task.id()) && slot.isEmpty()) {
            tasks.remove(DataLocation.key(task));
        }
    }

    /// Keeps the locations of a removed service for a successor, and drops the oldest such ones.
    void onDeleted(Service service) {
        String prefix = DataLocation.keyPrefix(service.spec().name());
        unowned.addAll(locations.subMap(prefix, prefix + Character.MAX_VALUE).keySet());
        while (unowned.size() > UNOWNED_MAX) {
            put(unowned.removeFirst(), Optional.empty());
        }
    }

    /// Returns where the data of a task is; empty if its slot has never run.
    Optional<DataLocation> of(Task task) {
        return Optional.ofNullable(locations.get(DataLocation.key(task)))
                .filter(location -> location.belongsTo(task));
    }

    /// Returns the tasks of the slot that have not ended on the node with its data, including those
    /// of a removed service with the same name.
    List<Task> occupants(DataLocation location, View view) {
        return tasksOf(location.key(), view).stream().filter(task -> !task.state().terminal()
                && task.nodeId().equals(Optional.of(location.node()))).toList();
    }

    /// Derives the locations of the slots that have changed.
    void update(View view) {
        while (!dirty.isEmpty()) {
            List<Task> slot = tasksOf(dirty.pollFirst(), view);
            if (!slot.isEmpty() && view.service(slot.getFirst().serviceId()).isPresent()) {
                update(slot, view);
            }
        }
    }

    private void update(List<Task> slot, View view) {
        Task newest = slot.getFirst();
        Optional<DataLocation> known = of(newest);
        Optional<NodeId> node = known.map(DataLocation::node);
        boolean stays = known.stream().flatMap(location -> occupants(location, view).stream())
                .anyMatch(task -> !task.shouldStop());
        Optional<Task> writer = slot.stream().filter(task -> !task.shouldStop()
                && (!stays || task.nodeId().equals(node)) && (task.state() == TaskState.RUNNING
                        || task == newest && task.state() == TaskState.COMPLETE)).findFirst();
        writer.or(() -> slot.stream().filter(task -> known.isEmpty() && hasRun(task)
                        && task.serviceId().equals(newest.serviceId())).findFirst())
                .ifPresent(task -> view.nodeOf(task)
                        .ifPresent(its -> locate(task, its, known)));
    }

    private void locate(Task task, Node node, Optional<DataLocation> known) {
        Optional<DataLocation.Move> move = known.flatMap(old -> old.node().equals(node.id())
                ? old.move() : Optional.of(
                        new DataLocation.Move(old.hostname(), old.sources(), task.specVersion())));
        unowned.remove(DataLocation.key(task));
        put(DataLocation.key(task), Optional.of(DataLocation.of(task, node, move)));
    }

    private void put(String key, Optional<DataLocation> location) {
        location.ifPresentOrElse(its -> locations.put(key, its), () -> locations.remove(key));
        unsaved.add(key);
    }

    /// Returns whether the task's program has run. A task that ends quickly is never seen RUNNING.
    private static boolean hasRun(Task task) {
        return task.state() == TaskState.RUNNING || task.state() == TaskState.COMPLETE
                || (task.state() == TaskState.FAILED || task.state() == TaskState.SHUTDOWN)
                && task.status().containerStatus().isPresent()
                && task.problem().filter(its -> its.is(Problem.Kind.START_FAILED)).isEmpty();
    }

    /// Returns the tasks with data in a slot, newest first.
    List<Task> tasksOf(String key, View view) {
        return tasks.getOrDefault(key, new TreeSet<>()).stream().map(view::task)
                .flatMap(Optional::stream)
                .sorted(Comparator.comparing(task -> -task.firstVersion().index())).toList();
    }
}
