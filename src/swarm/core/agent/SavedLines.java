package swarm.core.agent;

import static swarm.runtime.Deadline.NEVER;

import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import swarm.core.model.TaskId;
import swarm.core.model.TaskState;

/// Decides when the [SavedTasks] are written, and keeps their lines. Only the lines of changed
/// tasks are encoded again.
final class SavedLines {
    /// Minimum time between two saves that only have new statuses. Lost statuses can be observed
    /// again.
    private static final long SAVE_MS = 1_000;

    private final TaskMachines machines;
    /// The lines of the last save.
    private final SortedMap<TaskId, byte[]> lines = new TreeMap<>();
    /// The tasks that have changed since then.
    private final TreeSet<TaskId> changed = new TreeSet<>();

    /// When unsaved statuses are to be saved (NEVER if there are none), and when they were last
    /// saved.
    private long saveAt = NEVER;
    private long savedAt;

    SavedLines(TaskMachines machines) {
        this.machines = machines;
    }

    /// Notes a change that the next save must have.
    void onChanged(TaskId task) {
        changed.add(task);
    }

    /// Has a task saved again. That is `urgent` if it could not be observed again after a boot or a
    /// prune: that the task has started or completed, and in which boot it starts.
    void plan(TaskId task, boolean urgent, long now) {
        changed.add(task);
        saveAt = Math.min(saveAt, urgent ? now : Math.max(now, savedAt + SAVE_MS));
    }

    /// Returns the planned save if it is due.
    Optional<AgentOutput> takeDue(long now) {
        if (now < saveAt) {
            return Optional.empty();
        }
        savedAt = now;
        return Optional.of(save());
    }

    /// Returns the output that saves all tasks as they are now.
    AgentOutput save() {
        for (TaskId task : changed) {
            lines.remove(task);
            machines.find(task).filter(SavedLines::mayRun)
                    .ifPresent(machine -> lines.put(task, SavedTasks.line(machine.saved())));
        }
        changed.clear();
        saveAt = NEVER;
        return new AgentOutput.Save(SavedTasks.toBytes(lines.values()));
    }

    /// Returns false for a task that is no longer assigned, or has ended as the managers want.
    private static boolean mayRun(TaskMachine machine) {
        TaskState state = machine.status().state();
        boolean over = state.terminal()
                && (machine.task().shouldStop() || state == machine.task().desiredState());
        return !over && !machine.forgotten();
    }

    long deadline() {
        return saveAt;
    }
}
