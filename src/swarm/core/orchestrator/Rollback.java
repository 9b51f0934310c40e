package swarm.core.orchestrator;

import java.time.Instant;
import java.util.Optional;
import swarm.core.model.Service;
import swarm.core.model.StoredObject;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.slots.NewTask;
import swarm.core.store.Moment;
import swarm.core.store.View;

/// The rule for every rollback, automatic or requested: the previous spec must still be able to
/// run. Its secrets, configs and networks cannot be removed while an update has yet to succeed and
/// has paused or would be rolled back, because the old tasks may be gone already.
///
/// Departs: Docker removes them and rolls back automatically in any case, and replaces running
/// tasks by ones that cannot start.
public final class Rollback {
    private Rollback() { }

    /// Returns why the service cannot return to its previous spec; empty if it can, or has none.
    public static Optional<String> obstacle(Service service, View view) {
        return service.previousSpec().flatMap(previous ->
                NewTask.removedNeed(previous.taskTemplate(), service, view))
                .map(what -> "cannot roll back: the previous spec needs " + what
                        + ", which was removed; update the service instead");
    }

    /// Returns the service that keeps a secret, config or network for a rollback, with the remedy.
    public static Optional<String> user(StoredObject needed, View view, Moment moment) {
        return view.servicesThatMayReturnTo(needed).stream()
                .filter(service -> !succeeded(service, view, moment)).findFirst()
                .map(service -> "service " + service.spec().name() + ", which may be rolled back; "
                        + "wait until its new tasks run, or update it again");
    }

    /// Returns whether all tasks are new and have run for the monitoring time. Clients wait for
    /// this, and it can be earlier than the end of the update. For a task that began under another
    /// leader the time is not known, so the update has to end or pause.
    private static boolean succeeded(Service service, View view, Moment moment) {
        Instant since = moment.wallClock().minusNanos(service.updateConfig().monitorNs());
        return view.tasksOf(service.id()).stream().filter(Task::wanted)
                .allMatch(task -> task.state() == TaskState.RUNNING
                        && (task.version().index() > moment.electedAt()
                                ? !task.updatedAt().isAfter(since) : service.updatePaused())
                        && !NewTask.isOutdated(task, service, view));
    }
}
