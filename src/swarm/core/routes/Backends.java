package swarm.core.routes;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import swarm.core.model.Backend;
import swarm.core.model.HostSettings;
import swarm.core.model.PortConfig;
import swarm.core.model.Task;
import swarm.core.store.View;

/// The [ServingTasks] behind published ports. A service's ports can change without its tasks.
final class Backends {
    private Backends() { }

    static TaskIndex<Backend> index(ServingTasks serving) {
        return new TaskIndex<>(service -> !service.endpoint().ports().isEmpty(),
                task -> !task.status().portStatus().inner().isEmpty(),
                (task, view) -> serving.contains(task) ? of(task, view) : Optional.empty());
    }

    private static Optional<Backend> of(Task task, View view) {
        TreeMap<String, PortConfig> own = new TreeMap<>();
        task.status().portStatus().inner().forEach(port -> own.putIfAbsent(port.targetKey(), port));
        List<PortConfig> ports = view.service(task.serviceId()).stream()
                .flatMap(service -> service.endpoint().ports().stream())
                .flatMap(port -> led(port, own).stream()).toList();
        return ports.isEmpty() ? Optional.empty() : Optional.of(new Backend(task.id(),
                task.containerName(), task.status().portStatus().address(), ports)
                .on(task.nodeId(), task.spec().host().flatMap(HostSettings::publishSubnet)));
    }

    /// Returns the service's port together with the port number of this task on its node.
    private static Optional<PortConfig> led(PortConfig port, TreeMap<String, PortConfig> own) {
        return Optional.ofNullable(own.get(port.targetKey())).filter(_ -> !port.onHost())
                .map(inner -> new PortConfig("", port.protocolOrTcp(), inner.publishedPort(),
                        port.publishedPort(), port.publishMode()));
    }
}
