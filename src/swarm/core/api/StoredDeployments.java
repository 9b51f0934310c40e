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
final class StoredDeployments {
    private final View view;
    private final Instant now;
    private final SortedMap<String, Node> nodes = new TreeMap<>();

    StoredDeployments(View view, Instant now) {
        this.view = view;
        this.now = now;
        view.nodes().forEach(node -> nodes.put(node.key(), node));
    }

    /// `tasks` are all tasks of the service.
    Deployment of(Service service, List<Task> tasks) {
        List<ObservedTask> observed = tasks.stream().map(task -> observed(task, service)).toList();
        return DeploymentCheck.of(service, observed, nodes, now);
    }

    private ObservedTask observed(Task task, Service service) {
        return new ObservedTask(ShownTask.error(view, task, TaskApi.shownStatus(view, task)),
                task.createdAt(), task.status().appliedAt().orElse(task.updatedAt()),
                ShownTask.isUpToDate(view, task) || wasKept(task, service),
                SlotWait.of(view, task)
                        .map(wait -> new ObservedTask.Wait(wait.name(), wait.message())));
    }

    /// Returns whether the present spec has kept the task as the last of its slot. Once it has
    /// ended, such a task may differ from a new one in its registry login or its placement.
    private boolean wasKept(Task task, Service service) {
        if (!task.state().terminal()) {
            return false;
        }
        SlotState slot = SlotState.of(service, Slot.of(task), view);
        return !slot.isOutdated() && slot.roles().own().task().equals(Optional.of(task.id()));
    }
}
