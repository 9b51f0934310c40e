package swarm.node.gateway;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import swarm.core.api.ApiRequest;
import swarm.core.api.ApiResponse;
import swarm.core.api.ApiRouter;
import swarm.core.engine.Container;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall;
import swarm.core.model.Network;
import swarm.core.model.ResolverSettings;
import swarm.core.model.TaskNetwork;
import swarm.core.protocol.RpcRequest;
import swarm.http.Headers;
import swarm.http.Request;
import swarm.io.engine.docker.DockerEngine;
import swarm.io.engine.docker.DockerNetworks;
import swarm.json.Json;
import swarm.json.JsonException;
import swarm.json.RecordCodec;
import swarm.node.Lifecycle;
import swarm.node.SwarmNode;
import swarm.runtime.Time;

/// Containers that users put on attachable networks of the swarm, with `docker run --network` or
/// `docker network connect` on any node. On an overlay network the managers assign the address. The
/// agent releases it when the container is removed.
record AttachedContainers(Lifecycle lifecycle, EngineGateway engine) {
    private static final String LABEL = Container.ATTACHMENT;
    /// How long a request may wait until this node knows a network, or no longer changes one.
    private static final long NETWORK_MS = 10_000;
    private static final List<String> OWN = List.of("", "bridge", "default", "host", "none");
    private static final Pattern VERSION = Pattern.compile("/v(1[.][0-9]{1,4})/");

    /// Answers a request to create a container, or to connect one to a network or disconnect it.
    /// Networks that are not the swarm's are left to the engine.
    ApiResponse answer(ApiRequest request, Request original) throws IOException {
        if (request.path().endsWith("/create")) {
            return create(request, original);
        }
        String[] parts = request.path().split("/");
        String named = parts[parts.length - 2];
        if (engine.hasOwnNetwork(named)) {
            return engine.ask(original, request.body());
        }
        Json.Obj network = Json.parseOrNull(
                new NetworkGateway(lifecycle, engine).inspect(named).body()).asObj();
        String name = network.str("Name").isEmpty() ? named : network.str("Name");
        Json.Obj body = Json.parseOrNull(request.body()).asObj();
        Json.Obj container = inspect(body.str("Container"));
        String verb = parts[parts.length - 1];
        boolean there = container.obj("NetworkSettings").obj("Networks").find(name).isPresent();
        // For a container that does not run, the engine takes a repeated request as a change.
        if (container.str("Id").isEmpty() || verb.equals("connect") && there
                && container.obj("State").bool("Running")) {
            return change(name, verb, body);
        }
        DockerEngine docker = engine.docker().orElseThrow();
        Container known = docker.idLabels().inspected(container);
        ApiResponse done = verb.equals("connect") ? connect(known, container, name, body, there)
                : change(name, verb, body);
        if (done.status() == 200) {
            if (verb.equals("disconnect") && !network.str("Id").isEmpty()) {
                release(lifecycle.member().orElseThrow(), List.of(known.attachment()),
                        network.str("Id"));
            }
            docker.networks().adjust(inspect(known.id()));
        }
        return done;
    }

    private Json.Obj inspect(String container) throws IOException {
        return Json.parseOrNull(engine.ask("GET",
                "/containers/" + Request.escaped(container) + "/json").body()).asObj();
    }

    /// A worker does not know which networks there are, so the managers are asked first. A
    /// container that is `there` already keeps its address after a failure.
    private ApiResponse connect(Container container, Json.Obj inspected, String name,
            Json.Obj body, boolean there) throws IOException {
        SwarmNode node = lifecycle.member().orElseThrow();
        Json.Obj endpoint = body.obj("EndpointConfig");
        Function<List<String>, ApiResponse> attachWith = servers -> attach(node, name,
                new Network.Attachment(container.attachment(), node.state().node(),
                        endpoint.obj("IPAMConfig").str("IPv4Address"),
                        names(container.name(), inspected.obj("Config"), endpoint), servers));
        ContainerResolver resolver = ContainerResolver.ofInspection(inspected);
        boolean byEngine = needsEngine(container, inspected);
        ApiResponse answer =
                attachWith.apply(byEngine ? List.of(ResolverSettings.ENGINE) : resolver.own());
        if (byEngine && answer.status() == 200 && resolver.asks(read(answer).network())) {
            // The container returns to the network at which its engine asks for all other names.
            answer = attachWith.apply(resolver.own());
        }
        if (answer.status() != 200) {
            return answer;
        }
        TaskNetwork attached = read(answer);
        DockerNetworks bridges = engine.docker().orElseThrow().networks();
        Json.Obj settings = addressed(keepingGateway(endpoint, attached, container), attached);
        ApiResponse done = bridges.create(() -> {
            Optional<ApiResponse> refused = prepare(node, attached.network(), bridges);
            return refused.isPresent() ? refused.get() : change(attached.network().name(),
                    "connect", body.with("EndpointConfig", settings));
        });
        if (done.status() != 200 && !there) {
            release(node, List.of(container.attachment()), attached.network().id());
        }
        return done;
    }

    /// Returns settings with which an overlay network does not become the gateway of a running
    /// container, unless the user asks for that. The engine would move the container's ports, and
    /// so cut their connections. Engines before 28 ignore this. (moby libnetwork, `Endpoint.Less`)
    private static Json.Obj keepingGateway(Json.Obj endpoint, TaskNetwork attached,
            Container container) {
        boolean chosen = endpoint.num("GwPriority") != 0;
        return !chosen && container.alive() && attached.network().isOverlay()
                ? endpoint.with("GwPriority", -1) : endpoint;
    }

    /// Whether the engine's resolver is to answer the names that are not the swarm's. It would ask
    /// the first overlay network of a container that was created on one, which may be gone.
    private boolean needsEngine(Container container, Json.Obj inspected) throws IOException {
        for (String network : inspected.obj("NetworkSettings").obj("Networks").members().keySet()) {
            if (!OWN.contains(network) && engine.hasOwnNetwork(network)) {
                return true;
            }
        }
        return !container.labels().containsKey(LABEL);
    }

    /// Makes a network in the engine and waits until it works; returns the error if it cannot.
    private static Optional<ApiResponse> prepare(SwarmNode node, Network network,
            DockerNetworks bridges) throws IOException {
        Optional<EngineAnswer.Failed> failed = bridges.ensure(network);
        if (failed.isEmpty() && network.isOverlay()) {
            node.awaitNetwork(network.id(), Time.now() + NETWORK_MS);
        }
        return failed.map(its -> ApiResponse.error(500, its.message()));
    }

    private ApiResponse change(String network, String verb, Json.Obj body) throws IOException {
        return engine.ask(new Request("POST", "/networks/" + Request.escaped(network) + "/" + verb,
                Headers.NONE), bytes(body));
    }

    /// Until the container is there, the engine's networks must not be removed as unused.
    private ApiResponse create(ApiRequest request, Request original) throws IOException {
        Optional<DockerNetworks> bridges = engine.docker().map(DockerEngine::networks);
        return bridges.isEmpty() ? engine.ask(original, request.body())
                : bridges.get().create(() -> create(request, original, bridges.get()));
    }

    private ApiResponse create(ApiRequest request, Request original, DockerNetworks bridges)
            throws IOException {
        Optional<SwarmNode> member = lifecycle.member();
        Json.Obj sent = Json.parseOrNull(request.body()).asObj();
        Json.Obj body = sent;
        String id = lifecycle.newId();
        String name = request.value("name").isEmpty() ? id : request.value("name");
        List<Network> attached = new ArrayList<>();
        for (String network : member.isEmpty() ? List.<String>of() : networks(body)) {
            if (engine.hasOwnNetwork(network)) {
                continue;
            }
            Json.Obj endpoint = sent.obj("NetworkingConfig").obj("EndpointsConfig").obj(network);
            ApiResponse answer = attach(member.get(), network, new Network.Attachment(id,
                    member.get().state().node(), endpoint.obj("IPAMConfig").str("IPv4Address"),
                    names(name, body, endpoint), ContainerResolver.ofRequest(sent).own()));
            if (answer.status() == 200 && read(answer).network().isOverlay()) {
                attached.add(read(answer).network());
            }
            Optional<ApiResponse> refused = answer.status() != 200 ? Optional.of(answer)
                    : prepare(member.get(), read(answer).network(), bridges);
            if (refused.isPresent()) {
                release(member.get(), attached.isEmpty() ? List.of() : List.of(id), "");
                return refused.get();
            }
            body = configured(body, network, read(answer), original);
        }
        body = ContainerResolver.configured(body, attached, id);
        ApiResponse created = engine.ask(original, body == sent ? request.body() : bytes(body));
        if (created.status() != 201 && !attached.isEmpty()) {
            release(member.orElseThrow(), List.of(id), "");
        }
        if (created.status() == 201
                && attached.stream().anyMatch(network -> network.spec().internal())) {
            bridges.adjust(inspect(Json.parseOrNull(created.body()).asObj().str("Id")));
        }
        return created.status() < 400 ? created
                : ApiRouter.replaceEngineError(created.body()).orElse(created);
    }

    /// Returns the networks that the container is to be on, by name or id. If the mode and an
    /// endpoint mean the same network, the endpoint comes later, and so its settings count.
    private static List<String> networks(Json.Obj body) {
        LinkedHashSet<String> names = new LinkedHashSet<>();
        names.add(body.obj("HostConfig").str("NetworkMode"));
        names.addAll(new TreeSet<>(
                body.obj("NetworkingConfig").obj("EndpointsConfig").members().keySet()));
        return names.stream().filter(name -> !OWN.contains(name)
                && !name.startsWith("container:")).toList();
    }

    /// Returns a container's name, its aliases on a network, and its host name.
    private static List<String> names(String name, Json.Obj config, Json.Obj endpoint) {
        List<String> names = new ArrayList<>(List.of(name));
        names.addAll(endpoint.texts("Aliases"));
        names.add(config.str("Hostname"));
        return names.stream().filter(its -> !its.isEmpty()).toList();
    }

    /// Has the managers assign an address. Docker's client would answer status 404 by pulling the
    /// image.
    private static ApiResponse attach(SwarmNode node, String network,
            Network.Attachment container) {
        ApiResponse answer = node.router().ask(new RpcRequest.AttachContainer(network, container));
        return answer.status() != 404 ? answer : ApiResponse.error(400, "Could not attach to "
                + "network " + network + ": rpc error: code = NotFound desc = network " + network
                + " not found");
    }

    private static TaskNetwork read(ApiResponse answer) throws IOException {
        try {
            return RecordCodec.fromBytes(TaskNetwork.class, answer.body());
        } catch (JsonException e) {
            throw new IOException("a manager's answer cannot be read: " + e.getMessage(), e);
        }
    }

    /// Returns the settings of a container on a network with its address there. Tools that copy a
    /// container also copy `NetworkID`, which the engine would prefer to the name.
    private Json.Obj addressed(Json.Obj endpoint, TaskNetwork attached) {
        return DockerNetworks.addressed(endpoint.without("NetworkID"),
                attached.network().isOverlay() ? attached.address() : "",
                DockerNetworks.severalAtOnce(engine.apiVersion()));
    }

    /// Returns the body of the request with the container's addresses on a network. In older
    /// versions of the API only the first network has a hardware address, at the top of the body.
    private Json.Obj configured(Json.Obj body, String name, TaskNetwork attached,
            Request original) {
        Json.Obj host = body.obj("HostConfig");
        Json.Obj endpoints = body.obj("NetworkingConfig").obj("EndpointsConfig");
        String network = attached.network().name();
        Matcher version = VERSION.matcher(original.path());
        boolean versioned = version.lookingAt();
        boolean several =
                DockerNetworks.severalAtOnce(versioned ? version.group(1) : engine.apiVersion());
        boolean first = host.str("NetworkMode").equals(name);
        Json.Obj named = first ? body.with("HostConfig", host.with("NetworkMode", network)) : body;
        boolean listed = endpoints.find(name).isPresent() || endpoints.find(network).isPresent();
        if (!several && !listed && !endpoints.isEmpty()) {
            // The engine takes only one network. The client connects the container to this later.
            return named;
        }
        // An inspection has the endpoint by the network's name, and may have its id as the mode.
        Json.Obj endpoint = endpoints.obj(endpoints.find(name).isPresent() ? name : network);
        Json.Obj placed = named.with("NetworkingConfig", Json.obj().with("EndpointsConfig",
                endpoints.without(name).with(network, addressed(endpoint, attached))));
        if (first && versioned && !several && attached.network().isOverlay()) {
            return placed.with("MacAddress", TaskNetwork.macAddress(attached.address()));
        }
        return placed;
    }

    /// Releases the addresses of containers on a network; on all if it is empty.
    private static void release(SwarmNode node, List<String> ids, String network) {
        if (!ids.isEmpty()) {
            node.router().ask(new RpcRequest.DetachContainers(ids, network));
        }
    }

    /// Releases the addresses of removed containers whose events are still to come, so that
    /// `docker network rm` can follow `docker rm`.
    void releaseRemoved() throws IOException {
        SwarmNode node = lifecycle.member().orElseThrow();
        List<String> removed = new ArrayList<>();
        if (!node.attachments().isEmpty()) {
            engine.docker().orElseThrow().networks().clean(NETWORK_MS, () -> {
                removed.addAll(node.attachments());
                removed.removeAll(present(List.copyOf(removed)));
            });
        }
        release(node, removed, "");
    }

    /// Returns the ids of the attached containers that the engine has.
    private List<String> present(List<String> ids) throws IOException {
        EngineAnswer listed =
                engine.engine().perform(new EngineCall.ListContainers(LABEL, "", ids));
        if (listed instanceof EngineAnswer.Failed failed) {
            throw new IOException(failed.message());
        }
        return ((EngineAnswer.Listed) listed).containers().stream().map(Container::attachment)
                .toList();
    }

    private static byte[] bytes(Json.Obj body) {
        return body.text().getBytes(StandardCharsets.UTF_8);
    }
}
