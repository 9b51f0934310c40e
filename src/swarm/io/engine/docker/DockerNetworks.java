package swarm.io.engine.docker;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.stream.Stream;
import swarm.core.engine.Container;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall;
import swarm.core.model.Network;
import swarm.core.model.Subnet;
import swarm.core.model.TaskNetwork;
import swarm.http.Request;
import swarm.http.Timeouts;
import swarm.json.Json;
import swarm.runtime.IoAction;
import swarm.runtime.IoSupplier;

/// The networks of the swarm in a Docker engine: each is an ordinary network of the same name,
/// made with the first container that needs it and removed after the last. That of an overlay
/// network is a bridge.
///
/// An engine lets go of a network that only created containers have, which then cannot start. So
/// containers are made by [#create] or [#createTask], which keep their networks.
public final class DockerNetworks implements AutoCloseable {
    private static final Timeouts CALL = new Timeouts(2_000, 30_000, 10_000);

    /// The API version since which a create can name several networks, 1.44.
    private static final int SEVERAL_NETWORKS = 44;

    /// Clouds route all of 10.0.0.0/8. Managers avoid that for new networks, but a host that has
    /// such a route must still run the networks from before.
    private static final int WHOLE_POOL_BITS = 8;

    /// Enough that the networks of one stack seldom wait for each other.
    private static final int NAME_LOCKS = 64;

    private final DockerApi api;
    private final IdLabels ids;
    private final NetworkIds networkIds;
    private final HardwareAddresses hardwareAddresses;
    private final ResolverFiles resolvers;
    private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock();
    private final Object[] nameLocks = Stream.generate(Object::new).limit(NAME_LOCKS).toArray();
    /// The networks of the tasks that are being created, by name, once for each task.
    private final Queue<String> reserved = new ConcurrentLinkedQueue<>();
    /// Whether `sweep` was called since the networks were last listed for it.
    private final AtomicBoolean sweepDue = new AtomicBoolean();

    DockerNetworks(DockerApi api, IdLabels ids) {
        this.api = api;
        this.ids = ids;
        this.networkIds = new NetworkIds(api);
        this.hardwareAddresses = new HardwareAddresses(api, networkIds);
        this.resolvers = new ResolverFiles(api, networkIds);
    }

    public NetworkIds ids() {
        return networkIds;
    }

    /// Gives a user's container what the engine does not give it for its overlay networks: the
    /// hardware addresses by which other nodes reach it, and the swarm's name server. The container
    /// is as listed or inspected.
    public void adjust(Json.Obj container) throws IOException {
        hardwareAddresses.correct(container);
        resolvers.adjust(container);
    }

    /// Like [#adjust] for a task's container, which has all else from its creation.
    void adjustTask(Json.Obj container) throws IOException {
        resolvers.adjustTask(container);
    }

    @Override public void close() {
        resolvers.close();
    }

    /// Runs the creation of a container. Meanwhile no network is removed.
    public <T> T create(IoSupplier<T> container) throws IOException {
        lock.readLock().lock();
        try {
            return container.get();
        } finally {
            lock.readLock().unlock();
        }
    }

    /// Runs the creation of a task's container, and keeps its networks. Others can be removed,
    /// because a creation can hang for as long as a volume does, and their subnets may be needed.
    <T> T createTask(List<EngineCall.Endpoint> endpoints, IoSupplier<T> container)
            throws IOException {
        List<String> names = endpoints.stream().map(each -> each.network().name()).toList();
        create(() -> reserved.addAll(names));
        try {
            return container.get();
        } finally {
            names.forEach(reserved::remove);
        }
    }

    /// Makes a network that is not there yet; returns the failure if it cannot be made. One of the
    /// same name that was removed from the swarm goes as soon as its containers have.
    ///
    /// Calls for one name take turns. An engine does not show a network that it is still creating,
    /// and would refuse its subnet, or create a second network of that name.
    public Optional<EngineAnswer.Failed> ensure(Network network) throws IOException {
        synchronized (nameLocks[Math.floorMod(network.name().hashCode(), NAME_LOCKS)]) {
            Json.Obj there = find(network.name());
            if (isCopy(there, network)) {
                return Optional.empty();
            }
            if (!there.str("Name").isEmpty()) {
                if (there.obj("Labels").str(Network.LABEL).isEmpty()) {
                    return refused(network, "this node has a network of its own by that name");
                }
                delete(there.str("Id"));
            }
            return network.isOverlay() ? makeBridge(network) : makeLocal(network);
        }
    }

    private Optional<EngineAnswer.Failed> makeBridge(Network network) throws IOException {
        for (Map.Entry<String, String> host : HostSubnets.all().entrySet()) {
            if (Subnet.parse(host.getKey()).filter(network.subnet()::overlaps)
                    .filter(its -> its.bits() > WHOLE_POOL_BITS).isPresent()) {
                return refused(network, "its subnet " + network.subnet() + " overlaps "
                        + host.getKey() + " of this node's " + host.getValue());
            }
        }
        EngineResponse made = api.post(CALL, "/networks/create", bridge(network));
        // Another daemon of this engine may have needed it at the same moment.
        return made.status() == 201 || isCopy(find(network.name()), network) ? Optional.empty()
                : Optional.of(new EngineAnswer.Failed(EngineAnswer.Cause.UNAVAILABLE,
                        "network " + network.name() + ": " + made.message()));
    }

    /// An engine refuses labels beside `ConfigFrom`, so the settings of that network are copied.
    /// One at a time, because networks with the same configuration share the name of its probe.
    private synchronized Optional<EngineAnswer.Failed> makeLocal(Network network)
            throws IOException {
        String source = network.spec().nodeLocal().orElseThrow().configFrom();
        Json.Obj config = source.isEmpty() ? Json.obj() : find(source);
        if (!source.isEmpty() && !config.bool("ConfigOnly")) {
            return refused(network, "this node has no configuration network " + source
                    + "; create it there with `docker network create --config-only`");
        }
        if (!source.isEmpty() && config.obj("IPAM").arr("Config").isEmpty()) {
            EngineResponse probe = probe(config, network.driverState().name());
            if (probe.status() != 200) {
                return refused(network, probe.message());
            }
            config = config.with("IPAM", probe.object("Id").obj("IPAM"));
        }
        Json.Obj options = config.obj("Options");
        for (Map.Entry<String, String> option : network.driverState().options().entrySet()) {
            options = options.with(option.getKey(), option.getValue());
        }
        EngineResponse made = api.post(CALL, "/networks/create",
                json(network, network.driverState().name()).with("Options", options)
                .with("EnableIPv6", config.bool("EnableIPv6"))
                .with("IPAM", config.find("IPAM").orElse(Json.NULL)));
        return made.status() == 201 || isCopy(find(network.name()), network) ? Optional.empty()
                : refused(network, made.message());
    }

    /// Returns the inspection of a temporary network made from a configuration network, or the
    /// refusal. Docker 29 shows only ranges that are allocated, and so none of a configuration.
    /// (moby daemon/network.go, `buildIPAMResources`)
    private EngineResponse probe(Json.Obj config, String driver) throws IOException {
        String name = "swarm-probe-" + config.str("Id");
        // A daemon that was killed may have left one.
        delete(name);
        try {
            EngineResponse made = api.post(CALL, "/networks/create", Json.obj().with("Name", name)
                    .with("Driver", driver)
                    .with("ConfigFrom", Json.obj().with("Network", config.str("Name"))));
            return made.status() == 201 ? api.ask("/networks/" + name) : made;
        } finally {
            delete(name);
        }
    }

    /// Returns the engine's network of this name; an empty object if there is none.
    private Json.Obj find(String name) throws IOException {
        Json.Obj found = api.ask("/networks/" + Request.escaped(name)).found().asObj();
        return found.str("Name").equals(name) ? found : Json.obj();
    }

    private static boolean isCopy(Json.Obj there, Network network) {
        return there.obj("Labels").str(Network.LABEL).equals(network.id());
    }

    private static Optional<EngineAnswer.Failed> refused(Network network, String why) {
        return Optional.of(new EngineAnswer.Failed(EngineAnswer.Cause.REFUSED,
                "cannot create network " + network.name() + ": " + why));
    }

    /// Returns the body of `POST /networks/create` for the bridge of a network.
    private static Json.Obj bridge(Network network) {
        Json.Obj range = Json.obj().with("Subnet", network.subnet().toString())
                .with("Gateway", network.gateway());
        Optional<Subnet> own = network.engineRange();
        return json(network, "bridge").with("EnableIPv6", false)
                .with("IPAM", Json.obj().with("Config", new Json.Arr(List.of(own.isEmpty() ? range
                        : range.with("IPRange", own.get().toString())))))
                .with("Options", fixedOptions().with(Network.BRIDGE_OPTION, network.bridge())
                        .with(Network.MTU_OPTION, Long.toString(network.mtu())));
    }

    /// Returns the options that the engine would otherwise take from its `default-network-opts`.
    /// In Docker's swarm those reach neither an overlay network nor `docker_gwbridge`. (moby
    /// daemon/network.go, `createNetwork`)
    private static Json.Obj fixedOptions() {
        return Json.obj().with("com.docker.network.enable_ipv4", "true")
                .with("com.docker.network.enable_ipv6", "false")
                .with("com.docker.network.bridge.enable_icc", "true")
                .with("com.docker.network.bridge.enable_ip_masquerade", "true")
                .with("com.docker.network.bridge.gateway_mode_ipv4", "nat")
                .with("com.docker.network.bridge.host_binding_ipv4", "0.0.0.0")
                .with("com.docker.network.bridge.inhibit_ipv4", "false");
    }

    private static Json.Obj json(Network network, String driver) {
        return Json.obj().with("Name", network.name()).with("Driver", driver)
                .with("CheckDuplicate", true).with("Internal", network.spec().internal())
                .with("Labels",
                        Json.obj(network.spec().labels()).with(Network.LABEL, network.id()));
    }

    /// Returns a container's settings by the names of the networks that its create can name.
    Json.Obj firstEndpoints(EngineCall.ContainerRequest request) throws IOException {
        if (request.networks().isEmpty()) {
            return Json.obj();
        }
        Json.Obj endpoints = endpoints(request);
        String first = endpoints.members().keySet().iterator().next();
        return atOnce() ? endpoints : Json.obj().with(first, endpoints.obj(first));
    }

    /// Connects a new container to the networks that its create could not name. One that cannot be
    /// on all of them is removed.
    EngineAnswer connected(EngineAnswer.Created created, EngineCall.ContainerRequest request)
            throws IOException {
        String container = created.containerId();
        List<Map.Entry<String, Json>> rest = request.networks().isEmpty() || atOnce() ? List.of()
                : endpoints(request).members().entrySet().stream().skip(1).toList();
        for (Map.Entry<String, Json> each : rest) {
            EngineResponse connected =
                    api.post(CALL, "/networks/" + Request.escaped(each.getKey()) + "/connect",
                            Json.obj().with("Container", container)
                            .with("EndpointConfig", each.getValue()));
            if (connected.status() != 200) {
                api.call(CALL, "DELETE", "/containers/" + container + "?force=1");
                return connected.asRefusal();
            }
        }
        if (request.networks().stream().anyMatch(each -> each.network().spec().internal())) {
            Json.Obj inspected = api.ask("/containers/" + container + "/json").found().asObj();
            adjustTask(inspected);
            return resolvers.advice(inspected).map(created::withProblem).orElse(created);
        }
        return created;
    }

    /// Returns whether a create can name several networks in this version of the API.
    public static boolean severalAtOnce(String apiVersion) {
        return Integer.parseInt(apiVersion.substring(apiVersion.indexOf('.') + 1))
                >= SEVERAL_NETWORKS;
    }

    /// Whether a create can name several networks. Then it must, with the hardware addresses that
    /// the other nodes expect: such engines choose another one for a later connection.
    private boolean atOnce() throws IOException {
        return api.since(SEVERAL_NETWORKS);
    }

    /// By network name, the container's address and names there. The network of the node's own is
    /// the last, and leaves both to the engine.
    private Json.Obj endpoints(EngineCall.ContainerRequest request) throws IOException {
        Json.Obj endpoints = Json.obj();
        for (EngineCall.Endpoint each : request.networks()) {
            endpoints = endpoints.with(each.network().name(), addressed(
                    Json.obj().with("Aliases", Json.arr(each.aliases()))
                    .with("DriverOpts", Json.obj(each.driverOpts())), each.address(), atOnce()));
        }
        return request.network().equals(EngineCall.ContainerRequest.DEFAULT_NETWORK) ? endpoints
                : endpoints.with(request.network(), Json.obj());
    }

    /// Returns the settings of a container on a network with its address there, unless that is "".
    public static Json.Obj addressed(Json.Obj endpoint, String address, boolean withMac) {
        Json.Obj at = endpoint.with("IPAMConfig", Json.obj().with("IPv4Address", address));
        return address.isEmpty() ? endpoint
                : withMac ? at.with("MacAddress", TaskNetwork.macAddress(address)) : at;
    }

    /// Cleans up, unless containers are being created, or others clean up, for all of `waitMs`.
    public void clean(long waitMs, IoAction cleaning) throws IOException {
        try {
            if (!lock.writeLock().tryLock(waitMs, TimeUnit.MILLISECONDS)) {
                return;
            }
        } catch (InterruptedException e) {
            throw new InterruptedIOException("interrupted while containers were created");
        }
        try {
            cleaning.run();
        } finally {
            lock.writeLock().unlock();
        }
    }

    /// Removes the networks that no container has, also none that was never started. A sweep in
    /// progress is repeated instead, because it may have missed the caller's change.
    void sweep() throws IOException {
        sweepDue.set(true);
        clean(0, () -> {
            // The creation of a container does not wait for a repetition.
            while (!lock.hasQueuedThreads() && sweepDue.getAndSet(false)) {
                removeUnused();
            }
        });
    }

    private void removeUnused() throws IOException {
        // Before the list of containers, which shows a container once its reservation has ended.
        TreeSet<String> used = new TreeSet<>(reserved);
        List<Json.Obj> idle =
                networkIds.copies(Json.obj().with("dangling", Json.arr(List.of("true"))));
        if (idle.isEmpty()) {
            return;
        }
        EngineResponse users = users(idle);
        if (users.status() != 200) {
            return;
        }
        for (Json user : users.json().asArr()) {
            used.addAll(user.asObj().obj("NetworkSettings").obj("Networks").members().keySet());
        }
        for (Json.Obj network : idle) {
            if (!used.contains(network.str("Name"))) {
                delete(network.str("Id"));
            }
        }
    }

    /// Takes the containers with these [Container#attachment] ids off the networks.
    public void disconnect(List<String> attachments) throws IOException {
        for (Json.Obj network : networkIds.copies(Json.obj())) {
            for (Json user : users(List.of(network)).json().asArr()) {
                Container container = ids.listed(user.asObj());
                if (attachments.contains(container.attachment())) {
                    api.post(CALL, "/networks/" + network.str("Id") + "/disconnect",
                            Json.obj().with("Container", container.id()).with("Force", true));
                    resolvers.reset(container.id());
                }
            }
        }
    }

    /// Returns the id of the engine's default bridge; empty if it has none, or does not show it.
    /// The API has no other sign of a restart: an engine makes this network again at each start,
    /// unless live-restore has kept containers.
    String defaultBridgeId() throws IOException {
        EngineResponse found =
                list("/networks?filters=", Json.obj().with("type", Json.arr(List.of("builtin"))));
        return found.status() != 200 ? "" : found.found().asArr().stream().map(Json::asObj)
                .filter(network -> network.str("Name").equals("bridge"))
                .map(network -> network.str("Id")).findFirst().orElse("");
    }

    /// Lists the containers that have any of these networks.
    private EngineResponse users(List<Json.Obj> networks) throws IOException {
        List<String> names = networks.stream().map(network -> network.str("Name")).toList();
        return list("/containers/json?all=1&filters=",
                Json.obj().with("network", Json.arr(names)));
    }

    /// A list of networks waits for the starts in progress, which is long on a small host.
    private EngineResponse list(String target, Json.Obj filters) throws IOException {
        return api.call(CALL, "GET", target + Request.escaped(filters.text()));
    }

    /// A network that is still in use is refused, and stays.
    private void delete(String id) throws IOException {
        api.call(CALL, "DELETE", "/networks/" + id);
    }
}
