package swarm.core.routes;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import swarm.core.model.Backend;
import swarm.core.model.HostSettings;
import swarm.core.model.PortConfig;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.protocol.AgentMessage;

/// The [ServingTasks] behind published ports. A service's ports can change without its tasks.
final class Backends {
    private final TreeMap<TaskId, Backend> backends = new TreeMap<>();

    /// The tasks whose backends have changed since `takeChanges`.
    private final TreeSet<TaskId> changed = new TreeSet<>();

    /// The complete state as a message; empty if it has changed since it was last needed.
    private Optional<AgentMessage.PortBackends> all = Optional.empty();

    /// Takes a task, which is empty if it does not serve.
    void update(TaskId id, Optional<PlacedTask> serving) {
        Optional<Backend> now = serving.flatMap(Backends::of);
        if (!now.equals(Optional.ofNullable(backends.get(id)))) {
            now.ifPresentOrElse(backend -> backends.put(id, backend), () -> backends.remove(id));
            changed.add(id);
            all = Optional.empty();
        }
    }

    boolean hasChanged() {
        return !changed.isEmpty();
    }

    /// Returns the changes since the last call; empty if there are none.
    Optional<AgentMessage.PortBackends> takeChanges() {
        if (changed.isEmpty()) {
            return Optional.empty();
        }
        AgentMessage.PortBackends message = new AgentMessage.PortBackends(false,
                changed.stream().filter(backends::containsKey).map(backends::get).toList(),
                changed.stream().filter(task -> !backends.containsKey(task)).toList());
        changed.clear();
        return Optional.of(message);
    }

    AgentMessage.PortBackends all() {
        all = all.or(() -> Optional.of(
                new AgentMessage.PortBackends(true, List.copyOf(backends.values()), List.of())));
        return all.orElseThrow();
    }

    private static Optional<Backend> of(PlacedTask placed) {
        Task task = placed.task();
        TreeMap<String, PortConfig> own = new TreeMap<>();
        task.status().portStatus().inner().forEach(port -> own.putIfAbsent(port.targetKey(), port));
        List<PortConfig> ports = placed.service().stream()
                .flatMap(service -> service.endpoint().ports().stream())
                .flatMap(port -> forwarded(port, own).stream()).toList();
        return ports.isEmpty() ? Optional.empty() : Optional.of(new Backend(task.id(),
                task.containerName(), task.status().portStatus().address(), ports)
                .on(task.nodeId(), task.spec().host().flatMap(HostSettings::publishSubnet)));
    }

    /// Returns the service's port together with the port number of this task on its node.
    private static Optional<PortConfig> forwarded(PortConfig port,
            TreeMap<String, PortConfig> own) {
        if (port.onHost()) {
            return Optional.empty();
        }
        return Optional.ofNullable(own.get(port.targetKey()))
                .map(inner -> new PortConfig("", port.protocolOrTcp(), inner.publishedPort(),
                        port.publishedPort(), port.publishMode()));
    }
}
