package swarm.core.routes;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import swarm.core.model.Backend;
import swarm.core.model.HostSettings;
import swarm.core.model.PortConfig;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskState;
import swarm.core.protocol.AgentMessage;

/// The running tasks that have ports for other nodes: the [ServingTasks] behind published ports,
/// and the withdrawn ones. A service's ports can change without its tasks, so a task can be both.
final class Backends {
    private final Table serving = new Table();
    private final Table withdrawn = new Table();

    /// The complete state as a message; empty if it has changed since it was last needed.
    private Optional<AgentMessage.PortBackends> all = Optional.empty();

    /// Backends, and the tasks whose backends have changed since `takeChanges`.
    private record Table(TreeMap<TaskId, Backend> backends, TreeSet<TaskId> changed) {
        Table() {
            this(new TreeMap<>(), new TreeSet<>());
        }

        /// Replaces or removes a task's backend. Returns whether that is a change.
        boolean put(TaskId id, Optional<Backend> now) {
            if (now.equals(Optional.ofNullable(backends.get(id)))) {
                return false;
            }
            now.ifPresentOrElse(backend -> backends.put(id, backend), () -> backends.remove(id));
            changed.add(id);
            return true;
        }

        List<Backend> all() {
            return List.copyOf(backends.values());
        }

        List<Backend> updated() {
            return changed.stream().filter(backends::containsKey).map(backends::get).toList();
        }

        List<TaskId> gone() {
            return changed.stream().filter(task -> !backends.containsKey(task)).toList();
        }
    }

    /// Takes a task as committed, and whether it is one of the [ServingTasks].
    void update(TaskId id, Optional<PlacedTask> placed, boolean serves) {
        List<PortConfig> open = new ArrayList<>();
        List<PortConfig> closed = new ArrayList<>();
        for (PortConfig port : placed.map(Backends::ports).orElse(List.of())) {
            (serves && port.publishedPort() > 0 ? open : closed).add(port);
        }
        boolean changed = serving.put(id, placed.flatMap(its -> of(its.task(), open)));
        changed |= withdrawn.put(id, placed.flatMap(its -> of(its.task(), closed)));
        if (changed) {
            all = Optional.empty();
        }
    }

    boolean hasChanged() {
        return !serving.changed().isEmpty() || !withdrawn.changed().isEmpty();
    }

    /// Returns the changes since the last call; empty if there are none.
    Optional<AgentMessage.PortBackends> takeChanges() {
        if (!hasChanged()) {
            return Optional.empty();
        }
        var message = new AgentMessage.PortBackends(false, serving.updated(), serving.gone(),
                Optional.of(new AgentMessage.Withdrawn(withdrawn.updated(), withdrawn.gone())));
        serving.changed().clear();
        withdrawn.changed().clear();
        return Optional.of(message);
    }

    AgentMessage.PortBackends all() {
        all = all.or(() -> Optional.of(new AgentMessage.PortBackends(true, serving.all(), List.of(),
                Optional.of(new AgentMessage.Withdrawn(withdrawn.all(), List.of())))));
        return all.orElseThrow();
    }

    private static Optional<Backend> of(Task task, List<PortConfig> ports) {
        return ports.isEmpty() ? Optional.empty() : Optional.of(new Backend(task.id(),
                task.containerName(), task.status().portStatus().address(), ports)
                .on(task.nodeId(), task.spec().host().flatMap(HostSettings::publishSubnet)));
    }

    /// Returns the ports of a running task. Those that its service lacks are published as 0.
    private static List<PortConfig> ports(PlacedTask placed) {
        Task task = placed.task();
        if (task.state() != TaskState.RUNNING) {
            return List.of();
        }
        TreeMap<String, PortConfig> own = new TreeMap<>();
        task.status().portStatus().inner().forEach(port -> own.putIfAbsent(port.targetKey(), port));
        List<PortConfig> published = placed.service().stream()
                .flatMap(service -> service.endpoint().ports().stream())
                .filter(port -> !port.onHost()).toList();
        List<PortConfig> ports = new ArrayList<>();
        published.forEach(port -> forwarded(port, own).ifPresent(ports::add));
        published.forEach(port -> own.remove(port.targetKey()));
        own.values().forEach(port -> forwarded(port.published(0), own).ifPresent(ports::add));
        return ports;
    }

    /// Returns the service's port together with the port number of this task on its node.
    private static Optional<PortConfig> forwarded(PortConfig port,
            TreeMap<String, PortConfig> own) {
        return Optional.ofNullable(own.get(port.targetKey()))
                .map(inner -> new PortConfig("", port.protocolOrTcp(), inner.publishedPort(),
                        port.publishedPort(), port.publishMode()));
    }
}
