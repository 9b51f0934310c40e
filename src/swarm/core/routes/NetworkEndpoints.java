package swarm.core.routes;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import swarm.core.model.ContainerSpec;
import swarm.core.model.Ids;
import swarm.core.model.Network;
import swarm.core.model.NetworkAttachment;
import swarm.core.model.NetworkEndpoint;
import swarm.core.model.Node;
import swarm.core.model.Service;
import swarm.core.model.Storage;
import swarm.core.model.StoredObject;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskNetwork;
import swarm.core.model.TaskSpec;
import swarm.core.model.TaskState;
import swarm.core.model.TaskStatus;
import swarm.core.model.TemplateExpansion;
import swarm.core.protocol.AgentMessage;
import swarm.core.store.StoreEvent;
import swarm.core.store.View;

/// The containers on each network of the swarm, as committed: tasks, and those that users have
/// started. A task counts from its assignment until it has ended: it can use the network before it
/// is RUNNING, and while it stops.
final class NetworkEndpoints {
    /// By network id. No network is empty.
    private final TreeMap<String, TreeMap<TaskId, Attached>> networks = new TreeMap<>();

    /// The ids of the networks of each task that is on any.
    private final TreeMap<TaskId, List<String>> tasks = new TreeMap<>();

    /// The users' containers on each network that has any in its record, by network id.
    private final TreeMap<String, List<TaskId>> containers = new TreeMap<>();

    /// By the address of a host, the number of its containers on each network; never 0.
    private final TreeMap<String, Map<String, Integer>> hosts = new TreeMap<>();

    /// Networks whose users' containers may have changed since `refreshContainers`.
    private final TreeSet<String> changedNetworks = new TreeSet<>();

    /// By network id, the endpoints that have changed since `takeChanges`; empty for removed ones.
    private final TreeMap<String, TreeMap<TaskId, Optional<Attached>>> changed = new TreeMap<>();

    /// The complete state of networks that have not changed since it was last needed.
    private final TreeMap<String, AgentMessage.NetworkUpdate> complete = new TreeMap<>();

    private record Attached(Network network, NetworkEndpoint endpoint) { }

    /// Takes a network that a new leader has found.
    void onStart(Network network) {
        if (!network.attachments().isEmpty()) {
            changedNetworks.add(network.id());
        }
    }

    void onCommitted(StoreEvent event) {
        switch (event.object()) {
            case Network network -> changedNetworks.add(network.id());
            case Node node when !(event instanceof StoreEvent.Updated(Node before, Node _))
                    || !before.host().equals(node.host()) ->
                changedNetworks.addAll(containers.keySet());
            case StoredObject _ -> { }
        }
    }

    /// Takes a task as committed, and whether it is one of the [ServingTasks].
    void update(TaskId id, Optional<PlacedTask> placed, boolean serves) {
        SortedMap<String, Attached> now = placed.filter(task -> !task.task().networks().isEmpty())
                .map(task -> of(task, serves)).orElse(Collections.emptySortedMap());
        Optional.ofNullable(tasks.remove(id)).orElse(List.of()).stream()
                .filter(network -> !now.containsKey(network))
                .forEach(network -> put(network, id, Optional.empty()));
        now.forEach((network, attached) -> put(network, id, Optional.of(attached)));
        if (!now.isEmpty()) {
            tasks.put(id, List.copyOf(now.keySet()));
        }
    }

    /// Updates the endpoints of users' containers.
    void refreshContainers(View committed) {
        for (String network : changedNetworks) {
            TreeMap<TaskId, Attached> now = containers(network, committed);
            Optional.ofNullable(containers.remove(network)).orElse(List.of()).stream()
                    .filter(id -> !now.containsKey(id))
                    .forEach(id -> put(network, id, Optional.empty()));
            now.forEach((id, attached) -> put(network, id, Optional.of(attached)));
            if (committed.network(network).filter(found -> !found.attachments().isEmpty())
                    .isPresent()) {
                containers.put(network, List.copyOf(now.keySet()));
            }
        }
        changedNetworks.clear();
    }

    /// Replaces an endpoint, or removes it if there is none now.
    private void put(String network, TaskId task, Optional<Attached> now) {
        TreeMap<TaskId, Attached> all = networks.computeIfAbsent(network, _ -> new TreeMap<>());
        Optional<Attached> before = Optional.ofNullable(all.remove(task));
        now.ifPresent(attached -> all.put(task, attached));
        if (all.isEmpty()) {
            networks.remove(network);
        }
        if (!now.equals(before)) {
            before.ifPresent(attached -> count(attached, -1));
            now.ifPresent(attached -> count(attached, 1));
            changed.computeIfAbsent(network, _ -> new TreeMap<>()).put(task, now);
            complete.remove(network);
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

    private void count(Attached attached, int change) {
        String host = attached.endpoint().host();
        Map<String, Integer> counts = hosts.computeIfAbsent(host, _ -> new LinkedHashMap<>());
        if (counts.merge(attached.network().id(), change, Integer::sum) == 0) {
            counts.remove(attached.network().id());
        }
        if (counts.isEmpty()) {
            hosts.remove(host);
        }
    }

    /// Returns the ids of the networks that containers on a node's host are attached to. Several
    /// nodes of a test lab may share the host; each of them needs all of its networks.
    Set<String> networksOf(Node node) {
        return hosts.getOrDefault(node.host(), new LinkedHashMap<>()).keySet();
    }

    private Network network(String id) {
        return networks.get(id).firstEntry().getValue().network();
    }

    /// Returns the complete state of a network that has tasks.
    AgentMessage.NetworkUpdate all(String network) {
        return complete.computeIfAbsent(network, _ -> new AgentMessage.NetworkUpdate(network,
                Optional.of(network(network)),
                networks.get(network).values().stream().map(Attached::endpoint).toList(),
                List.of()));
    }

    boolean hasChanged() {
        return !changed.isEmpty();
    }

    /// Returns the changes since the last call, by network id. Every session looks into them.
    Map<String, AgentMessage.NetworkUpdate> takeChanges() {
        Map<String, AgentMessage.NetworkUpdate> updates = new LinkedHashMap<>();
        changed.forEach((network, endpoints) -> {
            List<NetworkEndpoint> news = new ArrayList<>();
            List<TaskId> gone = new ArrayList<>();
            endpoints.forEach((task, now) ->
                    now.map(Attached::endpoint).ifPresentOrElse(news::add, () -> gone.add(task)));
            updates.put(network,
                    new AgentMessage.NetworkUpdate(network, Optional.empty(), news, gone));
        });
        changed.clear();
        return updates;
    }

    private static SortedMap<String, Attached> of(PlacedTask placed, boolean serves) {
        Task task = placed.task();
        Node node = placed.node();
        Optional<Service> service = placed.service();
        boolean running = service.isPresent() && serves;
        List<String> names = names(task, node);
        List<String> nameservers = task.spec().container().dnsConfig()
                .map(ContainerSpec.DnsConfig::nameservers).orElse(List.of());
        TreeMap<String, Attached> endpoints = new TreeMap<>();
        for (TaskNetwork attached : task.networks()) {
            String network = attached.network().id();
            endpoints.put(network, new Attached(attached.network(), new NetworkEndpoint(task.id(),
                    attached.address(), node.id(), node.host(), names,
                    serviceNames(task.serviceName(), task.spec(), network),
                    service.flatMap(found -> found.virtualIp(network)).orElse(""), nameservers,
                    running, false, false,
                    attached.network().spec().internal() && isRoutedOut(task),
                    Storage.concerns(task) && task.state().before(TaskState.STARTING))));
        }
        return endpoints;
    }

    /// Returns whether a task is on a network of its engine that is known not to be internal. For
    /// its ports it joins `bridge`.
    private static boolean isRoutedOut(Task task) {
        boolean hasPorts = task.endpoint().filter(own -> !own.ports().isEmpty()).isPresent();
        return hasPorts || task.spec().networks().stream().anyMatch(other -> other.nodeLocal()
                .map(spec -> !spec.internal()).orElse(other.target().equals("bridge")));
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
                .filter(id -> !id.isEmpty()).map(Ids::shortId)
                .ifPresent(names::add);
        return List.copyOf(names);
    }

    /// Returns a service's name, and its aliases on a network.
    static List<String> serviceNames(String service, TaskSpec spec, String network) {
        List<String> names = new ArrayList<>(List.of(service));
        spec.networks().stream().filter(attachment -> attachment.target().equals(network))
                .map(NetworkAttachment::aliases).forEach(names::addAll);
        return names.stream().distinct().toList();
    }
}
