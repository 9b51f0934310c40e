package swarm.core.scheduler;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import swarm.core.model.EndpointSpec;
import swarm.core.model.GenericResource;
import swarm.core.model.Node;
import swarm.core.model.Resources;
import swarm.core.model.ServiceId;
import swarm.core.model.Task;
import swarm.core.model.TaskSpec;
import swarm.core.model.TaskState;
import swarm.core.model.TaskStatus;

/// A node and its tasks, updated with every change: reserved resources, tasks per service, used
/// host ports, and recent failures per service.
final class NodeInfo {
    /// After this many recent failures on a node a service is placed on other nodes if possible.
    static final int FAILURES_MAX = 5;
    /// Maximum number of tasks on a node: more than a host can run, and too few to exhaust
    /// the memory of its daemon.
    static final int TASKS_MAX = 5_000;
    /// Time after which a failure no longer counts.
    static final long FAILURE_MS = 5 * 60_000;
    /// Maximum number of failures kept per service. Above it, comparing nodes is pointless.
    private static final int FAILURES_KEPT = 100;

    /// The node as in the latest view.
    private Node node;
    /// The reservations of all tasks on the node that have not ended.
    private Resources reserved = Resources.NONE;
    /// The generic resources of these tasks.
    private final List<GenericResource> taken = new ArrayList<>();
    /// Number of tasks on the node that should run or complete.
    private int active;
    /// The same by service. Hashed, because each placement looks at every node.
    private final Map<ServiceId, Integer> activeOf = new LinkedHashMap<>();
    /// Those of them whose replacement has a node, by service.
    private final TreeMap<ServiceId, Integer> leavingOf = new TreeMap<>();
    private final TreeMap<String, Integer> hostPorts = new TreeMap<>();

    /// The times of recent failures, by service and spec, since the service was last scaled.
    private final TreeMap<ServiceId, Map<TaskSpec, Deque<Long>>> failures = new TreeMap<>();

    NodeInfo(Node node) {
        this.node = node;
    }

    Node node() {
        return node;
    }

    void update(Node changed) {
        node = changed;
    }

    /// Adds a task to the node's counts.
    void add(Task task) {
        count(task, 1);
    }

    /// Counts a pending task as if it were assigned, and returns it in that state.
    Task reserve(Task task) {
        Task standing = task.withNode(node.id())
                .withStatus(TaskStatus.of(task.createdAt(), TaskState.ASSIGNED, ""));
        add(standing);
        return standing;
    }

    /// Subtracts a task, in the state in which it was added.
    void remove(Task task) {
        count(task, -1);
    }

    private void count(Task task, int by) {
        if (task.state().terminal() || task.state().before(TaskState.ASSIGNED)) {
            return;
        }
        Resources wanted = task.spec().reservations();
        reserved = by > 0 ? reserved.plus(wanted) : reserved.minus(wanted);
        if (by > 0) {
            taken.addAll(task.genericResources());
        } else {
            task.genericResources().forEach(taken::remove);
        }
        if (!task.shouldStop()) {
            active += by;
            activeOf.merge(task.serviceId(), by, Integer::sum);
            activeOf.remove(task.serviceId(), 0);
        }
        for (String port : hostPorts(task)) {
            hostPorts.merge(port, by, Integer::sum);
            hostPorts.remove(port, 0);
        }
    }

    /// Returns whether [Filter#ROOM] may admit more now that the task has stopped.
    boolean gainsRoomFrom(Task task) {
        return active >= TASKS_MAX - 1 || needsRoom(task);
    }

    /// Returns whether the task reserves resources or host ports.
    static boolean needsRoom(Task task) {
        return !task.spec().reservations().equals(Resources.NONE) || !hostPorts(task).isEmpty();
    }

    /// Returns the number of the service's tasks on the node that should run or complete.
    int activeOf(ServiceId service) {
        return activeOf.getOrDefault(service, 0);
    }

    /// The same without those whose replacement has a node.
    int stayingOf(ServiceId service) {
        return activeOf(service) - leavingOf.getOrDefault(service, 0);
    }

    void countLeaving(ServiceId service, int by) {
        leavingOf.merge(service, by, Integer::sum);
        leavingOf.remove(service, 0);
    }

    /// Returns the number of all tasks on the node that should run or complete.
    int active() {
        return active;
    }

    /// Returns the resources that are not reserved.
    Resources free() {
        return node.description().resources().minus(reserved);
    }

    /// Returns the generic resources that the task would get on this node.
    List<GenericResource> generic(Task task) {
        return GenericResource.assign(task.spec().reservations().genericResources(),
                node.description().resources().genericResources(), taken);
    }

    /// Returns whether one of the task's host ports is in use.
    boolean portTaken(Task task) {
        return !hostPorts.isEmpty() && hostPorts(task).stream().anyMatch(hostPorts::containsKey);
    }

    /// Counts a failure of a task on this node. A rejection counts as [#FAILURES_MAX] failures:
    /// this node cannot even start the task, for example because it lacks the image, but another
    /// node may. Also drops failures older than [#FAILURE_MS].
    ///
    /// Departs: Docker counts a rejection as one failure, and tries the same node five times.
    void failed(Task task, long now) {
        for (Map<TaskSpec, Deque<Long>> bySpec : failures.values()) {
            bySpec.values().removeIf(times -> times.getLast() <= now - FAILURE_MS);
        }
        failures.values().removeIf(Map::isEmpty);
        Deque<Long> times = failures.computeIfAbsent(task.serviceId(), _ -> new LinkedHashMap<>())
                .computeIfAbsent(task.spec(), _ -> new ArrayDeque<>());
        times.addAll(Collections.nCopies(
                task.state() == TaskState.REJECTED ? FAILURES_MAX : 1, now));
        while (times.size() > FAILURES_KEPT) {
            times.removeFirst();
        }
    }

    void forgetFailures(ServiceId service) {
        failures.remove(service);
    }

    /// Returns whether tasks like this one keep failing on the node.
    boolean fails(Task task, long now) {
        return failures(task, now) >= FAILURES_MAX;
    }

    /// Returns the number of recent failures of this service and spec on the node.
    int failures(Task task, long now) {
        if (!failures.containsKey(task.serviceId())) {
            return 0;
        }
        return (int) failures.get(task.serviceId()).getOrDefault(task.spec(), new ArrayDeque<>())
                .stream().filter(time -> time > now - FAILURE_MS).count();
    }

    /// Returns the ports that the task binds on its node, as `number/protocol`.
    static List<String> hostPorts(Task task) {
        return task.endpoint().map(EndpointSpec::reservedPorts).orElse(List.of());
    }
}
