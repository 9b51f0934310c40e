package swarm.core.scheduler;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import swarm.core.model.DataLocation;
import swarm.core.model.Problem;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskState;
import swarm.core.store.View;

/// The tasks of the slots that can have data, by the key of the slot. Like its volumes, a slot
/// outlives its service: it also has the tasks of a removed service with the same name.
final class DataSlots {
    private final TreeMap<String, TreeSet<TaskId>> tasks = new TreeMap<>();

    void add(Task task) {
        tasks.computeIfAbsent(DataLocation.key(task), _ -> new TreeSet<>()).add(task.id());
    }

    void remove(Task task) {
        TreeSet<TaskId> slot = tasks.getOrDefault(DataLocation.key(task), new TreeSet<>());
        if (slot.remove(task.id()) && slot.isEmpty()) {
            tasks.remove(DataLocation.key(task));
        }
    }

    /// Returns the tasks of a slot, newest first.
    List<Task> tasksOf(String key, View view) {
        return tasks.getOrDefault(key, new TreeSet<>()).stream().map(view::task)
                .flatMap(Optional::stream)
                .sorted(Comparator.comparing(task -> -task.firstVersion().index())).toList();
    }

    /// Returns the next key that has tasks.
    Optional<String> keyAfter(String key) {
        return Optional.ofNullable(tasks.higherKey(key));
    }

    /// Returns whether the task's program has run. A task that ends quickly is never seen RUNNING.
    static boolean hasRun(Task task) {
        return task.state() == TaskState.RUNNING || task.state() == TaskState.COMPLETE
                || (task.state() == TaskState.FAILED || task.state() == TaskState.SHUTDOWN)
                && task.status().containerStatus().isPresent()
                && task.problem().filter(problem -> problem.is(Problem.Kind.START_FAILED))
                        .isEmpty();
    }

    /// Returns whether the task runs and should.
    static boolean serves(Task task) {
        return task.state() == TaskState.RUNNING && !task.shouldStop();
    }

    /// Returns whether the task's node has rejected it, or has failed to start its program.
    static boolean couldNotStart(Task task) {
        return task.state() == TaskState.REJECTED || task.state() == TaskState.FAILED
                && task.problem().filter(problem -> problem.is(Problem.Kind.START_FAILED))
                        .isPresent();
    }
}
