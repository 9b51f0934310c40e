package swarm.core.migration;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import swarm.core.model.Service;
import swarm.core.model.Task;
import swarm.core.model.UpdateStatus;
import swarm.core.slots.NewTask;
import swarm.core.store.View;

/// Finds the task that has paused an update, or led to its rollback, in the history. Releases
/// before 0.10.0 did not store it with the update's status.
final class StoredFailures {
    private StoredFailures() { }

    /// Returns the service with that task in its status; unchanged if the history has none.
    static Service addedTo(Service service, View view) {
        boolean hasFailed = service.updatePaused() || service.isRolledBackAutomatically();
        if (!hasFailed || service.updateStatus().orElseThrow().failure().isPresent()) {
            return service;
        }
        UpdateStatus old = service.updateStatus().orElseThrow();
        Optional<UpdateStatus.FailedTask> failure =
                find(service, old.message(), view).map(UpdateStatus.FailedTask::of);
        return service.withUpdateStatus(new UpdateStatus(old.state(), old.startedAt(),
                old.completedAt(), old.message(), failure));
    }

    /// Returns the task that the message names, or else the last failure of the version that has
    /// failed. After a rollback that version is outdated.
    private static Optional<Task> find(Service service, String message, View view) {
        List<Task> ended = view.tasksOf(service.id()).stream().filter(Task::endedByItself).toList();
        boolean isOutdated = !service.updatePaused();
        return ended.stream().filter(task -> message.contains(task.id().text())).findFirst()
                .or(() -> ended.stream().filter(task -> !task.status().err().isEmpty())
                        .filter(task -> NewTask.isOutdated(task, service, view) == isOutdated)
                        .max(Comparator.comparingLong(task -> task.version().index())));
    }
}
