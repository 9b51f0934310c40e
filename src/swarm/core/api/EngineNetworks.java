package swarm.core.api;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import swarm.core.model.Network;
import swarm.core.model.NetworkEndpoint;
import swarm.json.Json;

/// Networks as clients of one node see them: those of the swarm, and those that only the node's
/// engine has. The engine also has a bridge for each of the swarm's networks that the node takes
/// part in, with a label; it is shown as that network, never beside it.
public final class EngineNetworks {
    /// As many digits of an id as Docker's client shows.
    private static final int SHORT_ID = 12;

    private EngineNetworks() { }

    /// The answer to `GET /networks`: the swarm's and those that only the engine has. A node that
    /// cannot read the swarm's passes the answer of [#joined]. Each is missing if its list is.
    public static ApiResponse list(ApiResponse ofSwarm, ApiResponse ofEngine) {
        if (ofSwarm.status() == 400) {
            return ofSwarm;
        }
        if (ofEngine.status() == 400 || ofSwarm.status() != 200) {
            return ofEngine;
        }
        return ofSwarm.with(JsonList.extended(ofSwarm.content(), own(ofEngine).toList()));
    }

    /// The swarm's networks that a node takes part in, from the engine's list of their bridges.
    /// Each `member` of a swarm also has `ingress`.
    public static ApiResponse joined(NetworkList asked, ApiResponse bridges, boolean member) {
        return bridges.status() != 200 ? bridges : ApiResponse.list(() -> asked.selected(
                Stream.concat(networks(bridges).map(EngineNetworks::shown),
                        member ? asked.ingress() : Stream.empty())));
    }

    /// Describes a network for a worker, which knows only `ingress` without its engine.
    public static ApiResponse ofWorker(String name) {
        return IngressNetwork.isMeantBy(name) ? ApiResponse.json(200, IngressNetwork.json())
                : Messages.notFound("network", name);
    }

    /// The networks in an answer of the engine that are not bridges of the swarm's.
    static Stream<Json.Obj> own(ApiResponse ofEngine) {
        return networks(ofEngine).filter(network -> id(network).isEmpty());
    }

    private static Stream<Json.Obj> networks(ApiResponse list) {
        return json(list).asArr().stream().map(Json::asObj);
    }

    /// The answer to `GET /networks/{id}`; the swarm's goes first. Docker's client asks with
    /// `scope=swarm` for each network that a service is to be attached to. One that only the engine
    /// has is then shown with its name as its id, since no other node knows the id. So is every
    /// network if the engine does not say, and `ingress`, which Docker's engines have: the
    /// validation of the service refuses that with a better message.
    public static ApiResponse inspect(String name, boolean forService, ApiResponse ofSwarm,
            ApiResponse ofEngine) {
        Json.Obj network = json(ofEngine).asObj();
        boolean engineHasIt = ofEngine.status() == 200;
        boolean engineLacksIt = ofEngine.status() == 404;
        boolean isBridgeOfSwarm = engineHasIt && !id(network).isEmpty();
        if (ofSwarm.status() == 200) {
            return !isBridgeOfSwarm ? ofSwarm : ApiResponse.json(200,
                    json(ofSwarm).asObj().with("Containers", network.obj("Containers")));
        }
        if (isBridgeOfSwarm) {
            return ApiResponse.json(200, shown(network));
        }
        if (ofSwarm.status() != 404) {
            return ofSwarm;
        }
        boolean isLeftToValidation = forService && (!engineLacksIt || name.equals("ingress"));
        if (isLeftToValidation) {
            String own = engineHasIt ? network.str("Name") : name;
            return ApiResponse.json(200, Json.obj().with("Name", own).with("Id", own)
                    .with("Scope", "swarm"));
        }
        return engineLacksIt ? Messages.notFound("network", name) : ofEngine;
    }

    /// The answer for a client that wants a network only if it has this scope. All fit no scope.
    public static ApiResponse inScope(String scope, ApiResponse network) {
        Json.Obj shown = json(network).asObj();
        return scope.isEmpty() || network.status() != 200 || shown.str("Scope").equals(scope)
                ? network : Messages.notFound("network", shown.str("Name"));
    }

    /// Adds the running containers on a network to its description, by the name of their service;
    /// those that users have started have none. (Docker's `--verbose`)
    public static ApiResponse verbose(ApiResponse network, List<NetworkEndpoint> endpoints) {
        TreeMap<String, List<NetworkEndpoint>> services = new TreeMap<>();
        endpoints.stream().filter(NetworkEndpoint::running).forEach(each ->
                services.computeIfAbsent(each.serviceNames().stream().findFirst().orElse(""),
                        _ -> new ArrayList<>()).add(each));
        Json.Obj shown = Json.obj();
        for (String name : services.keySet()) {
            shown = shown.with(name, Json.obj()
                    .with("VIP", services.get(name).getFirst().virtualIp())
                    .with("Ports", Json.arr(List.of())).with("LocalLBIndex", 0)
                    .with("Tasks", new Json.Arr(services.get(name).stream().<Json>map(each ->
                            Json.obj().with("Name", each.names().getFirst())
                            .with("EndpointID", each.task().text())
                            .with("EndpointIP", each.address())
                            .with("Info", Json.obj().with("Host IP", each.host()))).toList())));
        }
        return services.isEmpty() ? network
                : ApiResponse.json(200, json(network).asObj().with("Services", shown));
    }

    /// Whether the engine has a network of its own by this name or id. It also finds networks by
    /// the first digits of their ids, which may be the name of one of the swarm's.
    public static boolean isOwn(String name, ApiResponse ofEngine) {
        Json.Obj network = json(ofEngine).asObj();
        return ofEngine.status() == 200 && id(network).isEmpty()
                && (network.str("Name").equals(name) || name.length() >= SHORT_ID
                        && network.str("Id").startsWith(name));
    }

    /// Whether a text may be the id of a network of the swarm, whole or shortened.
    public static boolean mayBeId(String text) {
        return text.length() >= SHORT_ID && text.matches("[0-9a-z]+");
    }

    /// The id of the swarm's network whose bridge the engine has found; empty if it is none.
    public static Optional<String> bridgeOf(ApiResponse ofEngine) {
        return Optional.of(id(json(ofEngine))).filter(id -> !id.isEmpty());
    }

    /// The id of the network that a bridge is of; empty for any other network.
    private static String id(Json network) {
        return network.asObj().obj("Labels").str(Network.LABEL);
    }

    private static Json.Obj shown(Json.Obj network) {
        String bridge = network.obj("Options").str(Network.BRIDGE_OPTION);
        Json.Obj shown = network.with("Id", id(network)).with("Scope", "swarm")
                .with("EnableIPv4", true)
                .with("Labels", network.obj("Labels").without(Network.LABEL));
        return !bridge.startsWith(Network.BRIDGE) ? shown : shown.with("Driver", "overlay")
                .with("Options", Json.obj().with(Network.VXLAN_OPTION,
                        bridge.substring(Network.BRIDGE.length())));
    }

    private static Json json(ApiResponse answer) {
        return Json.parseOrNull(answer.body());
    }
}
