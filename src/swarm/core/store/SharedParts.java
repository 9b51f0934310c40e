package swarm.core.store;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import swarm.core.model.Service;
import swarm.core.model.ServiceSpec;
import swarm.core.model.StoredObject;
import swarm.core.model.Task;
import swarm.core.model.TaskNetwork;
import swarm.core.model.TaskSpec;

/// Replaces the large parts of an object by equal ones that a view has already.
///
/// On the leader that creates a task, it shares its spec, labels and networks with its service and
/// the other tasks. An object that is read from the log or a snapshot has copies of its own. With
/// these a follower, and every manager after a restart, would need several times the memory.
///
/// A task is written without the spec and labels that its service has.
final class SharedParts {
    private static final TaskSpec NO_SPEC = new TaskSpec(Optional.empty(), Optional.empty(),
            Optional.empty(), Optional.empty(), Optional.empty(), 0, "", List.of(),
            Optional.empty());

    private SharedParts() { }

    /// Returns a task without its spec and service labels; empty unless its service has the same.
    static Optional<Task> brief(Task task, View view) {
        return view.service(task.serviceId()).map(Service::spec)
                .filter(spec -> spec.taskTemplate().equals(task.spec())
                        && spec.labels().equals(task.serviceLabels()))
                .map(_ -> with(task, NO_SPEC, Collections.emptySortedMap()));
    }

    /// Reverses [#brief]. Empty if the view lacks the service.
    static Optional<Task> whole(Task brief, View view) {
        return view.service(brief.serviceId()).map(Service::spec)
                .map(spec -> with(brief, spec.taskTemplate(), spec.labels()));
    }

    private static Task with(Task task, TaskSpec spec, SortedMap<String, String> serviceLabels) {
        return new Task(task.id(), task.version(), task.createdAt(), task.updatedAt(),
                task.labels(), spec, task.serviceId(), task.slot(), task.nodeId(), task.status(),
                task.desiredState(), task.networks(), task.genericResources(), task.jobIteration(),
                task.serviceName(), serviceLabels, task.endpoint(), task.specVersion(),
                task.firstVersion(), task.copy(), task.generation(), task.kept());
    }

    /// Returns an object that equals the given one.
    static StoredObject of(StoredObject object, View view) {
        return switch (object) {
            case Task task -> view.service(task.serviceId())
                    .map(service -> of(task, service, view)).orElse(task);
            case Service service -> view.service(service.id())
                    .map(before -> of(service, before)).orElse(service);
            case StoredObject _ -> object;
        };
    }

    /// The same for an object that replaces another. Most changes of a task keep its parts.
    static StoredObject of(StoredObject object, StoredObject before, View view) {
        boolean kept = object instanceof Task task && before instanceof Task old
                && task.spec() == old.spec() && task.networks() == old.networks();
        return kept ? object : of(object, view);
    }

    private static Task of(Task task, Service service, View view) {
        ServiceSpec now = service.spec();
        ServiceSpec before = service.previousSpec().orElse(now);
        TaskSpec spec = among(task.spec(), now.taskTemplate(), before.taskTemplate());
        List<TaskNetwork> networks = task.networks().isEmpty() ? task.networks()
                : task.networks().stream().map(attached -> of(attached, view)).toList();
        return new Task(task.id(), task.version(), task.createdAt(), task.updatedAt(),
                task.labels(), spec, service.id(), task.slot(), task.nodeId(), task.status(),
                task.desiredState(), networks, task.genericResources(), task.jobIteration(),
                among(task.serviceName(), now.name(), before.name()),
                among(task.serviceLabels(), now.labels(), before.labels()), task.endpoint(),
                task.specVersion(), task.firstVersion(), task.copy(), task.generation(),
                task.kept());
    }

    private static TaskNetwork of(TaskNetwork attached, View view) {
        return view.network(attached.network().id())
                .filter(stored -> stored != attached.network() && stored.equals(attached.network()))
                .map(stored -> new TaskNetwork(stored, attached.addresses())).orElse(attached);
    }

    /// A service keeps the specs that its tasks share, as long as it has them.
    private static Service of(Service service, Service before) {
        ServiceSpec older = before.previousSpec().orElse(before.spec());
        Optional<ServiceSpec> previous =
                service.previousSpec().map(spec -> among(spec, before.spec(), older));
        return new Service(before.id(), service.version(), service.createdAt(),
                service.updatedAt(), among(service.spec(), before.spec(), older), previous,
                service.endpoint(), service.updateStatus(), service.jobStatus(),
                service.specVersion(), service.formerDigests(), service.specWrittenAt());
    }

    /// Returns the first of two known values that equals `value`; otherwise `value`.
    private static <T> T among(T value, T first, T second) {
        if (value == first || value.equals(first)) {
            return first;
        }
        return value == second || value.equals(second) ? second : value;
    }
}
