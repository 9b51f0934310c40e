package swarm.core.routes;

import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Service;
import swarm.core.model.ServiceId;
import swarm.core.model.StoredObject;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.store.StoreEvent;
import swarm.core.store.View;

/// The tasks whose routes the leader has to compute again. A task's routes depend on the task, its
/// service and its node, so one event can concern many tasks, and an election concerns all objects.
/// They are read a few at a time.
final class StaleTasks {
    /// The tasks that have changed themselves.
    private final TreeSet<TaskId> tasks = new TreeSet<>();

    /// The services and nodes whose tasks are still to be read.
    private final TreeSet<ServiceId> services = new TreeSet<>();
    private final TreeSet<NodeId> nodes = new TreeSet<>();

    /// The rest of the tasks that are being read. They may be of an earlier view.
    private Iterator<Task> unread = List.<Task>of().iterator();

    void onCommitted(StoreEvent event) {
        switch (event.object()) {
            case Task task -> {
                if (ServingTasks.hasClients(task) || event instanceof StoreEvent.Updated(
                        Task before, Task _) && ServingTasks.hasClients(before)) {
                    tasks.add(task.id());
                }
            }
            case Service service -> {
                if (!(event instanceof StoreEvent.Updated(Service before, Service _))
                        || !before.endpoint().equals(service.endpoint())) {
                    services.add(service.id());
                }
            }
            case Node node -> {
                if (!(event instanceof StoreEvent.Updated(Node before, Node _))
                        || before.hasReportedTasks() != node.hasReportedTasks()
                        || before.left() != node.left() || !before.host().equals(node.host())) {
                    nodes.add(node.id());
                }
            }
            case StoredObject _ -> { }
        }
    }

    /// Marks all tasks of a service.
    void add(ServiceId service) {
        services.add(service);
    }

    /// Returns the tasks that have changed themselves since the last call.
    List<TaskId> takeChanged() {
        List<TaskId> taken = List.copyOf(tasks);
        tasks.clear();
        return taken;
    }

    /// Whether tasks of services or nodes are still to be read.
    boolean anyUnread() {
        return unread.hasNext() || !services.isEmpty() || !nodes.isEmpty();
    }

    /// Reads one more task, or finds the tasks of one more service or node.
    Optional<Task> read(View committed) {
        if (unread.hasNext()) {
            return Optional.of(unread.next());
        }
        unread = (services.isEmpty() ? committed.tasksOn(nodes.removeFirst())
                : committed.tasksOf(services.removeFirst())).iterator();
        return Optional.empty();
    }
}
