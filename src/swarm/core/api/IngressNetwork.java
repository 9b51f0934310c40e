package swarm.core.api;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import swarm.core.model.Network;
import swarm.core.model.Node;
import swarm.core.model.Service;
import swarm.core.model.Subnet;
import swarm.core.model.Task;
import swarm.core.model.TaskNetwork;
import swarm.core.model.TaskState;
import swarm.core.model.Version;
import swarm.core.model.VirtualIp;
import swarm.core.store.View;
import swarm.json.Json;
import swarm.json.JsonView;
import swarm.json.RecordCodec;

/// The network `ingress`, which exists only in the API's answers. Prometheus finds a service or a
/// task by its addresses on networks, and connects to such an address at the published port. So a
/// service that has a published port and no network is shown with addresses of nodes, where that
/// port works. (prometheus discovery/moby/tasks.go, services.go)
final class IngressNetwork {
    /// The answer to either step of Docker's recipe, which replaces the network.
    static final String IRREPLACEABLE = "cannot replace the ingress network: published ports use "
            + "no network here; to lower their MTU, create any overlay network with --opt "
            + Network.MTU_OPTION + "=N";
    private static final String NAME = "ingress";
    private static final Network.Driver DRIVER =
            new Network.Driver(NetworkApi.OVERLAY, new TreeMap<>());
    private static final Network NETWORK = new Network(NAME + "0".repeat(18), Version.NONE,
            Instant.EPOCH, Instant.EPOCH,
            new Network.Spec(NAME, new TreeMap<>(), DRIVER, false, false, NetworkApi.SWARM), DRIVER,
            new Network.AddressRanges(new Network.Driver("default", new TreeMap<>()), List.of()),
            List.of());

    private IngressNetwork() { }

    /// Returns the network as it is listed.
    static Json.Obj json() {
        return NetworkApi.json(NETWORK).with("Ingress", true);
    }

    /// Whether a text is the network's name or the beginning of its id.
    static boolean isMeantBy(String text) {
        return text.startsWith(NAME) && NETWORK.id().startsWith(text);
    }

    /// Returns the service for a list, from which Prometheus takes its targets. It has an address
    /// only while a task runs, because the port does not work otherwise.
    static Service listed(View view, Service service) {
        boolean serves = service.onlyPublishes() && view.tasksOf(service.id()).stream()
                .anyMatch(task -> task.state() == TaskState.RUNNING);
        return serves ? shown(view, service) : service;
    }

    /// Returns the service, with the address of a manager that is ready if it is on the network.
    static Service shown(View view, Service service) {
        Stream<Node> managers = !service.onlyPublishes() ? Stream.empty()
                : view.managers().stream()
                        .filter(node -> node.status().state() == Node.State.READY);
        return managers.flatMap(node -> address(node).stream()).findFirst()
                .map(address -> service.withVirtualIps(
                        List.of(new VirtualIp(NETWORK.id(), address)))).orElse(service);
    }

    /// Returns a task's JSON, with the address of its node while it runs on the network.
    static Json.Obj shown(View view, Task task, Json.Obj json) {
        boolean attached = task.state() == TaskState.RUNNING && task.networks().isEmpty()
                && view.service(task.serviceId()).filter(Service::onlyPublishes).isPresent();
        if (!attached) {
            return json;
        }
        return task.nodeId().flatMap(view::node).flatMap(IngressNetwork::address)
                .map(address -> json.with("NetworksAttachments",
                        new Json.Arr(List.of(attachment(address))))).orElse(json);
    }

    private static Json attachment(String address) {
        Json.Obj json = RecordCodec.toJson(new TaskNetwork(NETWORK, List.of(address)), JsonView.API)
                .asObj();
        return json.with("Network", json.obj("Network")
                .with("Spec", json.obj("Network").obj("Spec").with("Ingress", true)));
    }

    /// Clients reject the whole answer if an address is malformed.
    private static Optional<String> address(Node node) {
        String address = node.status().addr();
        if (address.matches("[0-9a-f:]+")) {
            return Optional.of(address + "/128");
        }
        return Subnet.parse(address + "/32").map(Subnet::toString);
    }
}
