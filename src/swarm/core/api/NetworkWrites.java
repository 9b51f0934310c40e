package swarm.core.api;

import static swarm.core.api.ApiException.refuseIf;
import static swarm.core.api.ApiException.unsupportedIf;
import static swarm.core.api.GrpcCode.INVALID_ARGUMENT;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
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
    static Route create(ApiRequest request) throws ApiException {
        Kind kind = RequestBody.read(request, Kind.class);
        if (!kind.ofTheSwarm()) {
            return new Route.Stale((view, _) -> checkName(kind.name(), view));
        }
        Wanted wanted = RequestBody.read(request, Wanted.class);
        return Route.write((latestView, moment) -> {
            check(wanted);
            checkUnused(wanted, latestView);
            return wanted.isOverlay() ? createOverlay(wanted, latestView, moment)
                    : created(wanted, wanted.options(), List.of(), moment);
        });
    }

    private static ApiResponse checkName(String name, View view) {
        boolean taken = view.networkTable().named(name).stream()
                .anyMatch(network -> network.name().equals(name));
        return taken ? Messages.networkExists(name) : Messages.notFound("network", name);
    }

    /// Checks the rules that a request can break by itself.
    private static void check(Wanted wanted) throws ApiException {
        Range range = wanted.range();
        ServiceValidation.checkName(wanted.name());
        refuseIf(wanted.name().isEmpty(), INVALID_ARGUMENT, "name must be provided");
        refuseIf(wanted.ingress(), 501, IngressNetwork.IRREPLACEABLE);
        checkSupported(wanted);
        refuseIf(!wanted.enableIPv4().orElse(true), 400,
                "IPv4 cannot be disabled in a Swarm scoped network");
        refuseIf(PREDEFINED.contains(wanted.name()), 403,
                wanted.name() + " is a pre-defined network");
        if (!wanted.isOverlay() && !range.subnet().isEmpty()) {
            throw cannotCreate(wanted, "all nodes would assign the same addresses; give each node "
                    + "its --subnet and --ip-range in a network with --config-only, and use "
                    + "--config-from");
        }
        checkOption(wanted, Network.MTU_OPTION, mtu -> mtu.matches(MTU), "68 to 9999 bytes");
        checkOption(wanted, Network.VXLAN_OPTION, id -> id.matches("[1-9][0-9]{0,7}")
                && Long.parseLong(id) <= AddressAllocator.VXLAN_ID_MAX,
                "a number from 1 to " + AddressAllocator.VXLAN_ID_MAX);
        if (!(range.subnet() + range.ipRange() + range.gateway()).isEmpty()) {
            check(range);
        }
    }

    private static void checkSupported(Wanted wanted) throws ApiException {
        unsupportedIf(List.of("host", "null").contains(wanted.driver()),
                "a network of the swarm with the driver \"" + wanted.driver() + "\"");
        unsupportedIf(wanted.isOverlay() && !wanted.source().isEmpty(),
                "an overlay network with --config-from");
        unsupportedIf(wanted.enableIPv6(), "IPv6 on a network of the swarm (--ipv6)");
        unsupportedIf(wanted.ipam().filter(given -> given.config().size() > 1).isPresent(),
                "a network of the swarm with several subnets");
        String ipam = wanted.ipam().map(AddressManagement::driver).orElse("");
        unsupportedIf(!ipam.isEmpty() && !ipam.equals(DEFAULT),
                "the address driver \"" + ipam + "\"");
    }

    private static void checkOption(Wanted wanted, String option, Predicate<String> valid,
            String expected) throws ApiException {
        String value = wanted.options().getOrDefault(option, "");
        refuseIf(wanted.options().containsKey(option) && !valid.test(value), 400,
                "invalid network option " + option + " \"" + value + "\": expected " + expected);
    }

    private static void check(Range range) throws ApiException {
        String text = range.subnet();
        Subnet subnet = Subnet.parse(text).orElseThrow(() -> new ApiException(500,
                "Invalid subnet " + text + " : invalid CIDR address: " + text));
        String invalid = "invalid network config:\ninvalid subnet " + text + ": ";
        refuseIf(!subnet.toString().equals(text), 400, invalid + "it should be " + subnet);
        refuseIf(subnet.bits() > SUBNET_BITS_MAX || subnet.bits() < SUBNET_BITS_MIN, 400, invalid
                + "the prefix must have " + SUBNET_BITS_MIN + " to " + SUBNET_BITS_MAX + " bits");
        if (subnet.reserved().isPresent()) {
            throw new ApiException(400, invalid + "the addresses " + subnet.reserved().get()
                    + " are reserved; choose another --subnet");
        }
        refuseIf(!range.ipRange().isEmpty() && Subnet.parse(range.ipRange())
                .filter(part -> part.bits() >= subnet.bits() && part.overlaps(subnet)).isEmpty(),
                400, invalid + "the --ip-range " + range.ipRange() + " is not a part of it");
        refuseIf(!range.gateway().isEmpty() && !subnet.hasHost(range.gateway()), 400,
                invalid + "it has no host " + range.gateway() + " for the gateway");
    }

    /// Refuses a name, a tunnel's number or a subnet that is in use. Departs: Docker takes such a
    /// number or subnet, and the network is never ready.
    private static void checkUnused(Wanted wanted, View latestView) throws ApiException {
        if (!latestView.networkTable().named(wanted.name()).isEmpty()) {
            throw new ApiException(Messages.networkExists(wanted.name()));
        }
        String vxlanId = wanted.options().getOrDefault(Network.VXLAN_OPTION, "");
        if (!vxlanId.isEmpty()
                && latestView.allocations().toUnusedVxlanId(Long.parseLong(vxlanId)) > 0) {
            throw cannotCreate(wanted, "another network has the VXLAN id " + vxlanId
                    + "; choose another --opt " + Network.VXLAN_OPTION);
        }
        Optional<Subnet> subnet = Subnet.parse(wanted.range().subnet());
        Optional<String> other = subnet.flatMap(asked -> overlapping(asked, latestView));
        if (other.isPresent()) {
            throw cannotCreate(wanted, "subnet " + subnet.get() + " overlaps " + other.get()
                    + "; choose another --subnet");
        }
    }

    private static Optional<String> overlapping(Subnet subnet, View latestView) {
        return latestView.allocations().networkIn(subnet)
                .map(network -> "network " + network.name() + " (" + network.subnet() + ")")
                .or(() -> new AddressAllocator(latestView).nodeSubnets().stream()
                        .filter(subnet::overlaps).findFirst()
                        .map(used -> used + ", which a node of the swarm is in"));
    }

    private static ApiException cannotCreate(Wanted wanted, String cause) {
        return new ApiException(400, "cannot create network " + wanted.name() + ": " + cause);
    }

    private static WriteResult.Propose createOverlay(Wanted wanted, View latestView, Moment moment)
            throws ApiException {
        AddressAllocator allocator = new AddressAllocator(latestView);
        Subnet subnet = Subnet.parse(wanted.range().subnet()).or(allocator::subnet)
                .orElseThrow(() -> cannotCreate(wanted,
                        "the swarm's address pool is used up; choose a --subnet"));
        String gateway = wanted.range().gateway().isEmpty() ? subnet.address(1)
                : wanted.range().gateway();
        Network.AddressRange range = new Network.AddressRange(subnet.toString(),
                Subnet.parse(wanted.range().ipRange()).map(Subnet::toString).orElse(""), gateway);
        TreeMap<String, String> options = new TreeMap<>(wanted.options());
        options.computeIfAbsent(Network.VXLAN_OPTION, _ -> Long.toString(allocator.vxlanId()));
        latestView.nodes().stream().filter(node -> !node.left())
                .flatMap(node -> node.description().dataPath().stream()).map(DataPath::mtu)
                .filter(mtu -> mtu > 0 && mtu < Network.ETHERNET_MTU).min(Long::compare)
                .ifPresent(mtu -> options.putIfAbsent(Network.MTU_OPTION, mtu.toString()));
        return created(wanted, options, List.of(range), moment);
    }

    private static WriteResult.Propose created(Wanted wanted, SortedMap<String, String> options,
            List<Network.AddressRange> ranges, Moment moment) {
        String id = Ids.random(moment.random());
        return new WriteResult.Propose(List.of(new Change.Create(new Network(id, Version.NONE,
                moment.wallClock(), moment.wallClock(), wanted.spec(),
                new Network.Driver(wanted.driverWithOptions().name(), options),
                new Network.AddressRanges(new Network.Driver(DEFAULT, new TreeMap<>()), ranges),
                List.of()))), ApiResponse.json(201, Json.obj().with("Id", id).with("Warning", "")));
    }
}
