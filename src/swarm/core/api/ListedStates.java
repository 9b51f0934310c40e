package swarm.core.api;

import java.util.TreeMap;
import swarm.core.model.ServiceId;
import swarm.core.model.Serving;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.store.View;

/// The desired states in `/tasks`, for one request. Proxies such as Traefik send clients to each
/// running task that is desired `running`. So a task that is not [Serving] is listed as `shutdown`,
/// although the swarm may keep it until its node returns.
final class ListedStates {
    private final View view;
    /// Whether a service has a task that is [Serving#YES]; only for those that were asked about.
    private final TreeMap<ServiceId, Boolean> served = new TreeMap<>();

    ListedStates(View view) {
        this.view = view;
    }

    TaskState of(Task task) {
        TaskState desired = ShownTask.desiredState(view, task);
        boolean offered = desired == TaskState.RUNNING && task.state() == TaskState.RUNNING;
        return offered && !serves(task) ? TaskState.SHUTDOWN : desired;
    }

    private boolean serves(Task task) {
        return serving(task)
                .takesClients(() -> served.computeIfAbsent(task.serviceId(), this::isServed));
    }

    private boolean isServed(ServiceId service) {
        return view.tasksOf(service).stream().anyMatch(task -> serving(task) == Serving.YES);
    }

    private Serving serving(Task task) {
        return view.nodeOf(task).map(node -> Serving.of(task, node)).orElse(Serving.NO);
    }
}
