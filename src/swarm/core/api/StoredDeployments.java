package swarm.core.api;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import swarm.core.deployment.DeploymentCheck;
import swarm.core.deployment.ObservedTask;
import swarm.core.model.Node;
import swarm.core.model.Service;
import swarm.core.model.Slot;
import swarm.core.model.Task;
import swarm.core.replies.Deployment;
import swarm.core.slots.SlotState;
import swarm.core.store.View;

/// Applies the [DeploymentCheck] to the services of one view.
public final class StoredDeployments {
    private final View view;
    private final Instant now;
    private final SortedMap<String, Node> nodes = new TreeMap<>();

    StoredDeployments(View view, Instant now) {
        this.view = view;
        this.now = now;
        view.nodes().forEach(node -> nodes.put(node.key(), node));
    }

    /// Returns whether the pause that a service has just stored fails its deployment.
    public static boolean failsByPause(View view, Service service) {
        return new StoredDeployments(view, service.updatedAt())
                .of(service, view.tasksOf(service.id())).isStuck();
    }

    /// Returns whether the present spec of a service runs, and has passed its monitoring.
    static boolean isDone(View view, Service service, Instant now) {
        return new StoredDeployments(view, now).of(service, view.tasksOf(service.id())).stage()
                == Deployment.Stage.DONE;
    }

    /// `tasks` are all tasks of the service.
    Deployment of(Service service, List<Task> tasks) {
        List<ObservedTask> observed = tasks.stream().map(task -> observed(task, service)).toList();
        return DeploymentCheck.of(service, observed, nodes, now);
    }

    /// The present spec may have kept a task as the last of its slot. Once it has ended, such a
    /// task may differ from a new one in its registry login or its placement.
    private ObservedTask observed(Task task, Service service) {
        boolean slotMatters = task.state().terminal() || service.updatePaused();
        Optional<SlotState> slot = slotMatters ? slotWithLast(task, service) : Optional.empty();
        boolean wasKept = task.state().terminal() && slot.isPresent();
        return new ObservedTask(ShownTask.error(view, task, TaskApi.shownStatus(view, task)),
                task.createdAt(), task.status().appliedAt().orElse(task.updatedAt()),
                task.status().warnings(), ShownTask.isUpToDate(view, task) || wasKept,
                SlotWait.of(view, task)
                        .map(wait -> new ObservedTask.Wait(wait.name(), wait.message())),
                slot.filter(SlotState::isBetweenRuns).isPresent(),
                slot.filter(found -> !found.roles().own().unproved()).isPresent());
    }

    /// Returns the task's slot, if that has the present spec and this is its last current task.
    private Optional<SlotState> slotWithLast(Task task, Service service) {
        return Optional.of(SlotState.of(service, Slot.of(task), view))
                .filter(slot -> !slot.isOutdated())
                .filter(slot -> slot.roles().own().task().equals(Optional.of(task.id())));
    }
}
