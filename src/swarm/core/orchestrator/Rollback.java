package swarm.core.orchestrator;

import java.time.Instant;
import java.util.Optional;
import java.util.TreeMap;
import swarm.core.model.Network;
import swarm.core.model.Phrases;
import swarm.core.model.Service;
import swarm.core.model.Slot;
import swarm.core.model.StoredObject;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.slots.NewTask;
import swarm.core.store.Moment;
import swarm.core.store.View;

/// The rule for every rollback, automatic or requested: the previous spec must still be able to
/// run. If an update has paused or would be rolled back, the old tasks may be gone already. So
/// their secrets, configs and networks cannot be removed before the new tasks run.
///
/// While an update may roll back, a failed new task restarts only after the monitoring period, or
/// after a minute at most. During the rollback it does not restart.
///
/// Departs: Docker removes them and rolls back automatically in any case, and replaces running
/// tasks by ones that cannot start.
public final class Rollback {
    private Rollback() { }

    /// Returns why the service cannot return to its previous spec; empty if it can, or has none.
    public static Optional<String> obstacle(Service service, View view) {
        return service.previousSpec().flatMap(previous ->
                NewTask.removedNeed(previous.taskTemplate(), service, view))
                .map(what -> Phrases.CANNOT_ROLL_BACK + ": the previous spec needs " + what
                        + ", which was removed; update the service instead");
    }

    /// Returns the service that keeps a secret, config or network for a rollback, with the remedy.
    /// An update in progress does not keep it while it only monitors: Terraform removes it then.
    public static Optional<String> user(StoredObject needed, View view, Moment moment) {
        return view.servicesThatMayReturnTo(needed).stream()
                .filter(service -> service.updatePaused() ? !succeeded(service, view, moment)
                        : !newTasksRun(service, view)).findFirst()
                .map(service -> "service " + service.spec().name() + ", which may be rolled back; "
                        + "wait until its new tasks run, or update it again");
    }

    /// Returns whether a rollback may still need a network. A prune leaves it, because nobody has
    /// chosen to give up the way back.
    public static boolean mayNeed(Network network, View view, Moment moment) {
        return view.servicesThatMayReturnTo(network).stream()
                .anyMatch(service -> !succeeded(service, view, moment));
    }

    /// Returns whether each slot runs a new task. With start-first the old one may run too.
    private static boolean newTasksRun(Service service, View view) {
        TreeMap<Slot, Boolean> slots = new TreeMap<>();
        view.tasksOf(service.id()).stream().filter(Task::wanted).forEach(task ->
                slots.merge(Slot.of(task), isNewAndRuns(task, service, view), Boolean::logicalOr));
        return !slots.containsValue(false);
    }

    private static boolean isNewAndRuns(Task task, Service service, View view) {
        return task.state() == TaskState.RUNNING && !NewTask.isOutdated(task, service, view);
    }

    /// Returns whether all tasks are new and have run for the monitoring time. This can be earlier
    /// than the end of the update. For a task that began under another leader the time is not
    /// known, so the update has to end or pause.
    private static boolean succeeded(Service service, View view, Moment moment) {
        Instant since = moment.wallClock().minusNanos(service.updateConfig().monitorNs());
        return view.tasksOf(service.id()).stream().filter(Task::wanted)
                .allMatch(task -> isNewAndRuns(task, service, view)
                        && (task.version().index() > moment.electedAt()
                                ? !task.updatedAt().isAfter(since) : service.updatePaused()));
    }
}
