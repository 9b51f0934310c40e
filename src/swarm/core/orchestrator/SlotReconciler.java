package swarm.core.orchestrator;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import swarm.core.model.Node;
import swarm.core.model.Service;
import swarm.core.model.Storage;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.store.Change;
import swarm.core.store.Moment;
import swarm.core.store.Transaction;
import swarm.core.store.View;

/// Decides what to change in one slot. Replaces finished tasks according to the restart policy. For
/// a task on an unreachable node it starts a replacement, and stops the original only when the
/// replacement runs. If the node of the replacement becomes unreachable too, it starts another one
/// and removes the first. Removes duplicates once one task runs. The replacement of a task with
/// data is created at once too, and the scheduler makes it wait; see [Handover]. For a task on a
/// drained node, see [StartFirstDrain].
///
/// Departs: Docker shuts down the tasks of an unreachable node at once. Here the task that is first
/// reported running is kept, so a node that was only disconnected for a while loses nothing.
final class SlotReconciler {
    /// How long a node that is back has to report that its task has ended.
    private static final long REPORT_MS = 2_000;

    private final Restarter restarter;
    private final TaskTimers timers = new TaskTimers();
    private final StartFirstDrain drain;

    SlotReconciler(Restarter restarter) {
        this.restarter = restarter;
        this.drain = new StartFirstDrain(timers, restarter.restarts());
    }

    TaskTimers timers() {
        return timers;
    }

    /// Returns the changes that the slot needs now. A task that already has a
    /// successor is only shut down.
    List<Transaction> reconcile(Service service, List<Task> slot, View view, Moment moment) {
        List<Task> wanted = SlotOrder.wanted(slot);
        List<Transaction> changes = new ArrayList<>();
        List<Task> draining = wanted.stream()
                .filter(task -> drain.keeps(service, task, wanted, view, moment.nowMs())).toList();
        for (Task task : wanted) {
            if (!draining.contains(task) && !onUnreachableNode(task, view)
                    && needsReplacement(task, view)) {
                changes.add(task.equals(wanted.getLast())
                        ? restarter.replace(service, task, view, moment)
                        : Transaction.updateTask(task.withDesired(TaskState.SHUTDOWN)));
            }
        }
        List<Task> silent = allUnreachable(service, wanted, view);
        if (!silent.isEmpty() && restarter.restarts().shouldRestart(wanted.getLast())) {
            // With data it mostly only waits for the node, which must not use up an attempt.
            if (!Storage.of(wanted.getLast(), service).hasData()) {
                restarter.restarts().add(wanted.getLast(), moment.wallClock());
            }
            return List.of(standIn(service, silent, view, moment));
        }
        if (!draining.isEmpty()) {
            if (draining.contains(wanted.getLast())) {
                restarter.restarts().add(wanted.getLast(), moment.wallClock());
                changes.add(standIn(service, List.of(wanted.getLast()), view, moment));
            }
            return changes;
        }
        return changes.isEmpty() && wanted.size() > 1
                && !awaitsReport(service, wanted, view, moment.nowMs())
                ? removeDuplicates(service, wanted, view) : changes;
    }

    /// Returns whether two tasks on shared storage are stored as running, and have not been for
    /// long. The older one may have ended with its host; its replacement must not stop for it.
    private boolean awaitsReport(Service service, List<Task> wanted, View view, long now) {
        Task oldest = wanted.getFirst();
        if (Storage.of(oldest, service) != Storage.SHARED) {
            return false;
        }
        if (candidates(service, wanted, view).size() < 2) {
            timers.forget(oldest.id());
            return false;
        }
        return !timers.passed(oldest, REPORT_MS, now);
    }

    /// Returns the current tasks of the slot if all are on unreachable nodes, otherwise nothing. An
    /// outdated task beside them is ignored: a start-first update keeps it until a new task runs.
    private static List<Task> allUnreachable(Service service, List<Task> wanted, View view) {
        if (wanted.stream().noneMatch(task -> onUnreachableNode(task, view))) {
            return List.of();
        }
        List<Task> current = wanted.stream().filter(task ->
                !NewTask.isOutdated(task, service, view)).toList();
        List<Task> all = current.isEmpty() ? wanted : current;
        return all.stream().allMatch(task -> onUnreachableNode(task, view)) ? all : List.of();
    }

    /// Creates another replacement for the oldest task, which may still run. Removes
    /// the earlier replacements.
    private static Transaction standIn(Service service, List<Task> silent, View view,
            Moment moment) {
        List<Change> changes = new ArrayList<>();
        changes.add(NewTask.create(Slot.of(silent.getFirst()), service, TaskState.RUNNING, view,
                moment));
        silent.stream().skip(1).forEach(task ->
                changes.add(new Change.TaskUpdate(task.withDesired(TaskState.REMOVE))));
        return Transaction.of(changes);
    }

    /// Returns whether the task may still run on a node that is down but not drained.
    static boolean onUnreachableNode(Task task, View view) {
        boolean meant = task.desiredState() == TaskState.RUNNING && !task.state().terminal();
        return meant && view.nodeOf(task).filter(node -> node.down() && !node.drained())
                .isPresent();
    }

    /// Returns whether the task's node is READY, that is, connected for long enough to rely on it.
    private static boolean onReadyNode(Task task, View view) {
        return view.nodeOf(task)
                .filter(node -> node.status().state() == Node.State.READY).isPresent();
    }

    /// Returns whether a wanted task has ended or lost its node, and is not
    /// waiting for its delayed start.
    private boolean needsReplacement(Task task, View view) {
        boolean lost = task.nodeId().isPresent()
                && view.nodeOf(task).map(Node::invalid).orElse(true);
        return !restarter.waits(task.id()) && (task.state().terminal() || lost);
    }

    /// Keeps the first of the [#candidates]. Tasks before it are shut down.
    /// Tasks after it were replacements that are no longer needed, and are removed. While no
    /// running task is on a READY node, a replacement that has a node is kept, in case the
    /// connection is lost again. That does not hold with data, where only one may write.
    private static List<Transaction> removeDuplicates(Service service, List<Task> wanted,
            View view) {
        List<Task> running = candidates(service, wanted, view);
        if (running.isEmpty()) {
            return List.of();
        }
        Optional<Task> ready = running.stream().filter(task -> onReadyNode(task, view)
                || Storage.of(task, service).hasData()).findFirst();
        Task first = ready.orElse(running.getFirst());
        List<Transaction> changes = new ArrayList<>();
        for (Task task : wanted) {
            int age = SlotOrder.BY_AGE.compare(task, first);
            boolean standIn = age > 0 && !NewTask.isOutdated(task, service, view);
            boolean kept = age == 0 || age < 0 && Handover.needsProof(task, first, service, view);
            if (!kept && (ready.isPresent() || standIn && task.nodeId().isEmpty())) {
                changes.add(Transaction.updateTask(
                        task.withDesired(standIn ? TaskState.REMOVE : TaskState.SHUTDOWN)));
            }
        }
        return changes;
    }

    /// Returns the up-to-date tasks that are reported running, oldest first. An outdated task with
    /// data counts too if its node is back before the update has succeeded elsewhere, and after a
    /// paused update: the new version must not go on starting on its volume.
    private static List<Task> candidates(Service service, List<Task> wanted, View view) {
        return wanted.stream().filter(task -> task.state() == TaskState.RUNNING
                && !onUnreachableNode(task, view) && (!NewTask.isOutdated(task, service, view)
                        || Storage.of(task, service).hasData() && service.updatePaused()
                        || Handover.standsIn(task, wanted.getLast(), service, view))).toList();
    }
}
