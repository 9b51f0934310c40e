package swarm.core.orchestrator;

import java.util.List;
import swarm.core.model.Service;
import swarm.core.model.Storage;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.model.UpdateConfig;
import swarm.core.store.View;

/// Decides which tasks on a drained node run on while their replacements start: those of services
/// whose update order is start-first. A task with data stops first, so that its slot never has two
/// writers. The drain ends even if the replacements cannot run.
///
/// Departs: Docker stops all tasks of a drained node at once (moby issue 34139).
record StartFirstDrain(TaskTimers timers, RestartHistory restarts) {
    /// How long a task waits for a replacement that does not get as far as running.
    private static final long START_MS = 60_000;
    /// How long it waits for one that no node can take. Another node's daemon may be restarting.
    private static final long SCHEDULE_MS = 10_000;

    /// Returns whether one of the `wanted` tasks of a slot runs on for now. If it is the last of
    /// them, the caller must create its replacement.
    boolean keeps(Service service, Task task, List<Task> wanted, View view, long now) {
        if (Storage.of(task, service).hasData()) {
            return false;
        }
        if (!runs(task) || !onDrainedNode(task, view)) {
            timers.forget(task.id());
            return false;
        }
        Task last = wanted.getLast();
        boolean replaced = wanted.stream().anyMatch(other -> runs(other)
                && view.nodeOf(other).filter(node -> !node.invalid()).isPresent());
        if (service.updateConfig().orderOrStopFirst() != UpdateConfig.Order.START_FIRST
                || replaced || task.equals(last) && !restarts.shouldRestart(task)) {
            return false;
        }
        boolean unschedulable = timers.passed(task, SCHEDULE_MS, now)
                && last.state() == TaskState.PENDING && !last.status().err().isEmpty();
        return !unschedulable && !timers.passed(task, START_MS, now);
    }

    private static boolean runs(Task task) {
        return task.state() == TaskState.RUNNING && task.desiredState() == TaskState.RUNNING;
    }

    private static boolean onDrainedNode(Task task, View view) {
        return view.nodeOf(task).filter(node -> node.drained() && !node.down()).isPresent();
    }
}
