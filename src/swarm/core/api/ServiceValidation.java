package swarm.core.api;

import static swarm.core.api.Messages.when;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import swarm.core.model.Constraint;
import swarm.core.model.ContainerSpec;
import swarm.core.model.DataWait;
import swarm.core.model.EndpointSpec;
import swarm.core.model.FileReference;
import swarm.core.model.HostSettings;
import swarm.core.model.IpAddress;
import swarm.core.model.Mount;
import swarm.core.model.NetworkAttachment;
import swarm.core.model.PortConfig;
import swarm.core.model.Privileges;
import swarm.core.model.ResourceRequirements;
import swarm.core.model.Resources;
import swarm.core.model.RestartPolicy;
import swarm.core.model.Service;
import swarm.core.model.ServiceMode;
import swarm.core.model.ServiceSpec;
import swarm.core.model.Storage;
import swarm.core.model.TaskSpec;
import swarm.core.model.TemplateExpansion;
import swarm.core.model.UpdateConfig;
import swarm.core.store.View;

/// Refuses invalid service specs with Docker's messages, in the order of Docker's checks. The rules
/// for the spec alone come first, then those for the spec in the current state of the swarm. Errors
/// that only an engine can detect are left to the engine. (swarmkit manager/controlapi/service.go)
final class ServiceValidation {
    private static final String NAME = "[a-zA-Z0-9]([a-zA-Z0-9_-]*[a-zA-Z0-9])?";
    private static final int NAME_LENGTH_MAX = 63;
    private static final long MEMORY_MIN = 4L << 20;
    private static final long NANO_CPUS_MIN = 1_000_000;
    private static final long HEALTH_TIME_MIN_NS = 1_000_000;
    private static final String BASE64 = "[A-Za-z0-9+/]*={0,2}";

    private ServiceValidation() { }

    /// Returns the error for the first rule that the spec alone violates; empty if there is none.
    /// The last rules are not Docker's: they name the features that are not supported yet.
    static Optional<ApiResponse> validate(ServiceSpec spec) {
        TaskSpec task = spec.taskTemplate();
        return runtime(task).map(text -> ApiResponse.error(400, text))
                .or(() -> name(spec.name()).or(() -> resources(task)).or(() -> restart(task))
                        .map(GrpcCode.INVALID_ARGUMENT::error))
                .or(() -> constraints(task).map(GrpcCode.UNKNOWN::error))
                .or(() -> container(task.container()).or(() -> update(spec))
                        .or(() -> endpoint(spec)).map(GrpcCode.INVALID_ARGUMENT::error))
                .or(() -> notCarried(spec));
    }

    /// Returns the error for the first rule that the spec violates in this state of the swarm, if
    /// there is one. `before` is the service that gets the spec; empty for a new one.
    static Optional<ApiResponse> validate(View latestView, Optional<Service> before,
            ServiceSpec spec) {
        ContainerSpec container = spec.taskTemplate().container();
        return files(latestView, container.secrets())
                .or(() -> files(latestView, container.configs()))
                .or(() -> labels(before, spec))
                .map(GrpcCode.INVALID_ARGUMENT::error)
                .or(() -> TaskLimit.validate(latestView, before, spec))
                .or(() -> ServiceNetworks.broken(latestView, spec));
    }

    /// Earlier releases stored any value. A service may keep it, and roll back to it.
    private static Optional<String> labels(Optional<Service> before, ServiceSpec spec) {
        List<ServiceSpec> stored = before.stream().flatMap(service ->
                Stream.concat(Stream.of(service.spec()), service.previousSpec().stream())).toList();
        for (Map.Entry<String, String> label : spec.labels().entrySet()) {
            Optional<String> form = expected(label.getKey(), label.getValue());
            if (form.isPresent() && stored.stream()
                    .noneMatch(old -> old.labels().entrySet().contains(label))) {
                return Optional.of("invalid value \"" + label.getValue() + "\" of label "
                        + label.getKey() + ": use " + form.get());
            }
        }
        return when(spec.publishSubnet().isPresent() && attached(spec, NetworkAttachment.HOST),
                "label " + HostSettings.PUBLISH_ADDR + " has no effect on the network \"host\", "
                + "where the container chooses its addresses; remove one of the two");
    }

    private static Optional<String> expected(String label, String value) {
        return when(label.equals(DataWait.LABEL) && DataWait.parse(value).isEmpty(),
                "a duration such as 90s or 10m, or \"forever\"")
                .or(() -> when(label.equals(Storage.LABEL) && Storage.parse(value).isEmpty(),
                        "pinned, local, shared or none"))
                .or(() -> HostSettings.expected(label, value));
    }

    private static Optional<String> runtime(TaskSpec task) {
        return switch (task.runtime()) {
            case "", "container" -> when(task.containerSpec().isEmpty(),
                    "mismatched Runtime and *Spec fields");
            case "plugin" -> Optional.of("mismatched Runtime and *Spec fields");
            default -> Optional.of("unsupported runtime");
        };
    }

    /// An empty name is valid: the service gets a generated one.
    static Optional<String> name(String name) {
        return when(!name.isEmpty() && !name.matches(NAME),
                "name must be valid as a DNS name component")
                .or(() -> when(name.length() > NAME_LENGTH_MAX,
                        "name must be 63 characters or fewer"));
    }

    private static Optional<String> resources(TaskSpec task) {
        Optional<ResourceRequirements> given = task.resources();
        return given.flatMap(ResourceRequirements::limits)
                .flatMap(limit -> resources(limit.memoryBytes(), limit.nanoCpus()))
                .or(() -> given.flatMap(ResourceRequirements::reservations)
                        .flatMap((Resources r) -> resources(r.memoryBytes(), r.nanoCpus())))
                .or(() -> given.flatMap(ResourceRequirements::reservations)
                        .flatMap(ServiceValidation::generic))
                .or(() -> given.flatMap(ServiceValidation::swap));
    }

    /// A service reserves either a number of pieces or one by its name.
    private static Optional<String> generic(Resources reserved) {
        return reserved.genericResources().stream().filter(each ->
                each.namedResourceSpec().isPresent() == each.discreteResourceSpec().isPresent()
                || each.discreteResourceSpec().filter(some -> some.value() < 0).isPresent())
                .findFirst().map(wrong -> "invalid argument for resource " + wrong.kind());
    }

    private static Optional<String> resources(long memory, long nanoCpus) {
        return when(memory != 0 && memory < MEMORY_MIN,
                "invalid memory value " + memory + ": Must be at least 4MiB")
                .or(() -> when(nanoCpus != 0 && nanoCpus < NANO_CPUS_MIN, "invalid cpu value "
                        + BigDecimal.valueOf(nanoCpus, 9).stripTrailingZeros().toPlainString()
                        + ": Must be at least 0.001"));
    }

    /// The engine would reject each of these when it creates the container.
    private static Optional<String> swap(ResourceRequirements given) {
        boolean limited = given.limits().filter(limit -> limit.memoryBytes() > 0).isPresent();
        return when(given.swapBytes().isPresent() && !limited,
                "SwapBytes requires a memory limit (Limits.MemoryBytes)")
                .or(() -> when(given.swapBytes().filter(bytes -> bytes < -1).isPresent(),
                        "invalid SwapBytes: use -1 for unlimited swap"))
                .or(() -> when(given.memorySwappiness().filter(s -> s < 0 || s > 100).isPresent(),
                        "invalid MemorySwappiness: use 0 to 100"));
    }

    private static Optional<String> restart(TaskSpec task) {
        RestartPolicy restart = task.restart();
        return when(restart.delayNs() < 0, "TaskSpec: restart-delay cannot be negative")
                .or(() -> when(restart.windowNs() < 0,
                        "TaskSpec: restart-window cannot be negative"));
    }

    private static Optional<String> constraints(TaskSpec task) {
        Optional<String> wrong = Optional.empty();
        for (String text : task.constraints()) {
            wrong = wrong.or(() -> switch (Constraint.parse(text)) {
                case Constraint.Parsed.Valid _ -> Optional.empty();
                case Constraint.Parsed.Invalid(String message) -> Optional.of(message);
            });
        }
        return wrong;
    }

    /// Templates are expanded once to check them.
    private static Optional<String> container(ContainerSpec spec) {
        return switch (TemplateExpansion.of(spec)) {
            case TemplateExpansion.Invalid(String message) -> Optional.of(message);
            case TemplateExpansion.Expanded(ContainerSpec expanded) ->
                    image(expanded.image()).or(() -> mounts(expanded))
                            .or(() -> expanded.healthcheck().flatMap(ServiceValidation::health))
                            .or(() -> expanded.dnsConfig().flatMap(ServiceValidation::dns))
                            .or(() -> expanded.privileges().flatMap(Privileges::seccomp)
                                    .flatMap(ServiceValidation::seccomp))
                            .or(() -> when(spec.oomScoreAdj() < -1000 || spec.oomScoreAdj() > 1000,
                                    "invalid OomScoreAdj: use -1000 to 1000"))
                            .map(text -> "ContainerSpec: " + text);
        };
    }

    private static Optional<String> image(String image) {
        return when(image.isEmpty(), "image reference must be provided")
                .or(() -> when(!ImageReference.valid(image),
                        "\"" + image + "\" is not a valid repository/tag"));
    }

    private static Optional<String> mounts(ContainerSpec spec) {
        TreeSet<String> targets = new TreeSet<>();
        return spec.mounts().stream().map(Mount::target).filter(target -> !targets.add(target))
                .findFirst().map(target -> "duplicate mount point: " + target);
    }

    private static Optional<String> health(ContainerSpec.Healthcheck health) {
        return time("Interval", health.interval()).or(() -> time("Timeout", health.timeout()))
                .or(() -> time("StartPeriod", health.startPeriod()))
                .or(() -> time("StartInterval", health.startInterval()))
                .or(() -> when(health.retries() < 0,
                        "Retries in HealthConfig cannot be negative"));
    }

    private static Optional<String> time(String name, long ns) {
        return when(ns != 0 && ns < HEALTH_TIME_MIN_NS,
                name + " in HealthConfig cannot be less than 1ms");
    }

    /// Clients of API 1.52 and later parse each name server as an IP address. With one invalid
    /// service they cannot list any service.
    private static Optional<String> dns(ContainerSpec.DnsConfig dns) {
        return dns.nameservers().stream().filter(server -> IpAddress.parse(server).isEmpty())
                .findFirst().map(server -> "name server \"" + server + "\" is not an IP address");
    }

    /// The agent decodes the profile.
    private static Optional<String> seccomp(Privileges.Seccomp seccomp) {
        String profile = seccomp.profile();
        return when(profile.length() % 4 != 0 || !profile.matches(BASE64),
                "Seccomp.Profile is not in base 64");
    }

    private static Optional<String> update(ServiceSpec spec) {
        UpdateConfig update = spec.update();
        boolean job = switch (spec.modeOrReplicated()) {
            case ServiceMode.Replicated _, ServiceMode.Global _ -> false;
            case ServiceMode.ReplicatedJob _, ServiceMode.GlobalJob _ -> true;
        };
        return when(job && spec.updateConfig().isPresent(), "Jobs may not have an update config")
                .or(() -> when(update.delay() < 0, "TaskSpec: update-delay cannot be negative"))
                .or(() -> when(update.monitor() < 0,
                        "TaskSpec: update-monitor cannot be negative"))
                .or(() -> when(update.maxFailureRatio() < 0 || update.maxFailureRatio() > 1,
                        "TaskSpec: update-maxfailureratio cannot be less than 0 or bigger than 1"));
    }

    private static Optional<String> endpoint(ServiceSpec spec) {
        if (spec.taskTemplate().networks().stream().map(NetworkAttachment::target)
                .anyMatch(IngressNetwork::isMeantBy)) {
            return Optional.of("Service cannot be explicitly attached to the ingress network "
                    + "\"ingress\"");
        }
        EndpointSpec endpoint = spec.endpoint();
        boolean roundRobin = endpoint.mode().equals(Optional.of(EndpointSpec.Mode.DNSRR));
        TreeSet<String> published = new TreeSet<>();
        for (PortConfig port : endpoint.ports()) {
            if (roundRobin && !port.onHost()) {
                return Optional.of("EndpointSpec: port published with ingress mode can't be used "
                        + "with dnsrr mode");
            }
            if (port.publishedPort() != 0
                    && !published.add(port.publishedKey())) {
                return Optional.of("EndpointSpec: duplicate published ports provided");
            }
        }
        return Optional.empty();
    }

    private static boolean attached(ServiceSpec spec, String network) {
        return spec.taskTemplate().networks().stream()
                .anyMatch(attachment -> attachment.target().equals(network));
    }

    /// With the network `host` the engine ignores ports of mode host: the container listens there
    /// itself.
    private static Optional<ApiResponse> notCarried(ServiceSpec spec) {
        boolean sctp = spec.endpoint().ports().stream().anyMatch(port ->
                !port.onHost() && port.protocolOrTcp().equalsIgnoreCase("sctp"));
        boolean host = attached(spec, NetworkAttachment.HOST)
                && spec.endpoint().ports().stream().anyMatch(port -> !port.onHost());
        return when(host, "publishing a port in mode ingress with network \"host\" (use "
                        + "mode=host)")
                .or(() -> when(sctp, "publishing an SCTP port in mode ingress (use "
                        + "mode=host)"))
                .or(() -> spec.endpoint().ports().stream().map(PortConfig::protocolOrTcp)
                        .filter(protocol -> !protocol.matches("tcp|udp|sctp")).findFirst()
                        .map(protocol -> "the port protocol \"" + protocol + "\""))
                .map(Messages::notCarried);
    }

    /// The secrets and configs that the tasks have as files.
    private static Optional<String> files(View latestView, List<? extends FileReference> files) {
        TreeMap<String, String> targets = new TreeMap<>();
        List<String> missing = new ArrayList<>();
        for (FileReference file : files) {
            String word = Messages.lowerCase(file.kind());
            String target = file.file().map(FileReference.Target::name).orElse("");
            if (file.id().isEmpty() || file.name().isEmpty()) {
                return Optional.of("malformed " + word + " reference");
            }
            if (target.isEmpty()) {
                return Optional.of("malformed " + word + " reference, no target provided");
            }
            if (targets.containsKey(target)) {
                return Optional.of(word + " references '" + targets.get(target) + "' and '"
                        + file.name() + "' have a conflicting target: '" + target + "'");
            }
            targets.put(target, file.name());
            if (latestView.dependency(file.id()).filter(some -> some.kind() == file.kind()
                    && some.spec().name().equals(file.name())).isEmpty()) {
                missing.add(file.name());
            }
        }
        if (missing.isEmpty()) {
            return Optional.empty();
        }
        String noun = Messages.lowerCase(files.getFirst().kind());
        return Optional.of(noun + (missing.size() == 1 ? "" : "s") + " not found: "
                + String.join(", ", missing));
    }
}
