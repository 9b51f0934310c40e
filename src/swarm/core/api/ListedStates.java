package swarm.core.api;

import java.util.Optional;
import java.util.TreeMap;
import swarm.core.model.ServiceId;
import swarm.core.model.Serving;
import swarm.core.model.Slot;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.slots.SlotState;
import swarm.core.store.View;

/// The desired states in `/tasks`, for one request. Proxies such as Traefik send clients to each
/// running task that is desired `running`. So a task that is not [Serving] is listed as `shutdown`,
/// although the swarm may keep it until its node returns.
///
/// Clients such as JupyterHub fail if a slot has two tasks that are desired `running`. Docker has
/// two only in a start-first update. Otherwise a candidate is listed as `ready` beside the current
/// task, and takes its place once it runs.
final class ListedStates {
    private final View view;
    /// Whether a service has a task that is [Serving#YES]; only for those that were asked about.
    private final TreeMap<ServiceId, Boolean> served = new TreeMap<>();

    ListedStates(View view) {
        this.view = view;
    }

    TaskState of(Task task) {
        TaskState alone = alone(task);
        if (alone != TaskState.RUNNING || !hasWantedPeer(task)) {
            return alone;
        }
        return ShownTask.slot(view, task).filter(this::wouldListTwo)
                .map(slot -> besideOther(task, slot)).orElse(alone);
    }

    /// Saves most tasks the reading of their slot.
    private boolean hasWantedPeer(Task task) {
        return view.tasksIn(Slot.of(task)).stream()
                .anyMatch(other -> other.wanted() && !other.id().equals(task.id()));
    }

    private boolean wouldListTwo(SlotState slot) {
        Optional<TaskState> running = Optional.of(TaskState.RUNNING);
        return slot.current().map(this::alone).equals(running)
                && slot.candidate().map(this::alone).equals(running) && !slot.startsBesideCurrent();
    }

    private static TaskState besideOther(Task task, SlotState slot) {
        Task candidate = slot.candidate().orElseThrow();
        if (task.id().equals(candidate.id())) {
            return candidate.serves() ? TaskState.RUNNING : TaskState.READY;
        }
        return candidate.serves() ? TaskState.SHUTDOWN : TaskState.RUNNING;
    }

    /// Returns the desired state of a task without regard to the others in its slot.
    private TaskState alone(Task task) {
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
