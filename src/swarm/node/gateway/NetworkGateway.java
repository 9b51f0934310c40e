package swarm.node.gateway;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import swarm.core.api.ApiRequest;
import swarm.core.api.ApiResponse;
import swarm.core.api.ApiRouter;
import swarm.core.api.EngineNetworks;
import swarm.core.api.Messages;
import swarm.core.api.NetworkList;
import swarm.core.api.NetworkPrune;
import swarm.core.api.Route;
import swarm.core.store.Table;
import swarm.http.Headers;
import swarm.http.Request;
import swarm.json.Json;
import swarm.node.Lifecycle;
import swarm.node.SwarmNode;
import swarm.node.manager.LeaderRouter;
import swarm.runtime.Time;

/// Answers requests for networks, which are the swarm's or the engine's. A network that only the
/// engine has is found also while the swarm has no leader.
record NetworkGateway(Lifecycle lifecycle, EngineGateway engine) {
    private static final String WORKER = "Cannot create a multi-host network from a worker node. "
            + "Please create the network from a manager node.";

    /// The answer to a request that is routed to the swarm; `original` has the target as sent.
    ApiResponse answer(ApiRequest request, Route.Swarm route, Request original) throws IOException {
        Optional<LeaderRouter> manager = lifecycle.member()
                .filter(node -> node.manager().isPresent()).map(SwarmNode::router);
        return switch (route) {
            case Route.Read(NetworkList asked) ->
                list(asked, swarm(manager, request, route), request, original);
            case Route.Stale(NetworkList asked) ->
                list(asked, swarm(manager, request, route), request, original);
            case Route.Write(NetworkPrune asked) -> lifecycle.member().isEmpty()
                    ? engine.ask(original, request.body())
                    : prune(asked, manager, request, route);
            case Route.Stale _ when request.method().equals("POST") ->
                createOwn(manager, request, route, original);
            case Route.Write _ when request.method().equals("POST") ->
                create(manager, request, route);
            case Route.Swarm _ -> verbose(request, EngineNetworks.inScope(
                    request.value("scope"), existing(manager, request, route, original)));
        };
    }

    /// Adds what this node knows of the containers on a network, if the client asks for that.
    private ApiResponse verbose(ApiRequest request, ApiResponse network) {
        if (!request.flag("verbose") || network.status() != 200) {
            return network;
        }
        String id = Json.parseOrNull(network.body()).asObj().str("Id");
        return EngineNetworks.verbose(network,
                lifecycle.member().map(node -> node.endpoints(id)).orElse(List.of()));
    }

    /// Describes a network.
    ApiResponse inspect(String name) throws IOException {
        String target = "/networks/" + Request.escaped(name);
        ApiRequest request = ApiRequest.of("GET", target, new TreeMap<>());
        return ApiRouter.route(request) instanceof Route.Swarm route
                ? answer(request, route, new Request("GET", target, Headers.NONE))
                : Messages.notFound("network", name);
    }

    /// A stack's deployment lists its own networks, and does not need an engine that hangs.
    private ApiResponse list(NetworkList asked, ApiResponse ofSwarm, ApiRequest request,
            Request original) throws IOException {
        try {
            boolean isSwarms = ofSwarm.status() == 200 || ofSwarm.status() == 400;
            return EngineNetworks.list(isSwarms ? ofSwarm : EngineNetworks.joined(asked,
                    engineList(asked.ofBridges()), lifecycle.member().isPresent()),
                    engine.ask(original, new byte[0]));
        } catch (HungEngineException hung) {
            if (ofSwarm.status() == 200 && request.value("filters").contains(Table.STACK_LABEL)) {
                return ofSwarm;
            }
            throw hung;
        }
    }

    private ApiResponse engineList(Json.Obj filters) throws IOException {
        return engine.ask("GET", "/networks?filters=" + Request.escaped(filters.text()));
    }

    /// Removes the engine's unused networks, after the swarm's. A worker cannot remove those, and
    /// its user is not told, as with Docker.
    private ApiResponse prune(NetworkPrune asked, Optional<LeaderRouter> manager,
            ApiRequest request, Route.Swarm route) throws IOException {
        new AttachedContainers(lifecycle, engine).releaseRemoved();
        List<String> removed =
                new ArrayList<>(NetworkPrune.removed(swarm(manager, request, route)));
        for (Json.Obj network : asked.ofEngine(engineList(NetworkPrune.UNUSED), Time.wall())) {
            if (engine.ask("DELETE", "/networks/" + network.str("Id")).status() == 204) {
                removed.add(network.str("Name"));
            }
        }
        return NetworkPrune.report(removed);
    }

    /// Shows or removes one network.
    private ApiResponse existing(Optional<LeaderRouter> manager, ApiRequest request,
            Route.Swarm route, Request original) throws IOException {
        String name = request.path().substring(request.path().lastIndexOf('/') + 1);
        boolean forService = request.value("scope").equals("swarm");
        ApiResponse ofEngine;
        try {
            ofEngine = ofEngine(name, original);
        } catch (HungEngineException hung) {
            ApiResponse alone = swarm(manager, request, route);
            if (alone.status() == 404) {
                throw hung;
            }
            return alone;
        }
        boolean own = !forService && EngineNetworks.isOwn(name, ofEngine);
        ApiResponse ofSwarm = own ? Messages.notFound("network", name)
                : swarm(manager, request, route);
        if (ofSwarm.status() == 400 && manager.isPresent()) {
            new AttachedContainers(lifecycle, engine).releaseRemoved();
            ofSwarm = swarm(manager, request, route);
        }
        Optional<String> bridgeOf = EngineNetworks.bridgeOf(ofEngine);
        if (manager.isPresent() && bridgeOf.isPresent() && ofSwarm.status() == 404) {
            return byId(manager.get(), request, bridgeOf.get(), ofEngine);
        }
        if (request.method().equals("DELETE")) {
            return ofSwarm.status() != 404 ? ofSwarm
                    : bridgeOf.isPresent() ? ApiResponse.error(503, Messages.WORKER)
                    : engine.ask(original, new byte[0]);
        }
        boolean worker = manager.isEmpty() && lifecycle.member().isPresent();
        if (worker && !own) {
            ofSwarm = EngineNetworks.ofWorker(name);
        }
        return EngineNetworks.inspect(name, forService, ofSwarm, ofEngine);
    }

    /// Returns the engine's network of this name or id, or its copy of the swarm's with this id.
    private ApiResponse ofEngine(String name, Request original) throws IOException {
        ApiResponse found = engine.ask("GET", original.path());
        List<String> copies = found.status() == 404 && EngineNetworks.mayBeId(name)
                ? engine.networkIds().names(name) : List.of();
        return copies.size() != 1 ? found
                : engine.ask("GET", "/networks/" + Request.escaped(copies.getFirst()));
    }

    /// The answer for a network that the client names by the id that this node's engine gave to its
    /// bridge, as containers do which look for themselves.
    private static ApiResponse byId(LeaderRouter manager, ApiRequest request, String id,
            ApiResponse ofEngine) throws IOException {
        ApiRequest its = ApiRequest.of(request.method(), "/networks/" + id, request.headers());
        ApiResponse ofSwarm = ApiRouter.route(its) instanceof Route.Swarm route
                ? manager.answer(its, route) : Messages.notFound("network", id);
        return ofSwarm.status() == 200 ? EngineNetworks.inspect(id, false, ofSwarm, ofEngine)
                : ofSwarm;
    }

    private static ApiResponse swarm(Optional<LeaderRouter> manager, ApiRequest request,
            Route.Swarm route) throws IOException {
        return manager.isPresent() ? manager.get().answer(request, route)
                : Messages.notFound("network", "");
    }

    /// Has the engine create a network of its own, unless the swarm has one of that name.
    private ApiResponse createOwn(Optional<LeaderRouter> manager, ApiRequest request,
            Route.Swarm route, Request original) throws IOException {
        ApiResponse ofSwarm = swarm(manager, request, route);
        return ofSwarm.status() == 409 ? ofSwarm : engine.ask(original, request.body());
    }

    /// A network of the swarm cannot have the name of one that this engine has, since it becomes a
    /// bridge of that name here.
    private ApiResponse create(Optional<LeaderRouter> manager, ApiRequest request,
            Route.Swarm route) throws IOException {
        if (manager.isEmpty()) {
            return lifecycle.member().isPresent() ? ApiResponse.error(403, WORKER)
                    : ApiResponse.error(500, Messages.NOT_A_MANAGER);
        }
        String name = Json.parseOrNull(request.body()).asObj().str("Name");
        return isEngines(name) ? Messages.networkExists(name)
                : manager.get().answer(request, route);
    }

    /// Whether the engine is known to have a network of its own by this name.
    private boolean isEngines(String name) throws IOException {
        try {
            return !name.isEmpty() && engine.hasOwnNetwork(name);
        } catch (HungEngineException hung) {
            return false;
        }
    }
}
