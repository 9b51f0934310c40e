package swarm.core.orchestrator;

import java.util.Comparator;
import java.util.List;
import swarm.core.model.Task;
import swarm.core.model.TaskState;

/// Orders the tasks of a slot. A slot has the task that is wanted now and those that ran before it.
final class SlotOrder {
    /// By age: the index of the log entry that created the task. Tasks stored by older versions
    /// lack it and are ordered by time. The id comes last, so that the order is always defined.
    static final Comparator<Task> BY_AGE = Comparator
            .comparing((Task task) -> task.firstVersion().index())
            .thenComparing(Task::createdAt).thenComparing(Task::id);

    private SlotOrder() { }

    /// Returns whether the task should still run.
    static boolean wanted(Task task) {
        return !task.desiredState().after(TaskState.RUNNING);
    }

    /// Returns the tasks of a slot that should still run.
    static List<Task> wanted(List<Task> slot) {
        return slot.stream().filter(SlotOrder::wanted).toList();
    }
}
