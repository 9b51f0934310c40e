package swarm.core.scheduler;

import static swarm.runtime.Deadline.NEVER;

import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import swarm.core.model.DataLocation;
import swarm.core.model.Node;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.store.View;

/// Measures whether a task has proved itself: it has run for [#PROOF_MS] on a reachable node. Many
/// programs start on an empty volume, or beside another writer, and exit a little later. A new
/// leader begins each measurement again.
final class Probation {
    /// Longer than most programs need to find that their data is missing. A slower one needs a
    /// health check, which delays the state RUNNING.
    private static final long PROOF_MS = 30_000;

    /// One run of a task, and when it has proved itself, in monotonic ms.
    private record Trial(TaskId task, long run, long endMs) { }

    /// By the key of the slot.
    private final TreeMap<String, Trial> trials = new TreeMap<>();
    /// The slots to check again at each time.
    private final TreeMap<Long, TreeSet<String>> due = new TreeMap<>();

    /// Returns whether a running task has proved itself since the first call for it.
    boolean proved(Task task, View view, long now) {
        String key = DataLocation.key(task);
        boolean lost = view.nodeOf(task).map(Node::down).orElse(true);
        Trial trial = Optional.ofNullable(trials.get(key)).filter(begun -> !lost
                        && begun.task().equals(task.id()) && begun.run() == task.status().run())
                .orElse(new Trial(task.id(), task.status().run(), now + PROOF_MS));
        trials.put(key, trial);
        if (now < trial.endMs()) {
            due.computeIfAbsent(trial.endMs(), _ -> new TreeSet<>()).add(key);
        }
        return now >= trial.endMs();
    }

    /// Drops the measurement in a slot that has no task on probation.
    void end(String key) {
        trials.remove(key);
    }

    /// Moves the slots in which a measurement has ended to `dirty`.
    void takeDue(long now, TreeSet<String> dirty) {
        while (deadline() <= now) {
            dirty.addAll(due.pollFirstEntry().getValue());
        }
    }

    long deadline() {
        return due.isEmpty() ? NEVER : due.firstKey();
    }
}
