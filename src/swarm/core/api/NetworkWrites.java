package swarm.core.api;

import static swarm.core.api.Messages.when;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import swarm.core.model.DataPath;
import swarm.core.model.Ids;
import swarm.core.model.Network;
import swarm.core.model.Subnet;
import swarm.core.model.Version;
import swarm.core.scheduler.AddressAllocator;
import swarm.core.store.Change;
import swarm.core.store.Moment;
import swarm.core.store.View;
import swarm.json.Json;
import swarm.json.Unsupported;

/// Creates networks of the swarm. What they cannot do is refused by name. Options that no driver
/// for such networks knows have no effect, as with Docker. `encrypted` counts whatever its value,
/// as there. (swarmkit manager/controlapi/network.go)
final class NetworkWrites {
    /// Smaller subnets have no room for a gateway, a service and a few tasks.
    private static final int SUBNET_BITS_MAX = 29;
    private static final int SUBNET_BITS_MIN = 8;
    /// RFC 791 demands 68 bytes; the largest frames that network cards take have 9,000 and more.
    private static final String MTU = "6[89]|[7-9][0-9]|[1-9][0-9]{2,3}";
    /// The options that have an effect.
    private static final List<String> OPTIONS = List.of(Network.MTU_OPTION, Network.VXLAN_OPTION);
    private static final String DEFAULT = "default";
    /// Docker's engines have these by themselves.
    private static final List<String> PREDEFINED = List.of("bridge", DEFAULT, "docker_gwbridge",
            "host", "ingress", "none");

    private NetworkWrites() { }

    /// What tells whether a new network is the swarm's. All others are the engine's, which knows
    /// more fields.
    record Kind(String name, String driver, String scope) {
        boolean ofTheSwarm() {
            return driver.equals(NetworkApi.OVERLAY) || scope.equals(NetworkApi.SWARM);
        }
    }

    /// The body of `POST /networks/create`. (Docker's `NetworkCreateRequest`)
    @Unsupported("ConfigOnly")
    record Wanted(String name, String driver, String scope,
            Optional<Boolean> enableIPv4, boolean enableIPv6, Optional<AddressManagement> ipam,
            boolean internal, boolean attachable, boolean ingress, Optional<Source> configFrom,
            SortedMap<String, String> options, SortedMap<String, String> labels) {
        /// The subnet that the client asks for; no text if the managers are to choose.
        Range range() {
            return ipam.flatMap(given -> given.config().stream().findFirst())
                    .orElse(new Range("", "", ""));
        }

        String source() {
            return configFrom.map(Source::network).orElse("");
        }

        /// Without a driver the engine would choose `bridge`.
        Network.Driver driverWithOptions() {
            return new Network.Driver(driver.isEmpty() ? "bridge" : driver, options);
        }

        boolean isOverlay() {
            return driver.equals(NetworkApi.OVERLAY);
        }

        Network.Spec spec() {
            return new Network.Spec(name, labels, driverWithOptions(), internal, attachable,
                    NetworkApi.SWARM, isOverlay() && options.containsKey(Network.ENCRYPTED_OPTION),
                    isOverlay() ? Optional.empty() : Optional.of(new Network.NodeLocal(source())));
        }
    }

    /// The network of each engine that has the settings. (Docker's `ConfigReference`)
    record Source(String network) { }

    /// How addresses are assigned. The driver `default` has no options, and Docker ignores any.
    /// (Docker's `IPAM`)
    record AddressManagement(String driver, List<Range> config) { }

    /// One range of addresses. (Docker's `IPAMConfig`)
    @Unsupported("AuxiliaryAddresses")
    record Range(String subnet, String ipRange, String gateway) { }

    /// For a network of the engine the route only tells whether the swarm has its name: status 409,
    /// or 404.
    static Route create(ApiRequest request) {
        return RequestBody.read(request, Kind.class, kind -> kind.ofTheSwarm()
                ? RequestBody.read(request, Wanted.class, NetworkWrites::create)
                : new Route.Stale((view, _) -> checkName(kind.name(), view)));
    }

    private static ApiResponse checkName(String name, View view) {
        boolean taken = view.networkTable().named(name).stream()
                .anyMatch(network -> network.name().equals(name));
        return taken ? Messages.networkExists(name) : Messages.notFound("network", name);
    }

    private static Route create(Wanted wanted) {
        return new Route.Write((latestView, moment) -> broken(wanted)
                .or(() -> conflict(wanted, latestView)).<WriteResult>map(WriteResult.Refuse::new)
                .orElseGet(() -> wanted.isOverlay() ? createOverlay(wanted, latestView, moment)
                        : created(wanted, wanted.options(), List.of(), moment)));
    }

    /// The error for the first rule that a request breaks by itself.
    private static Optional<ApiResponse> broken(Wanted wanted) {
        Range range = wanted.range();
        return ServiceValidation.name(wanted.name())
                .or(() -> when(wanted.name().isEmpty(), "name must be provided"))
                .map(GrpcCode.INVALID_ARGUMENT::error)
                .or(() -> when(wanted.ingress(), IngressNetwork.irreplaceable()))
                .or(() -> unsupported(wanted).map(Messages::notCarried))
                .or(() -> when(!wanted.enableIPv4().orElse(true), ApiResponse.error(400,
                        "IPv4 cannot be disabled in a Swarm scoped network")))
                .or(() -> when(PREDEFINED.contains(wanted.name()), ApiResponse.error(403,
                        wanted.name() + " is a pre-defined network")))
                .or(() -> when(!wanted.isOverlay() && !range.subnet().isEmpty(),
                        ApiResponse.error(400, "cannot create network " + wanted.name() + ": all "
                        + "nodes would assign the same addresses; give each node its --subnet and "
                        + "--ip-range in a network with --config-only, and use --config-from")))
                .or(() -> OPTIONS.stream().filter(wanted.options()::containsKey).flatMap(option ->
                        broken(option, wanted.options().get(option)).stream()).findFirst())
                .or(() -> (range.subnet() + range.ipRange() + range.gateway()).isEmpty()
                        ? Optional.empty() : broken(range));
    }

    /// Returns the first feature of a request that is not supported.
    private static Optional<String> unsupported(Wanted wanted) {
        String ipam = wanted.ipam().map(AddressManagement::driver).orElse("");
        return when(List.of("host", "null").contains(wanted.driver()),
                "a network of the swarm with the driver \"" + wanted.driver() + "\"")
                .or(() -> when(wanted.isOverlay() && !wanted.source().isEmpty(),
                        "an overlay network with --config-from"))
                .or(() -> when(wanted.enableIPv6(), "IPv6 on a network of the swarm (--ipv6)"))
                .or(() -> when(wanted.ipam().filter(given -> given.config().size() > 1).isPresent(),
                        "a network of the swarm with several subnets"))
                .or(() -> when(!ipam.isEmpty() && !ipam.equals(DEFAULT),
                        "the address driver \"" + ipam + "\""));
    }

    private static Optional<ApiResponse> broken(String option, String value) {
        boolean size = option.equals(Network.MTU_OPTION);
        boolean valid = size ? value.matches(MTU)
                : value.matches("[1-9][0-9]{0,7}")
                        && Long.parseLong(value) <= AddressAllocator.VXLAN_ID_MAX;
        return when(!valid, ApiResponse.error(400,
                "invalid network option " + option + " \"" + value + "\": expected "
                + (size ? "68 to 9999 bytes"
                        : "a number from 1 to " + AddressAllocator.VXLAN_ID_MAX)));
    }

    private static Optional<ApiResponse> broken(Range range) {
        Optional<Subnet> subnet = Subnet.parse(range.subnet());
        if (subnet.isEmpty()) {
            return Optional.of(ApiResponse.error(500, "Invalid subnet " + range.subnet()
                    + " : invalid CIDR address: " + range.subnet()));
        }
        return flaw(subnet.get(), range).map(flaw -> ApiResponse.error(400,
                "invalid network config:\ninvalid subnet " + range.subnet() + ": " + flaw));
    }

    /// Returns what is wrong with a range whose subnet could be parsed.
    private static Optional<String> flaw(Subnet subnet, Range range) {
        if (!subnet.toString().equals(range.subnet())) {
            return Optional.of("it should be " + subnet);
        }
        if (subnet.bits() > SUBNET_BITS_MAX || subnet.bits() < SUBNET_BITS_MIN) {
            return Optional.of("the prefix must have " + SUBNET_BITS_MIN + " to " + SUBNET_BITS_MAX
                    + " bits");
        }
        if (subnet.reserved().isPresent()) {
            return Optional.of("the addresses " + subnet.reserved().get()
                    + " are reserved; choose another --subnet");
        }
        if (!range.ipRange().isEmpty() && Subnet.parse(range.ipRange())
                .filter(part -> part.bits() >= subnet.bits() && part.overlaps(subnet)).isEmpty()) {
            return Optional.of("the --ip-range " + range.ipRange() + " is not a part of it");
        }
        return when(!range.gateway().isEmpty() && !subnet.hasHost(range.gateway()),
                "it has no host " + range.gateway() + " for the gateway");
    }

    /// The error if the name, the tunnel's number or the subnet is in use. Departs: Docker takes
    /// such a number or subnet, and the network is never ready.
    private static Optional<ApiResponse> conflict(Wanted wanted, View latestView) {
        if (!latestView.networkTable().named(wanted.name()).isEmpty()) {
            return Optional.of(Messages.networkExists(wanted.name()));
        }
        AddressAllocator allocator = new AddressAllocator(latestView);
        String vxlanId = wanted.options().getOrDefault(Network.VXLAN_OPTION, "");
        if (!vxlanId.isEmpty()
                && latestView.allocations().toUnusedVxlanId(Long.parseLong(vxlanId)) > 0) {
            return Optional.of(ApiResponse.error(400, "cannot create network " + wanted.name()
                    + ": another network has the VXLAN id " + vxlanId + "; choose another --opt "
                    + Network.VXLAN_OPTION));
        }
        Optional<Subnet> subnet = Subnet.parse(wanted.range().subnet());
        return subnet.flatMap(asked -> latestView.allocations().networkIn(asked)
                        .map(network -> "network " + network.name() + " (" + network.subnet() + ")")
                        .or(() -> allocator.nodeSubnets().stream()
                                .filter(asked::overlaps).findFirst()
                                .map(used -> used + ", which a node of the swarm is in")))
                .map(other -> ApiResponse.error(400, "cannot create network " + wanted.name()
                        + ": subnet " + subnet.get() + " overlaps " + other
                        + "; choose another --subnet"));
    }

    private static WriteResult createOverlay(Wanted wanted, View latestView, Moment moment) {
        AddressAllocator allocator = new AddressAllocator(latestView);
        Optional<Subnet> subnet = Subnet.parse(wanted.range().subnet()).or(allocator::subnet);
        if (subnet.isEmpty()) {
            return new WriteResult.Refuse(ApiResponse.error(400, "cannot create network "
                    + wanted.name() + ": the swarm's address pool is used up; choose a --subnet"));
        }
        String gateway = wanted.range().gateway().isEmpty() ? subnet.get().address(1)
                : wanted.range().gateway();
        Network.AddressRange range = new Network.AddressRange(subnet.get().toString(),
                Subnet.parse(wanted.range().ipRange()).map(Subnet::toString).orElse(""), gateway);
        TreeMap<String, String> options = new TreeMap<>(wanted.options());
        options.computeIfAbsent(Network.VXLAN_OPTION, _ -> Long.toString(allocator.vxlanId()));
        latestView.nodes().stream().filter(node -> !node.left())
                .flatMap(node -> node.description().dataPath().stream()).map(DataPath::mtu)
                .filter(mtu -> mtu > 0 && mtu < Network.ETHERNET_MTU).min(Long::compare)
                .ifPresent(mtu -> options.putIfAbsent(Network.MTU_OPTION, mtu.toString()));
        return created(wanted, options, List.of(range), moment);
    }

    private static WriteResult created(Wanted wanted, SortedMap<String, String> options,
            List<Network.AddressRange> ranges, Moment moment) {
        String id = Ids.random(moment.random());
        return new WriteResult.Propose(List.of(new Change.Create(new Network(id, Version.NONE,
                moment.wallClock(), moment.wallClock(), wanted.spec(),
                new Network.Driver(wanted.driverWithOptions().name(), options),
                new Network.AddressRanges(new Network.Driver(DEFAULT, new TreeMap<>()), ranges),
                List.of()))), ApiResponse.json(201, Json.obj().with("Id", id).with("Warning", "")));
    }
}
