package swarm.core.routes;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import swarm.core.model.ServiceId;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskState;
import swarm.core.store.StoreEvent;
import swarm.core.store.View;

/// The tasks that new clients are led to, by published ports and on networks, as committed: tasks
/// that are running and should keep running. Health needs no separate check, because a task is
/// RUNNING only once it is healthy, and fails when it becomes unhealthy.
///
/// A task on a node that is down serves only while its service has no task on a node that is up.
/// Often just the node's daemon is away, and a client has nothing to lose by trying.
///
/// Departs: Docker withdraws all tasks of a node that is down.
final class ServingTasks {
    /// A task that may serve. It is `silent` if its node is down.
    private record Candidate(ServiceId service, boolean silent) { }

    private final TaskIndex<Candidate> candidates =
            new TaskIndex<>(_ -> false, ServingTasks::hasClients, ServingTasks::of);
    /// The candidates of each service that has any, on nodes that are up and on silent ones.
    private final TreeMap<ServiceId, TreeSet<TaskId>> heard = new TreeMap<>();
    private final TreeMap<ServiceId, TreeSet<TaskId>> silent = new TreeMap<>();

    /// Returns whether clients can find the task by a published port or on a network.
    static boolean hasClients(Task task) {
        return !task.status().portStatus().inner().isEmpty() || !task.networks().isEmpty();
    }

    private static Optional<Candidate> of(Task task, View view) {
        boolean runs = task.state() == TaskState.RUNNING && !task.shouldStop();
        return view.nodeOf(task).filter(node -> runs && !node.left())
                .map(node -> new Candidate(task.serviceId(), node.down()));
    }

    void onStart(View view) {
        view.tasks().forEach(candidates::touch);
    }

    void onCommitted(StoreEvent event) {
        candidates.onCommitted(event);
    }

    /// Returns whether the task serves, as of the last `refresh`.
    boolean contains(Task task) {
        return candidates.find(task.id())
                .filter(its -> !its.silent() || !heard.containsKey(its.service())).isPresent();
    }

    /// Takes the committed changes. Returns the tasks that may have begun or ceased to serve
    /// because of a change of another task.
    List<Task> refresh(View committed) {
        TreeMap<ServiceId, Boolean> wasHeard = new TreeMap<>();
        for (TaskIndex.Changed<Candidate> each : candidates.refresh(committed)) {
            ServiceId service = each.now().or(each::before).orElseThrow().service();
            wasHeard.putIfAbsent(service, heard.containsKey(service));
            each.before().map(this::group).ifPresent(group -> {
                group.get(service).remove(each.task());
                if (group.get(service).isEmpty()) {
                    group.remove(service);
                }
            });
            each.now().map(this::group).ifPresent(group ->
                    group.computeIfAbsent(service, _ -> new TreeSet<>()).add(each.task()));
        }
        List<Task> affected = new ArrayList<>();
        wasHeard.forEach((service, was) -> {
            if (was != heard.containsKey(service) && silent.containsKey(service)) {
                silent.get(service).forEach(id -> committed.task(id).ifPresent(affected::add));
            }
        });
        return affected;
    }

    private TreeMap<ServiceId, TreeSet<TaskId>> group(Candidate candidate) {
        return candidate.silent() ? silent : heard;
    }
}
