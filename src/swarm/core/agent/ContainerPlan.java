package swarm.core.agent;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import swarm.core.engine.Container;
import swarm.core.engine.EngineCall;
import swarm.core.engine.EngineCall.ContainerRequest;
import swarm.core.model.ContainerSpec;
import swarm.core.model.EndpointSpec;
import swarm.core.model.GenericResource;
import swarm.core.model.HostSettings;
import swarm.core.model.Network;
import swarm.core.model.NetworkAttachment;
import swarm.core.model.Placement;
import swarm.core.model.ResolverSettings;
import swarm.core.model.Task;
import swarm.core.model.TaskNetwork;
import swarm.core.model.TemplateExpansion;

/// The description of the container to create for a task: its name, its spec with expanded
/// templates, Docker's labels and our own. (Docker's executor, as seen in the containers it makes)
final class ContainerPlan {
    /// The engine's default network.
    private static final String BRIDGE = "bridge";

    private ContainerPlan() { }

    /// Returns the plan for one run of a task on this node. `held` must be complete for the task.
    ///
    /// @throws DependencyStore.UnusableException if a template cannot be expanded, or a file was
    /// removed
    static ContainerRequest of(Task task, long run, AgentConfig self, Placement.Platform platform,
            DependencyStore held) throws DependencyStore.UnusableException {
        ContainerSpec spec = switch (
                TemplateExpansion.of(task, self.node(), self.hostname(), platform)) {
            case TemplateExpansion.Invalid(String message) ->
                throw new DependencyStore.UnusableException(message);
            case TemplateExpansion.Expanded(ContainerSpec expanded) -> expanded.withEnv(
                    GenericResource.environment(task.genericResources()));
        };
        if (self.dns() && !task.networks().isEmpty()) {
            spec = withResolver(task, spec);
        }
        List<EngineCall.Endpoint> endpoints = endpoints(task, self.dns());
        return new ContainerRequest(task.containerName(), spec, labels(task, run, self),
                task.spec().resources(), task.spec().logDriver(),
                task.endpoint().orElse(EndpointSpec.DEFAULTS).bound(), self.bindAddress(),
                ownNetwork(task, endpoints), endpoints, held.of(task, spec.env(),
                        TemplateExpansion.data(task, self.node(), self.hostname(), platform)),
                task.spec().host().orElse(HostSettings.NONE));
    }

    /// Returns the names and host paths of the data that the task's container can write to.
    static List<String> volumes(Task task, AgentConfig self, Placement.Platform platform) {
        if (task.spec().mounts().isEmpty()) {
            return List.of();
        }
        return switch (TemplateExpansion.of(task, self.node(), self.hostname(), platform)) {
            case TemplateExpansion.Invalid _ -> List.of();
            case TemplateExpansion.Expanded(ContainerSpec spec) ->
                spec.mounts().stream().flatMap(mount -> mount.dataSource().stream()).toList();
        };
    }

    /// Returns the spec with a resolver that asks the node, which forwards names outside the swarm
    /// to the service's own name servers.
    private static ContainerSpec withResolver(Task task, ContainerSpec spec) {
        ResolverSettings settings = new ResolverSettings(
                task.networks().stream().map(TaskNetwork::network).toList(), spec.dnsConfig()
                .orElse(new ContainerSpec.DnsConfig(List.of(), List.of(), List.of())));
        return spec.withDns(settings.config()).withEnv(settings.environment(spec.env()));
    }

    /// Returns the task's places on the swarm's networks, those on overlay networks first. The
    /// engine's names would hide those of the node's DNS server, so it gets them only without that.
    private static List<EngineCall.Endpoint> endpoints(Task task, boolean dns) {
        boolean named = !dns || task.networks().isEmpty();
        Stream<EngineCall.Endpoint> local = task.spec().networks().stream().flatMap(attachment ->
                attachment.nodeLocal().stream().map(spec ->
                        endpoint(task, Network.nodeLocal(attachment.target(), spec), "", named)));
        Stream<EngineCall.Endpoint> overlays = task.networks().stream()
                .map(attached -> endpoint(task, attached.network(), attached.address(), named));
        return Stream.concat(overlays, local).toList();
    }

    /// If the endpoint is `named`, the engine answers the service's names, plain and as
    /// `tasks.NAME`, with the tasks of this node.
    private static EngineCall.Endpoint endpoint(Task task, Network network, String address,
            boolean named) {
        List<NetworkAttachment> wanted = task.spec().networks().stream()
                .filter(attachment -> attachment.target().equals(network.id())).toList();
        TreeMap<String, String> options = new TreeMap<>();
        wanted.forEach(attachment -> options.putAll(attachment.driverOpts()));
        List<String> aliases = new ArrayList<>(List.of(task.serviceName()));
        wanted.forEach(attachment -> aliases.addAll(attachment.aliases()));
        List.copyOf(aliases).forEach(name -> aliases.add("tasks." + name));
        return new EngineCall.Endpoint(network, address,
                named ? aliases.stream().distinct().toList() : List.of(), options);
    }

    /// The network of the node's own that the task is to be on. The engine publishes ports only
    /// through a bridge that is not internal, so a task that has none is also on the engine's
    /// `bridge`. (Docker puts it on `ingress`.)
    private static String ownNetwork(Task task, List<EngineCall.Endpoint> shared) {
        boolean inside = !shared.isEmpty()
                && shared.stream().noneMatch(endpoint -> endpoint.network().publishes())
                && !task.endpoint().orElse(EndpointSpec.DEFAULTS).bound().isEmpty();
        return task.spec().networks().stream().map(NetworkAttachment::target)
                .filter(target -> shared.stream()
                        .noneMatch(endpoint -> endpoint.network().id().equals(target)))
                .findFirst().orElse(inside ? BRIDGE : ContainerRequest.DEFAULT_NETWORK);
    }

    private static SortedMap<String, String> labels(Task task, long run, AgentConfig self) {
        SortedMap<String, String> labels = new TreeMap<>(task.spec().container().labels());
        labels.put("com.docker.swarm.node.id", self.node().text());
        labels.put("com.docker.swarm.service.id", task.serviceId().text());
        labels.put("com.docker.swarm.service.name", task.serviceName());
        labels.put("com.docker.swarm.task", "");
        labels.put(Container.TASK, task.id().text());
        labels.put(Container.TASK_NAME, task.containerName());
        labels.put(ContainerLabels.LABEL, ContainerLabels.of(self.clusterId(), self.node()));
        labels.put(ContainerLabels.RUN, Long.toString(run));
        return labels;
    }
}
