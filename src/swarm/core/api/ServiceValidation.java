package swarm.core.api;

import static swarm.core.api.ApiException.refuseIf;
import static swarm.core.api.ApiException.unsupportedIf;
import static swarm.core.api.GrpcCode.INVALID_ARGUMENT;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import swarm.core.model.Constraint;
import swarm.core.model.ContainerSpec;
import swarm.core.model.DataWait;
import swarm.core.model.EndpointSpec;
import swarm.core.model.FileReference;
import swarm.core.model.HostSettings;
import swarm.core.model.ImageReference;
import swarm.core.model.IpAddress;
import swarm.core.model.Mount;
import swarm.core.model.NameResolution;
import swarm.core.model.NetworkAttachment;
import swarm.core.model.PortConfig;
import swarm.core.model.Privileges;
import swarm.core.model.ResourceRequirements;
import swarm.core.model.Resources;
import swarm.core.model.Service;
import swarm.core.model.ServiceLabels;
import swarm.core.model.ServiceMode;
import swarm.core.model.ServiceSpec;
import swarm.core.model.Storage;
import swarm.core.model.TaskSpec;
import swarm.core.model.TemplateExpansion;
import swarm.core.model.UpdateConfig;
import swarm.core.store.Totals;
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
    private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/]*={0,2}");
    /// Above real use and below the number that exhausts a manager's memory, so that a typing error
    /// in `service scale` is refused at once.
    private static final long TASKS_MAX = 100_000;

    private ServiceValidation() { }

    /// Checks the spec alone. The last rules are not Docker's: they name the features that are not
    /// supported yet.
    static void check(ServiceSpec spec) throws ApiException {
        TaskSpec task = spec.taskTemplate();
        refuseIf(!List.of("", "container", "plugin").contains(task.runtime()), 400,
                "unsupported runtime");
        refuseIf(task.runtime().equals("plugin") || task.containerSpec().isEmpty(), 400,
                "mismatched Runtime and *Spec fields");
        checkName(spec.name());
        if (task.resources().isPresent()) {
            checkResources(task.resources().get());
        }
        invalidIf(task.restart().delayNs() < 0, "TaskSpec: restart-delay cannot be negative");
        invalidIf(task.restart().windowNs() < 0, "TaskSpec: restart-window cannot be negative");
        for (String text : task.constraints()) {
            if (Constraint.parse(text) instanceof Constraint.Parsed.Invalid(String message)) {
                throw GrpcCode.UNKNOWN.exception(message);
            }
        }
        switch (TemplateExpansion.of(task.container())) {
            case TemplateExpansion.Invalid(String why) -> throw INVALID_ARGUMENT.exception(why);
            case TemplateExpansion.Expanded(ContainerSpec expanded) -> checkContainer(expanded);
        }
        checkUpdate(spec);
        checkEndpoint(spec);
        checkSupported(spec);
    }

    /// Checks the spec in this state of the swarm. `before` is the service that gets the spec;
    /// empty for a new one.
    static void check(View latestView, Optional<Service> before, ServiceSpec spec)
            throws ApiException {
        checkFiles(latestView, "secret", spec.taskTemplate().container().secrets());
        checkFiles(latestView, "config", spec.taskTemplate().container().configs());
        checkLabels(before, spec);
        checkTaskLimit(latestView, before, spec);
        ServiceNetworks.check(latestView, spec);
    }

    private static void invalidIf(boolean broken, String message) throws ApiException {
        refuseIf(broken, INVALID_ARGUMENT, message);
    }

    /// An empty name is valid: the service gets a generated one.
    static void checkName(String name) throws ApiException {
        invalidIf(!name.isEmpty() && !name.matches(NAME),
                "name must be valid as a DNS name component");
        invalidIf(name.length() > NAME_LENGTH_MAX, "name must be 63 characters or fewer");
    }

    private static void checkResources(ResourceRequirements given) throws ApiException {
        if (given.limits().isPresent()) {
            checkAmounts(given.limits().get().memoryBytes(), given.limits().get().nanoCpus());
        }
        if (given.reservations().isPresent()) {
            checkReservations(given.reservations().get());
        }
        // The engine would reject each of these when it creates the container.
        boolean limited = given.limits().filter(limit -> limit.memoryBytes() > 0).isPresent();
        invalidIf(given.swapBytes().isPresent() && !limited,
                "SwapBytes requires a memory limit (Limits.MemoryBytes)");
        invalidIf(given.swapBytes().filter(bytes -> bytes < -1).isPresent(),
                "invalid SwapBytes: use -1 for unlimited swap");
        invalidIf(given.memorySwappiness().filter(s -> s < 0 || s > 100).isPresent(),
                "invalid MemorySwappiness: use 0 to 100");
    }

    /// A service reserves either a number of pieces of a generic resource or one by its name.
    private static void checkReservations(Resources reserved) throws ApiException {
        checkAmounts(reserved.memoryBytes(), reserved.nanoCpus());
        for (var one : reserved.genericResources()) {
            invalidIf(one.namedResourceSpec().isPresent() == one.discreteResourceSpec().isPresent()
                    || one.discreteResourceSpec().filter(some -> some.value() < 0).isPresent(),
                    "invalid argument for resource " + one.kind());
        }
    }

    private static void checkAmounts(long memory, long nanoCpus) throws ApiException {
        invalidIf(memory != 0 && memory < MEMORY_MIN,
                "invalid memory value " + memory + ": Must be at least 4MiB");
        invalidIf(nanoCpus != 0 && nanoCpus < NANO_CPUS_MIN, "invalid cpu value "
                + BigDecimal.valueOf(nanoCpus, 9).stripTrailingZeros().toPlainString()
                + ": Must be at least 0.001");
    }

    private static void checkContainer(ContainerSpec spec) throws ApiException {
        invalidIf(spec.image().isEmpty(), "ContainerSpec: image reference must be provided");
        invalidIf(!ImageReference.valid(spec.image()),
                "ContainerSpec: \"" + spec.image() + "\" is not a valid repository/tag");
        TreeSet<String> targets = new TreeSet<>();
        for (Mount mount : spec.mounts()) {
            invalidIf(!targets.add(mount.target()),
                    "ContainerSpec: duplicate mount point: " + mount.target());
        }
        if (spec.healthcheck().isPresent()) {
            checkHealth(spec.healthcheck().get());
        }
        // Clients of API 1.52 and later cannot list any service if one has such a name server.
        for (String server : spec.dnsConfig().map(dns -> dns.nameservers()).orElse(List.of())) {
            invalidIf(IpAddress.parse(server).isEmpty(),
                    "ContainerSpec: name server \"" + server + "\" is not an IP address");
        }
        // The agent decodes the profile.
        String profile = spec.privileges().flatMap(Privileges::seccomp)
                .map(Privileges.Seccomp::profile).orElse("");
        invalidIf(profile.length() % 4 != 0 || !BASE64.matcher(profile).matches(),
                "ContainerSpec: Seccomp.Profile is not in base 64");
        invalidIf(spec.oomScoreAdj() < -1000 || spec.oomScoreAdj() > 1000,
                "ContainerSpec: invalid OomScoreAdj: use -1000 to 1000");
    }

    private static void checkHealth(ContainerSpec.Healthcheck check) throws ApiException {
        checkTime("Interval", check.interval());
        checkTime("Timeout", check.timeout());
        checkTime("StartPeriod", check.startPeriod());
        checkTime("StartInterval", check.startInterval());
        invalidIf(check.retries() < 0, "ContainerSpec: Retries in HealthConfig cannot be negative");
    }

    private static void checkTime(String name, long ns) throws ApiException {
        invalidIf(ns != 0 && ns < HEALTH_TIME_MIN_NS,
                "ContainerSpec: " + name + " in HealthConfig cannot be less than 1ms");
    }

    static boolean isJob(ServiceSpec spec) {
        return switch (spec.modeOrReplicated()) {
            case ServiceMode.Replicated _, ServiceMode.Global _ -> false;
            case ServiceMode.ReplicatedJob _, ServiceMode.GlobalJob _ -> true;
        };
    }

    private static void checkUpdate(ServiceSpec spec) throws ApiException {
        UpdateConfig update = spec.update();
        invalidIf(isJob(spec) && spec.updateConfig().isPresent(),
                "Jobs may not have an update config");
        invalidIf(update.delay() < 0, "TaskSpec: update-delay cannot be negative");
        invalidIf(update.monitor() < 0, "TaskSpec: update-monitor cannot be negative");
        invalidIf(update.maxFailureRatio() < 0 || update.maxFailureRatio() > 1,
                "TaskSpec: update-maxfailureratio cannot be less than 0 or bigger than 1");
    }

    private static void checkEndpoint(ServiceSpec spec) throws ApiException {
        invalidIf(networks(spec).anyMatch(IngressNetwork::isMeantBy),
                "Service cannot be explicitly attached to the ingress network \"ingress\"");
        boolean roundRobin = spec.endpoint().mode().equals(Optional.of(EndpointSpec.Mode.DNSRR));
        TreeSet<String> published = new TreeSet<>();
        for (PortConfig port : spec.endpoint().ports()) {
            invalidIf(roundRobin && !port.onHost(),
                    "EndpointSpec: port published with ingress mode can't be used with dnsrr mode");
            invalidIf(port.publishedPort() != 0 && !published.add(port.publishedKey()),
                    "EndpointSpec: duplicate published ports provided");
        }
    }

    private static Stream<String> networks(ServiceSpec spec) {
        return spec.taskTemplate().networks().stream().map(NetworkAttachment::target);
    }

    /// With the network `host` the engine ignores ports of mode host: the container listens there
    /// itself.
    private static void checkSupported(ServiceSpec spec) throws ApiException {
        List<PortConfig> ports = spec.endpoint().ports();
        for (PortConfig port : ports) {
            unsupportedIf(!port.onHost() && networks(spec).anyMatch(NetworkAttachment.HOST::equals),
                    "publishing a port in mode ingress with network \"host\" (use mode=host)");
            unsupportedIf(!port.onHost() && port.protocolOrTcp().equalsIgnoreCase("sctp"),
                    "publishing an SCTP port in mode ingress (use mode=host)");
        }
        for (PortConfig port : ports) {
            unsupportedIf(!port.protocolOrTcp().matches("tcp|udp|sctp"),
                    "the port protocol \"" + port.protocolOrTcp() + "\"");
        }
    }

    /// Checks the secrets or the configs that the tasks have as files.
    private static void checkFiles(View latestView, String kind,
            List<? extends FileReference> files) throws ApiException {
        TreeMap<String, String> targets = new TreeMap<>();
        List<String> missing = new ArrayList<>();
        String malformed = "malformed " + kind + " reference";
        for (FileReference file : files) {
            String target = file.file().map(FileReference.Target::name).orElse("");
            invalidIf(file.id().isEmpty() || file.name().isEmpty(), malformed);
            invalidIf(target.isEmpty(), malformed + ", no target provided");
            invalidIf(targets.containsKey(target), kind + " references '" + targets.get(target)
                    + "' and '" + file.name() + "' have a conflicting target: '" + target + "'");
            targets.put(target, file.name());
            if (latestView.dependency(file.id()).filter(some -> some.kind() == file.kind()
                    && some.spec().name().equals(file.name())).isEmpty()) {
                missing.add(file.name());
            }
        }
        invalidIf(!missing.isEmpty(), kind + (missing.size() == 1 ? "" : "s") + " not found: "
                + String.join(", ", missing));
    }

    /// Earlier releases stored any value. A service may keep it, and roll back to it.
    private static void checkLabels(Optional<Service> before, ServiceSpec spec)
            throws ApiException {
        List<ServiceSpec> stored = before.stream().flatMap(service ->
                Stream.concat(Stream.of(service.spec()), service.previousSpec().stream())).toList();
        for (Map.Entry<String, String> label : spec.labels().entrySet()) {
            Optional<String> form = expected(label.getKey(), label.getValue());
            if (form.isPresent() && stored.stream()
                    .noneMatch(old -> old.labels().entrySet().contains(label))) {
                throw INVALID_ARGUMENT.exception("invalid value \"" + label.getValue()
                        + "\" of label " + label.getKey() + ": use " + form.get());
            }
        }
        checkContainerLabels(stored, spec);
        invalidIf(spec.publishSubnet().isPresent()
                && networks(spec).anyMatch(NetworkAttachment.HOST::equals),
                "label " + HostSettings.PUBLISH_ADDR + " has no effect on the network \"host\", "
                + "where the container chooses its addresses; remove one of the two");
    }

    /// Refuses one of our labels that only the containers get, unless a `stored` spec has it there.
    private static void checkContainerLabels(List<ServiceSpec> stored, ServiceSpec spec)
            throws ApiException {
        Map<String, String> labels = spec.taskTemplate().container().labels();
        for (String name : ServiceLabels.misplaced(spec.labels().keySet(), labels.keySet())) {
            boolean isStored = stored.stream().map(old -> old.taskTemplate().container().labels())
                    .anyMatch(old -> labels.get(name).equals(old.get(name)));
            invalidIf(!isStored, "label " + name + " has no effect on a container; give it to the "
                    + "service, with --label or under deploy.labels");
        }
    }

    /// Returns the form that a label's value must have; empty if the value is valid.
    private static Optional<String> expected(String label, String value) {
        if (label.equals(DataWait.LABEL) && DataWait.parse(value).isEmpty()) {
            return Optional.of("a duration such as 90s or 10m, or \"forever\"");
        }
        if (label.equals(Storage.LABEL) && Storage.parse(value).isEmpty()) {
            return Optional.of("pinned, local, shared or none");
        }
        if (label.equals(NameResolution.LABEL) && !value.equals(NameResolution.ALWAYS)) {
            return Optional.of("\"always\", or remove the label");
        }
        return HostSettings.expected(label, value);
    }

    /// Refuses more tasks than the service had if the swarm would exceed its limit.
    private static void checkTaskLimit(View view, Optional<Service> before, ServiceSpec after)
            throws ApiException {
        long wanted = tasks(view, after);
        long now = before.map(service -> tasks(view, service.spec())).orElse(0L);
        long others = view.totals().tasks(view.nodes().size()) - now;
        invalidIf(wanted > now && others + wanted > TASKS_MAX, "cannot run that many tasks: a "
                + "swarm runs at most " + TASKS_MAX + ", and its other services have " + others
                + "; ask for fewer replicas");
    }

    private static long tasks(View view, ServiceSpec spec) {
        return Totals.of(spec, 0).tasks(view.nodes().size());
    }
}
