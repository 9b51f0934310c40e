package swarm.core.orchestrator;

import static swarm.runtime.Deadline.NEVER;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import swarm.core.model.Task;
import swarm.core.model.TaskId;

/// Measures how long tasks have been waited for, and tells when to check their slots again. A new
/// leader begins each wait again.
final class TaskTimers {
    /// When the wait for each task began, in monotonic ms.
    private final TreeMap<TaskId, Long> starts = new TreeMap<>();
    /// The slots to check again at each time.
    private final TreeMap<Long, TreeSet<Slot>> due = new TreeMap<>();

    /// Returns whether `ms` have passed since the first call for this task.
    boolean passed(Task task, long ms, long now) {
        long end = starts.computeIfAbsent(task.id(), _ -> now) + ms;
        if (now < end) {
            due.computeIfAbsent(end, _ -> new TreeSet<>()).add(Slot.of(task));
        }
        return now >= end;
    }

    void forget(TaskId task) {
        starts.remove(task);
    }

    /// Removes and returns the slots in which a wait has ended.
    List<Slot> takeDue(long now) {
        List<Slot> slots = new ArrayList<>();
        while (!due.isEmpty() && due.firstKey() <= now) {
            slots.addAll(due.pollFirstEntry().getValue());
        }
        return slots;
    }

    long deadline() {
        return due.isEmpty() ? NEVER : due.firstKey();
    }
}
