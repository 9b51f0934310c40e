package swarm.core.routes;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import swarm.core.model.ContainerSpec;
import swarm.core.model.Network;
import swarm.core.model.NetworkAttachment;
import swarm.core.model.NetworkEndpoint;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Release;
import swarm.core.model.Service;
import swarm.core.model.StoredObject;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskNetwork;
import swarm.core.model.TaskStatus;
import swarm.core.model.TemplateExpansion;
import swarm.core.protocol.AgentMessage;
import swarm.core.store.StoreEvent;
import swarm.core.store.View;

/// The containers on each network of the swarm, as committed: tasks, and those that users have
/// started. A task counts from its assignment until it has ended: it can use the network before it
/// is RUNNING, and while it stops.
final class NetworkEndpoints {
    private final ServingTasks serving;
    private final TaskIndex<SortedMap<String, Attached>> tasks =
            new TaskIndex<>(_ -> true, task -> !task.networks().isEmpty(), this::of);
    /// By network id.
    private final TreeMap<String, TreeMap<TaskId, Attached>> networks = new TreeMap<>();
    /// By the address of a host, the containers that it has on each network, by network id.
    private final TreeMap<String, TreeMap<String, TreeSet<TaskId>>> hosts = new TreeMap<>();
    /// Networks whose users' containers may have changed since the last `refresh`.
    private final TreeSet<String> changedNetworks = new TreeSet<>();
    /// Whether a node has changed, and perhaps its address, since then.
    private boolean nodesChanged;

    private record Attached(Network network, NetworkEndpoint endpoint) { }

    NetworkEndpoints(ServingTasks serving) {
        this.serving = serving;
    }

    /// Marks a task's endpoints as changed.
    void touch(Task task) {
        tasks.touch(task);
    }

    void onStart(View view) {
        // Those of removed services and networks stop, and use the network until they have ended.
        view.tasks().forEach(tasks::touch);
        view.networks().forEach(network -> changedNetworks.add(network.id()));
    }

    void onCommitted(StoreEvent event) {
        tasks.onCommitted(event);
        switch (event.object()) {
            case Network network -> changedNetworks.add(network.id());
            case Node _ -> nodesChanged = true;
            case StoredObject _ -> { }
        }
    }

    /// Updates the endpoints of changed objects. Returns the tasks whose endpoints changed, by
    /// network id.
    SortedMap<String, TreeSet<TaskId>> refresh(View committed) {
        TreeMap<String, TreeSet<TaskId>> changed = new TreeMap<>();
        for (TaskIndex.Changed<SortedMap<String, Attached>> each : tasks.refresh(committed)) {
            Stream.of(each.before(), each.now()).flatMap(Optional::stream)
                    .flatMap(endpoints -> endpoints.keySet().stream()).distinct()
                    .forEach(network -> put(network, each.task(),
                            each.now().map(now -> now.get(network)), changed));
        }
        committed.networks().stream().filter(network -> nodesChanged
                && !network.attachments().isEmpty())
                .forEach(network -> changedNetworks.add(network.id()));
        for (String network : changedNetworks) {
            TreeMap<TaskId, Attached> now = containers(network, committed);
            Stream.concat(now.keySet().stream(), List.copyOf(networks.getOrDefault(network,
                    new TreeMap<>()).values()).stream().map(Attached::endpoint)
                    .filter(NetworkEndpoint::attached).map(NetworkEndpoint::task)).distinct()
                    .forEach(id -> put(network, id, Optional.ofNullable(now.get(id)), changed));
        }
        changedNetworks.clear();
        nodesChanged = false;
        networks.values().removeIf(all -> all.isEmpty());
        return changed;
    }

    /// Replaces an endpoint, or removes it if there is none now.
    private void put(String network, TaskId task, Optional<Attached> now,
            SortedMap<String, TreeSet<TaskId>> changed) {
        TreeMap<TaskId, Attached> all = networks.computeIfAbsent(network, _ -> new TreeMap<>());
        Optional<Attached> before = Optional.ofNullable(all.remove(task));
        before.ifPresent(attached -> on(attached, network).remove(task));
        now.ifPresent(attached -> {
            all.put(task, attached);
            on(attached, network).add(task);
        });
        if (!now.equals(before)) {
            changed.computeIfAbsent(network, _ -> new TreeSet<>()).add(task);
        }
    }

    private static TreeMap<TaskId, Attached> containers(String id, View view) {
        TreeMap<TaskId, Attached> containers = new TreeMap<>();
        view.network(id).ifPresent(network -> view.attachments(network).forEach(container -> {
            Node node = view.node(container.node()).orElseThrow();
            TaskId task = new TaskId(container.id());
            containers.put(task, new Attached(network.withAttachments(List.of()),
                    new NetworkEndpoint(task, container.address(), node.id(), node.host(),
                            container.names(), List.of(), "", container.nameservers(),
                            !container.stopped(), true, container.created())));
        }));
        return containers;
    }

    private TreeSet<TaskId> on(Attached attached, String network) {
        return hosts.computeIfAbsent(attached.endpoint().host(), _ -> new TreeMap<>())
                .computeIfAbsent(network, _ -> new TreeSet<>());
    }

    /// Returns the ids of the networks that containers on a node's host are attached to. Several
    /// nodes of a test lab may share the host; each of them needs all of its networks. A node that
    /// was downgraded gets no encrypted network.
    Set<String> networksOf(NodeId id, View committed) {
        TreeSet<String> used = new TreeSet<>();
        committed.node(id).ifPresent(node -> hosts.getOrDefault(node.host(), new TreeMap<>())
                .forEach((network, tasks) -> {
                    if (!tasks.isEmpty() && (Release.encrypts(node)
                            || !networks.get(network).get(tasks.first()).network().encrypted())) {
                        used.add(network);
                    }
                }));
        return used;
    }

    /// Returns the complete state of a network that has tasks.
    AgentMessage.NetworkUpdate all(String network) {
        List<Attached> all = List.copyOf(networks.get(network).values());
        return new AgentMessage.NetworkUpdate(network, Optional.of(all.getFirst().network()),
                all.stream().map(Attached::endpoint).toList(), List.of());
    }

    /// Returns the state of these tasks on a network.
    AgentMessage.NetworkUpdate changes(String network, Set<TaskId> changed) {
        TreeMap<TaskId, Attached> now = networks.getOrDefault(network, new TreeMap<>());
        return new AgentMessage.NetworkUpdate(network, Optional.empty(),
                changed.stream().filter(now::containsKey).map(task -> now.get(task).endpoint())
                .toList(), changed.stream().filter(task -> !now.containsKey(task)).toList());
    }

    private Optional<SortedMap<String, Attached>> of(Task task, View view) {
        Optional<Node> node = view.nodeOf(task)
                .filter(_ -> !task.state().terminal() && !task.networks().isEmpty());
        if (node.isEmpty()) {
            return Optional.empty();
        }
        Optional<Service> service = view.service(task.serviceId());
        boolean running = service.isPresent() && serving.contains(task);
        List<String> names = names(task, node.get());
        List<String> nameservers = task.spec().container().dnsConfig()
                .map(ContainerSpec.DnsConfig::nameservers).orElse(List.of());
        TreeMap<String, Attached> endpoints = new TreeMap<>();
        for (TaskNetwork attached : task.networks()) {
            String network = attached.network().id();
            endpoints.put(network, new Attached(attached.network(), new NetworkEndpoint(task.id(),
                    attached.address(), node.get().id(), node.get().host(), names,
                    serviceNames(task, network),
                    service.flatMap(its -> its.virtualIp(network)).orElse(""), nameservers,
                    running, false, false)));
        }
        return Optional.of(endpoints);
    }

    /// Returns the name of the task's container, its host name if the service sets one, and its
    /// short id once that is known.
    private static List<String> names(Task task, Node node) {
        List<String> names = new ArrayList<>(List.of(task.containerName()));
        if (!task.spec().container().hostname().isEmpty() && TemplateExpansion.of(task, node.id(),
                node.description().hostname(), node.description().platform())
                instanceof TemplateExpansion.Expanded(var spec)) {
            names.add(spec.hostname());
        }
        task.status().containerStatus().map(TaskStatus.ContainerStatus::containerId)
                .filter(id -> !id.isEmpty()).map(TaskStatus.ContainerStatus::shortId)
                .ifPresent(names::add);
        return List.copyOf(names);
    }

    private static List<String> serviceNames(Task task, String network) {
        List<String> names = new ArrayList<>(List.of(task.serviceName()));
        task.spec().networks().stream().filter(its -> its.target().equals(network))
                .map(NetworkAttachment::aliases).forEach(names::addAll);
        return names.stream().distinct().toList();
    }
}
