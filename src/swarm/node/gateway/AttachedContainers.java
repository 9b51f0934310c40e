package swarm.node.gateway;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import swarm.core.api.ApiRequest;
import swarm.core.api.ApiResponse;
import swarm.core.api.ApiRouter;
import swarm.core.engine.Container;
import swarm.core.engine.EngineAnswer;
import swarm.core.model.ContainerSpec;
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

/// Containers that users create on attachable networks of the swarm, with `docker run --network` on
/// any node. The managers assign the address. The agent releases it when the container is removed.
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
        boolean there = container.obj("NetworkSettings").obj("Networks").find(name).isPresent();
        return parts[parts.length - 1].equals("disconnect")
                ? disconnect(container, network, name, body)
                : there || container.str("Id").isEmpty() ? change(name, "connect", body)
                : connect(container, name, body);
    }

    private Json.Obj inspect(String container) throws IOException {
        return Json.parseOrNull(engine.ask("GET",
                "/containers/" + Request.escaped(container) + "/json").body()).asObj();
    }

    private ApiResponse disconnect(Json.Obj container, Json.Obj network, String name,
            Json.Obj body) throws IOException {
        String id = id(container);
        ApiResponse done = change(name, "disconnect", body);
        if (done.status() == 200 && !id.isEmpty() && !network.str("Id").isEmpty()) {
            release(lifecycle.member().orElseThrow(), List.of(id), network.str("Id"));
        }
        return done;
    }

    /// Connects a container that was created on another network of the swarm. It has the swarm's
    /// name server, which no other container can get any more. A worker does not know which
    /// networks there are, so the managers are asked for an address first.
    private ApiResponse connect(Json.Obj container, String name, Json.Obj body)
            throws IOException {
        SwarmNode node = lifecycle.member().orElseThrow();
        boolean served = !id(container).isEmpty();
        String id = served ? id(container) : lifecycle.newId();
        Json.Obj endpoint = body.obj("EndpointConfig");
        List<String> names = names(container.str("Name").replaceFirst("/", ""),
                container.obj("Config"), endpoint);
        ApiResponse answer = attach(node, name, new Network.Attachment(id, node.state().node(),
                endpoint.obj("IPAMConfig").str("IPv4Address"), names, List.of()));
        if (answer.status() != 200) {
            return answer;
        }
        TaskNetwork attached = read(answer);
        ApiResponse done = served ? connect(node, attached, body)
                : ApiResponse.error(501, "cannot connect container " + body.str("Container")
                        + " to network " + name + ": a container gets the name server of the swarm "
                        + "when it is created; create it with --network " + name
                        + ", or in a Compose file give the network priority 1");
        if (done.status() != 200) {
            release(node, List.of(id), attached.network().id());
        }
        return done;
    }

    private ApiResponse connect(SwarmNode node, TaskNetwork attached, Json.Obj body)
            throws IOException {
        DockerNetworks bridges = engine.docker().orElseThrow().networks();
        return bridges.create(() -> {
            Optional<EngineAnswer.Failed> failed = bridges.ensure(attached.network());
            if (failed.isPresent()) {
                return ApiResponse.error(500, failed.get().message());
            }
            node.awaitNetwork(attached.network().id(), Time.now() + NETWORK_MS);
            ApiResponse done = change(attached.network().name(), "connect",
                    body.with("EndpointConfig", addressed(body.obj("EndpointConfig"), attached)));
            bridges.correctHardwareAddresses(inspect(body.str("Container")));
            return done;
        });
    }

    /// The id by which the managers know a container; empty if it was created on no network of the
    /// swarm.
    private String id(Json.Obj container) throws IOException {
        return container.isEmpty() ? "" : engine.docker().orElseThrow().idLabels()
                .inspected(container).labels().getOrDefault(LABEL, "");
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
        Json.Obj body = Json.parseOrNull(request.body()).asObj();
        String id = lifecycle.newId();
        String name = request.value("name").isEmpty() ? id : request.value("name");
        List<Network> attached = new ArrayList<>();
        for (String network : member.isEmpty() ? List.<String>of() : networks(body)) {
            if (engine.hasOwnNetwork(network)) {
                continue;
            }
            Json.Obj endpoint = body.obj("NetworkingConfig").obj("EndpointsConfig").obj(network);
            ApiResponse answer = attach(member.get(), network, new Network.Attachment(id,
                    member.get().state().node(), endpoint.obj("IPAMConfig").str("IPv4Address"),
                    names(name, body, endpoint), texts(body.obj("HostConfig").arr("Dns"))));
            if (answer.status() == 200) {
                attached.add(read(answer).network());
            }
            Optional<ApiResponse> refused = answer.status() != 200 ? Optional.of(answer)
                    : bridges.ensure(read(answer).network())
                            .map(failed -> ApiResponse.error(500, failed.message()));
            if (refused.isPresent()) {
                release(member.get(), attached.isEmpty() ? List.of() : List.of(id), "");
                return refused.get();
            }
            member.get().awaitNetwork(attached.getLast().id(), Time.now() + NETWORK_MS);
            body = configured(body, network, read(answer), original)
                    .with("Labels", body.obj("Labels").with(LABEL, id));
        }
        ApiResponse created = engine.ask(original,
                attached.isEmpty() ? request.body() : bytes(withResolver(body, attached)));
        if (created.status() != 201 && !attached.isEmpty()) {
            release(member.orElseThrow(), List.of(id), "");
        }
        return created.status() < 400 ? created
                : ApiRouter.replaceEngineError(created.body()).orElse(created);
    }

    /// Returns the networks that the container is to be on, by name or id.
    private static List<String> networks(Json.Obj body) {
        TreeSet<String> names = new TreeSet<>(
                body.obj("NetworkingConfig").obj("EndpointsConfig").members().keySet());
        names.add(body.obj("HostConfig").str("NetworkMode"));
        return names.stream().filter(name -> !OWN.contains(name)
                && !name.startsWith("container:")).toList();
    }

    /// Returns a container's name, its aliases on a network, and its host name.
    private static List<String> names(String name, Json.Obj config, Json.Obj endpoint) {
        List<String> names = new ArrayList<>(List.of(name));
        names.addAll(texts(endpoint.arr("Aliases")));
        names.add(config.str("Hostname"));
        return names.stream().filter(its -> !its.isEmpty()).toList();
    }

    private static List<String> texts(List<Json> values) {
        return values.stream().map(Json::asStr).toList();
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

    /// Returns the settings of a container on a network with its address there.
    private Json.Obj addressed(Json.Obj endpoint, TaskNetwork attached) {
        Json.Obj at = endpoint.with("IPAMConfig",
                Json.obj().with("IPv4Address", attached.address()));
        return !DockerNetworks.severalAtOnce(engine.apiVersion()) ? at
                : at.with("MacAddress", TaskNetwork.macAddress(attached.address()));
    }

    /// Returns the body of the request with the container's addresses on a network. In older
    /// versions of the API only the first network has a hardware address, at the top of the body.
    private Json.Obj configured(Json.Obj body, String name, TaskNetwork attached,
            Request original) {
        Json.Obj host = body.obj("HostConfig");
        Json.Obj endpoints = body.obj("NetworkingConfig").obj("EndpointsConfig");
        String network = attached.network().name();
        Json.Obj placed = body.with("NetworkingConfig", Json.obj().with("EndpointsConfig",
                endpoints.without(name).with(network, addressed(endpoints.obj(name), attached))));
        if (!host.str("NetworkMode").equals(name)) {
            return placed;
        }
        Matcher version = VERSION.matcher(original.path());
        Json.Obj first = placed.with("HostConfig", host.with("NetworkMode", network));
        return !version.lookingAt() || DockerNetworks.severalAtOnce(version.group(1)) ? first
                : first.with("MacAddress", TaskNetwork.macAddress(attached.address()));
    }

    /// Returns the body of the request with the name server of the swarm.
    private static Json.Obj withResolver(Json.Obj body, List<Network> networks) {
        Json.Obj host = body.obj("HostConfig");
        ResolverSettings settings = new ResolverSettings(networks, new ContainerSpec.DnsConfig(
                texts(host.arr("Dns")), List.of(), texts(host.arr("DnsOptions"))));
        List<String> env = new ArrayList<>(texts(body.arr("Env")));
        env.addAll(settings.environment(env));
        return body.with("Env", Json.arr(env)).with("HostConfig", host
                .with("Dns", Json.arr(settings.config().nameservers()))
                .with("DnsOptions", Json.arr(settings.config().options())));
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
                removed.removeAll(present());
            });
        }
        release(node, removed, "");
    }

    /// Returns the ids of the containers that the engine has.
    private TreeSet<String> present() throws IOException {
        if (engine.engine().stopped()) {
            throw new IOException("the engine was stopped");
        }
        ApiResponse listed = engine.ask("GET", "/containers/json?all=1&filters="
                + Request.escaped(Json.obj().with("label", Json.arr(List.of(LABEL))).text()));
        if (listed.status() != 200) {
            throw new IOException(listed.message());
        }
        TreeSet<String> present = new TreeSet<>();
        for (Json container : parsedList(listed.body())) {
            present.add(engine.docker().orElseThrow().idLabels().listed(container.asObj())
                    .labels().getOrDefault(LABEL, ""));
        }
        return present;
    }

    private static byte[] bytes(Json.Obj body) {
        return body.text().getBytes(StandardCharsets.UTF_8);
    }

    private static List<Json> parsedList(byte[] body) throws IOException {
        try {
            return Json.parse(body).asArr();
        } catch (JsonException e) {
            throw new IOException("the engine's answer is not JSON", e);
        }
    }
}
