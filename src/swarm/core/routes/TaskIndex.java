package swarm.core.routes;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Service;
import swarm.core.model.ServiceId;
import swarm.core.model.StoredObject;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.store.StoreEvent;
import swarm.core.store.View;

/// A value for some of the tasks, derived from the committed task, its service and its node. After
/// a change only the values that depend on it are computed again.
final class TaskIndex<T> {
    private final Predicate<Service> relevantService;
    private final Predicate<Task> relevant;
    private final BiFunction<Task, View, Optional<T>> value;
    private final TreeMap<TaskId, T> values = new TreeMap<>();
    /// Objects that have changed since the last `refresh`.
    private final TreeSet<TaskId> tasks = new TreeSet<>();
    private final TreeSet<ServiceId> services = new TreeSet<>();
    private final TreeSet<NodeId> nodes = new TreeSet<>();

    /// `relevant` is false for tasks that cannot have a value, `relevantService` for services whose
    /// tasks cannot have one. Without the latter, a new leader would look at every task.
    TaskIndex(Predicate<Service> relevantService, Predicate<Task> relevant,
            BiFunction<Task, View, Optional<T>> value) {
        this.relevantService = relevantService;
        this.relevant = relevant;
        this.value = value;
    }

    /// A task whose value has changed.
    record Changed<T>(TaskId task, Optional<T> before, Optional<T> now) { }

    /// Marks all services as changed.
    void onStart(View view) {
        view.services().forEach(service -> services.add(service.id()));
    }

    void onCommitted(StoreEvent event) {
        switch (event.object()) {
            case Task task -> touch(task);
            case Service service -> services.add(service.id());
            case Node node -> {
                if (!(event instanceof StoreEvent.Updated(Node before, Node _))
                        || before.status().state() != node.status().state()
                        || before.left() != node.left() || !before.host().equals(node.host())) {
                    nodes.add(node.id());
                }
            }
            case StoredObject _ -> { }
        }
    }

    /// Marks a task as changed if it may have a value, or had one.
    void touch(Task task) {
        if (relevant.test(task) || values.containsKey(task.id())) {
            tasks.add(task.id());
        }
    }

    /// Returns all values as of the last `refresh`.
    List<T> all() {
        return List.copyOf(values.values());
    }

    Optional<T> find(TaskId task) {
        return Optional.ofNullable(values.get(task));
    }

    /// Computes the values that may have changed, and returns those that have.
    List<Changed<T>> refresh(View committed) {
        boolean had = !values.isEmpty();
        services.stream().filter(id -> had
                        || committed.service(id).filter(relevantService).isPresent())
                .forEach(id -> committed.tasksOf(id).forEach(this::touch));
        nodes.forEach(id -> committed.tasksOn(id).forEach(this::touch));
        List<Changed<T>> changed = new ArrayList<>();
        for (TaskId id : tasks) {
            Optional<T> before = find(id);
            Optional<T> now = committed.task(id).flatMap(task -> value.apply(task, committed));
            now.ifPresentOrElse(each -> values.put(id, each), () -> values.remove(id));
            if (!now.equals(before)) {
                changed.add(new Changed<>(id, before, now));
            }
        }
        tasks.clear();
        services.clear();
        nodes.clear();
        return changed;
    }
}
