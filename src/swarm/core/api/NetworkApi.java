package swarm.core.api;

import static swarm.core.api.ApiException.refuseIf;
import static swarm.core.api.GrpcCode.FAILED_PRECONDITION;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import swarm.core.model.Network;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskState;
import swarm.core.orchestrator.Rollback;
import swarm.core.store.Change;
import swarm.core.store.View;
import swarm.json.Json;

/// `/networks`, as far as they are the swarm's; [NetworkWrites] creates them. All others are the
/// engine's. (swarmkit manager/controlapi/network.go)
final class NetworkApi {
    static final String OVERLAY = "overlay";
    static final String SWARM = "swarm";
    private static final Json.Obj IPAM =
            Json.obj().with("Driver", "default").with("Options", Json.NULL);
    private static final Json.Obj NO_SOURCE = Json.obj().with("Network", "");

    private NetworkApi() { }

    static Route inspect(String id) {
        return new Route.Read((view, _) -> {
            try {
                Network network = Lookup.network(view, id);
                return ApiResponse.json(200, json(network, peers(network, view)));
            } catch (ApiException missed) {
                if (IngressNetwork.isMeantBy(id)) {
                    return ApiResponse.json(200, IngressNetwork.json());
                }
                throw missed;
            }
        });
    }

    /// The nodes that have containers on the network. (Docker's `PeerInfo`)
    private static List<Json> peers(Network network, View view) {
        TreeSet<NodeId> nodes = new TreeSet<>();
        view.nodes().stream().map(Node::id).filter(id -> !view.activeTasks(network, id).isEmpty())
                .forEach(nodes::add);
        network.attachments().forEach(container -> nodes.add(container.node()));
        return nodes.stream().flatMap(id -> view.node(id).stream()).<Json>map(node -> Json.obj()
                .with("Name", node.description().hostname()).with("IP", node.status().addr()))
                .toList();
    }

    private static Json.Obj json(Network network, List<Json> peers) {
        return peers.isEmpty() ? json(network)
                : json(network).with("Peers", new Json.Arr(peers));
    }

    /// A network whose services are gone can be removed while their tasks still stop.
    static Route remove(String id) {
        return Route.write((latestView, moment) -> {
            Network network;
            try {
                network = Lookup.network(latestView, id);
            } catch (ApiException missed) {
                refuseIf(IngressNetwork.isMeantBy(id), 501, IngressNetwork.IRREPLACEABLE);
                throw missed;
            }
            Optional<String> user = user(network, latestView)
                    .or(() -> Rollback.user(network, latestView, moment));
            if (user.isPresent()) {
                throw FAILED_PRECONDITION.exception("network " + network.id() + " is in use by "
                        + user.get());
            }
            return new WriteResult.Propose(Change.Delete.of(network), 204);
        });
    }

    /// Returns a service, a task or a container on the network. The tasks of a service that was
    /// removed do not count, nor those that are to stop.
    static Optional<String> user(Network network, View view) {
        return view.servicesOn(network).stream().findFirst()
                .map(service -> "service " + service.id())
                .or(() -> view.activeTasks(network)
                        .filter(task -> !task.desiredState().after(TaskState.RUNNING)
                                && view.service(task.serviceId()).isPresent())
                        .findFirst().map(Task::id).map(TaskId::text)
                        .or(() -> view.attachments(network).stream().findFirst()
                                .map(Network.Attachment::id))
                        .map(id -> "task " + id));
    }

    /// A network as Docker's `NetworkResource`, which is not how it shows one in a task.
    static Json.Obj json(Network network) {
        LinkedHashMap<String, Json> members = new LinkedHashMap<>();
        members.put("Name", new Json.Str(network.name()));
        members.put("Id", new Json.Str(network.id()));
        members.put("Created", new Json.Str(network.createdAt().toString()));
        members.put("Scope", new Json.Str(SWARM));
        members.put("Driver", new Json.Str(network.driverState().name()));
        members.put("EnableIPv4", new Json.Bool(true));
        members.put("EnableIPv6", new Json.Bool(false));
        members.put("IPAM", IPAM.with("Config", new Json.Arr(
                network.ipamOptions().configs().stream().map(NetworkApi::json).toList())));
        members.put("Internal", new Json.Bool(network.spec().internal()));
        members.put("Attachable", new Json.Bool(network.spec().attachable()));
        members.put("Ingress", new Json.Bool(false));
        members.put("ConfigFrom", network.spec().nodeLocal()
                .map(local -> NO_SOURCE.with("Network", local.configFrom())).orElse(NO_SOURCE));
        members.put("ConfigOnly", new Json.Bool(false));
        members.put("Containers", Json.NULL);
        members.put("Options", Json.obj(network.driverState().options()));
        members.put("Labels", network.spec().labels().isEmpty() ? Json.NULL
                : Json.obj(network.spec().labels()));
        return new Json.Obj(members);
    }

    private static Json json(Network.AddressRange range) {
        Json.Obj subnet = Json.obj().with("Subnet", range.subnet());
        return (range.range().isEmpty() ? subnet : subnet.with("IPRange", range.range()))
                .with("Gateway", range.gateway());
    }
}
