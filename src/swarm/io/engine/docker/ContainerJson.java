package swarm.io.engine.docker;

import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import swarm.core.engine.Container;
import swarm.core.engine.DeclaredVolumes;
import swarm.core.engine.EngineCall;
import swarm.core.model.ContainerSpec;
import swarm.core.model.HostSettings;
import swarm.core.model.Mount;
import swarm.core.model.PortAddresses;
import swarm.core.model.PortConfig;
import swarm.core.model.ResourceRequirements;
import swarm.core.model.TaskSpec;
import swarm.core.model.TaskSpec.LogDriver;
import swarm.http.HttpReader;
import swarm.io.engine.TmpfsFiles;
import swarm.json.Json;
import swarm.json.JsonView;
import swarm.json.RecordCodec;
import swarm.json.WriteEmpty;

/// Converts containers to and from the JSON of Docker's API: the body of a create request, as
/// Docker's own executor builds it for a task, and the results of inspect and list.
final class ContainerJson {
    private static final List<String> ANYWHERE = List.of("", "0.0.0.0", "::");

    /// The body of POST /containers/create. Empty fields use the defaults of
    /// the image and the engine. Departs: Docker sets no `stopTimeout`, so an engine that shuts
    /// down kills its tasks after ten seconds.
    record Body(String image, SortedMap<String, String> labels, List<String> env, boolean tty,
            boolean openStdin, boolean stdinOnce, String hostname, String user, String workingDir,
            String stopSignal, @WriteEmpty long stopTimeout, List<String> entrypoint,
            List<String> cmd, Optional<ContainerSpec.Healthcheck> healthcheck,
            SortedMap<String, Exposed> exposedPorts, HostConfig hostConfig) { }

    /// The settings that concern the host.
    record HostConfig(String networkMode, boolean readonlyRootfs, List<Mount> mounts,
            List<String> binds,
            List<ContainerSpec.Ulimit> ulimits, String isolation, List<String> capAdd,
            List<String> capDrop, List<String> securityOpt, List<String> groupAdd,
            List<String> extraHosts,
            SortedMap<String, String> sysctls, List<String> dns, List<String> dnsSearch,
            List<String> dnsOptions, Optional<Boolean> init,
            SortedMap<String, List<Binding>> portBindings, long nanoCpus, long memory,
            long memorySwap, Optional<Long> memorySwappiness, long pidsLimit,
            Optional<LogConfig> logConfig, List<HostSettings.Device> devices, boolean privileged,
            long shmSize, long oomScoreAdj, List<CdiDevices.Request> deviceRequests) { }

    /// The value for a port that the container exposes. It has no fields.
    record Exposed() { }

    /// The host address and port to bind. An empty address means all interfaces, an
    /// empty port any free one.
    record Binding(@WriteEmpty String hostIp, @WriteEmpty String hostPort) { }

    /// The log driver and its options.
    record LogConfig(String type, SortedMap<String, String> config) {
        /// The end of the output of `service run` is kept for `service logs`, if its client dies.
        static LogConfig of(TaskSpec.LogDriver driver) {
            if (!driver.isClient()) {
                return new LogConfig(driver.name(), driver.options());
            }
            TreeMap<String, String> small = new TreeMap<>();
            small.put("max-size", "1m");
            small.put("max-file", "2");
            small.put("compress", "false");
            small.put("mode", "non-blocking");
            return new LogConfig("local", small);
        }
    }

    /// The parts of a create request that depend on this node.
    ///
    /// @param image         the engine's name for the task's image
    /// @param files         the directory with the container's secrets and configs
    /// @param labelled      whether these need a label of SELinux for this container. The engine
    ///                      adds it only to mounts in the short form
    /// @param hostAddresses the addresses at which ports of mode host are bound
    /// @param endpoints     the container's settings by the names of its first networks
    /// @param access        the container's mounts and groups, with those for the daemon's socket
    record Local(String image, Path files, boolean labelled, List<String> hostAddresses,
            Json.Obj endpoints, SharedSocket.Access access) { }

    private ContainerJson() { }

    /// Returns the whole body of POST /containers/create.
    static Json.Obj create(EngineCall.ContainerRequest request, Local local,
            DeclaredVolumes volumes) {
        SortedMap<String, String> labels = volumes.addedTo(request.labels());
        ContainerSpec spec = request.spec();
        TreeMap<String, Exposed> exposed = new TreeMap<>();
        request.hostPorts().forEach(port -> exposed.put(port.targetKey(), new Exposed()));
        boolean hasClient = request.logDriver().filter(LogDriver::isClient).isPresent();
        Json.Obj body = RecordCodec.toJson(new Body(local.image(), labels, spec.env(),
                spec.tty(), spec.openStdin() || hasClient, hasClient, spec.hostname(), spec.user(),
                spec.dir(), spec.stopSignal(), seconds(spec.graceNs()), spec.command(), spec.args(),
                spec.healthcheck(), exposed, hostConfig(request, local)), JsonView.API).asObj();
        return local.endpoints().isEmpty() ? body : body.with("NetworkingConfig",
                Json.obj().with("EndpointsConfig", local.endpoints()));
    }

    private static SortedMap<String, List<Binding>> bindings(EngineCall.ContainerRequest request,
            List<String> hostAddresses) {
        TreeMap<String, List<Binding>> bindings = new TreeMap<>();
        for (PortConfig port : request.hostPorts()) {
            for (String address : port.onHost() ? hostAddresses : List.of(request.address())) {
                bindings.computeIfAbsent(port.targetKey(), _ -> new ArrayList<>())
                        .add(binding(address, port));
            }
        }
        return bindings;
    }

    private static HostConfig hostConfig(EngineCall.ContainerRequest request, Local local) {
        ContainerSpec spec = request.spec();
        List<Mount> mounts = new ArrayList<>(local.access().mounts());
        List<String> binds = new ArrayList<>();
        for (EngineCall.ContainerFile file : request.files()) {
            String source = TmpfsFiles.at(local.files(), file).toString();
            if (local.labelled()) {
                binds.add(source + ":" + file.path() + ":ro,Z");
            } else {
                mounts.add(Mount.readOnlyBind(source, file.path()));
            }
        }
        ContainerSpec.DnsConfig dns = spec.dnsConfig().orElse(
                new ContainerSpec.DnsConfig(List.of(), List.of(), List.of()));
        ResourceRequirements.Limit limit = request.resources()
                .flatMap(ResourceRequirements::limits)
                .orElse(new ResourceRequirements.Limit(0, 0, 0));
        long swap = request.resources().flatMap(ResourceRequirements::swapBytes)
                .map(bytes -> bytes < 0 ? bytes : limit.memoryBytes() + bytes).orElse(0L);
        String network = local.endpoints().members().keySet().stream().findFirst()
                .orElse(request.network());
        return new HostConfig(network, spec.readOnly(), mounts, binds, spec.ulimits(),
                spec.isolation().equals("default") ? "" : spec.isolation(), spec.capabilityAdd(),
                spec.capabilityDrop(), spec.privileges().map(SecurityOptions::of).orElse(List.of()),
                local.access().groups(),
                spec.hosts().stream().map(ContainerJson::extra).toList(), spec.sysctls(),
                dns.nameservers(), dns.search(), dns.options(), spec.init(),
                bindings(request, local.hostAddresses()), limit.nanoCpus(), limit.memoryBytes(),
                swap, request.resources().flatMap(ResourceRequirements::memorySwappiness),
                Math.max(0, limit.pids()),
                request.logDriver().map(LogConfig::of),
                request.host().deviceFiles(), request.host().privileged(),
                request.host().shmBytes(), spec.oomScoreAdj(), CdiDevices.requests(request.host()));
    }

    /// Converts a grace period to the engine's whole seconds.
    static long seconds(long graceNs) {
        return Math.ceilDiv(graceNs, 1_000_000_000);
    }

    /// A range of one port, or an address without a port, marks the binding as one for the other
    /// nodes. A port of mode host at an address therefore asks for a free port with 0.
    private static Binding binding(String address, PortConfig port) {
        boolean unnamed = port.publishedPort() == 0 && (!port.onHost() || address.isEmpty());
        String number = Long.toString(port.publishedPort());
        return new Binding(address, unnamed ? "" : port.onHost() ? number : number + "-" + number);
    }

    /// Converts `IP name`, the format of a spec, to `name:IP`, that of a container.
    private static String extra(String host) {
        int blank = host.indexOf(' ');
        return blank < 0 ? host
                : host.substring(blank + 1).strip() + ":" + host.substring(0, blank);
    }

    /// Converts the result of GET /containers/{id}/json.
    static Container inspected(Json.Obj said) {
        Json.Obj state = said.obj("State");
        return new Container(said.str("Id"), name(said.str("Name")),
                said.obj("Config").textsByKey("Labels"), state(state.str("Status")),
                state.num("Pid"), state.num("ExitCode"), state.bool("OOMKilled"),
                state.str("Error"), ContainerHealth.of(said),
                ports(said.obj("NetworkSettings").obj("Ports"),
                        said.obj("HostConfig").obj("PortBindings")), addresses(said),
                volumes(said), ContainerHealth.output(state));
    }

    /// Converts the actor of a `die` event. Its attributes include the container's labels.
    static Container died(Json.Obj actor) {
        Json.Obj said = actor.obj("Attributes");
        return new Container(actor.str("ID"), said.str("name"), actor.textsByKey("Attributes"),
                Container.State.EXITED, 0, HttpReader.number(said.str("exitCode"), 10), false, "",
                Optional.empty(), List.of());
    }

    private static List<String> volumes(Json.Obj said) {
        return said.arr("Mounts").stream().map(Json::asObj)
                .map(mount -> new Mount(named(Mount.Type.values(), mount.str("Type")),
                        mount.str(mount.str("Name").isEmpty() ? "Source" : "Name"),
                        mount.str("Destination"), !mount.bool("RW"), "", Optional.empty(),
                        Optional.empty(), Optional.empty()))
                .flatMap(mount -> mount.dataSource().stream()).toList();
    }

    private static Optional<PortAddresses> addresses(Json.Obj said) {
        Json.Obj asked = said.obj("HostConfig").obj("PortBindings");
        return said.obj("NetworkSettings").obj("Ports").members().entrySet().stream()
                .flatMap(port -> port.getValue().asArr().stream().map(Json::asObj)
                        .filter(bound -> forNodes(asked.arr(port.getKey()), bound))).findFirst()
                .map(bound -> new PortAddresses(bound.str("HostIp"), ContainerAddress.of(said)))
                .filter(both -> !both.container().isEmpty());
    }

    /// Converts one container of GET /containers/json. It has no exit code, times or error, and
    /// health only if it may be bad, as in "Up 2 hours (unhealthy)".
    static Container listed(Json.Obj said) {
        List<Json> names = said.arr("Names");
        return new Container(said.str("Id"), names.isEmpty() ? "" : name(names.getFirst().asStr()),
                said.textsByKey("Labels"), state(said.str("State")), 0, 0, false, "",
                said.str("Status").contains("(unhealthy)")
                ? Optional.of(Container.Health.UNHEALTHY) : Optional.empty(), List.of(),
                Optional.empty(), volumes(said), "");
    }

    private static String name(String withSlash) {
        return withSlash.startsWith("/") ? withSlash.substring(1) : withSlash;
    }

    private static Container.State state(String word) {
        return named(Container.State.values(), word).orElse(Container.State.CREATED);
    }

    private static <E extends Enum<E>> Optional<E> named(E[] all, String word) {
        return Arrays.stream(all).filter(each -> each.name().equalsIgnoreCase(word)).findFirst();
    }

    /// Parses a time. Docker uses the year 1 for "never".
    static Optional<Instant> time(String text) {
        try {
            return text.isEmpty() || text.startsWith("0001-") ? Optional.empty()
                    : Optional.of(Instant.parse(text));
        } catch (DateTimeParseException garbled) {
            return Optional.empty();
        }
    }

    /// Returns the container's bound ports. A port bound for both IPv4 and IPv6 appears once.
    private static List<PortConfig> ports(Json.Obj said, Json.Obj asked) {
        List<PortConfig> ports = new ArrayList<>();
        for (Map.Entry<String, Json> port : said.members().entrySet()) {
            int slash = port.getKey().indexOf('/');
            List<Json> bindings = asked.arr(port.getKey());
            for (Json bound : slash < 0 ? List.<Json>of() : port.getValue().asArr()) {
                PortConfig shown = new PortConfig("", port.getKey().substring(slash + 1),
                        number(port.getKey().substring(0, slash)),
                        number(bound.asObj().str("HostPort")),
                        Optional.of(forNodes(bindings, bound.asObj())
                                ? PortConfig.PublishMode.INGRESS : PortConfig.PublishMode.HOST));
                if (!ports.contains(shown)) {
                    ports.add(shown);
                }
            }
        }
        return ports;
    }

    /// Returns whether a bound port is for the other nodes, which publish it (mode ingress). The
    /// request for such a port is marked, see [#binding]. It is bound on all interfaces if none has
    /// this node's address.
    private static boolean forNodes(List<Json> bindings, Json.Obj bound) {
        boolean anywhere = ANYWHERE.contains(bound.str("HostIp"));
        List<Json.Obj> all = bindings.stream().map(Json::asObj)
                .filter(asked -> anywhere || asked.str("HostIp").equals(bound.str("HostIp")))
                .toList();
        List<String> numbers = all.stream().map(asked -> asked.str("HostPort")).toList();
        boolean requested = all.stream().anyMatch(asked -> asked.str("HostPort").isEmpty()
                && !asked.str("HostIp").isEmpty());
        String number = bound.str("HostPort");
        return numbers.contains(number + "-" + number) || !numbers.contains(number)
                && (requested || !anywhere && !numbers.contains("0"));
    }

    /// Returns 0 if the text is not a number.
    private static long number(String digits) {
        return Math.max(0, HttpReader.number(digits, 10));
    }
}
