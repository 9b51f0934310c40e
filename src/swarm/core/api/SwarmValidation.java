package swarm.core.api;

import static swarm.core.api.Messages.when;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import swarm.core.model.ClusterSpec;
import swarm.core.model.IpAddress;
import swarm.core.model.Subnet;

/// Refuses invalid swarm settings, `init` and `join` requests, with Docker's messages. Checks that
/// need the machine's own addresses are left to the node.
/// (swarmkit manager/controlapi/cluster.go, Docker's daemon/cluster/swarm.go)
final class SwarmValidation {
    private static final long CERT_EXPIRY_MIN_NS = 3_600_000_000_000L;
    private static final long DATA_PORT_MIN = 1024;
    private static final long DATA_PORT_MAX = 49151;
    private static final long SUBNET_SIZE_MAX = 29;
    private static final Pattern CIDR = Pattern.compile(IpAddress.V4 + "/([12]?[0-9]|3[0-2])");

    private SwarmValidation() { }

    /// Returns the error for the settings of an update; empty if they are valid.
    static Optional<ApiResponse> validate(ClusterSpec spec) {
        return name(spec).map(text -> ApiResponse.error(400, text))
                .or(() -> settings(spec).map(GrpcCode.INVALID_ARGUMENT::error));
    }

    /// Returns the error for an `init` request; empty if it is valid. Docker creates the swarm and
    /// then changes its settings, so a wrong setting has the status of a failed operation. The
    /// status is the same here, although nothing has been done yet.
    static Optional<ApiResponse> validate(Route.Init init) {
        return listenAddr(init.listenAddr())
                .or(() -> init.spec().flatMap(SwarmValidation::name))
                .or(() -> forcedRoot(init))
                .map(text -> ApiResponse.error(400, text))
                .or(() -> listenPort(init.listenAddr()).or(() -> dataPath(init))
                        .or(() -> pools(init))
                        .or(() -> init.spec().flatMap(SwarmValidation::settings)
                                .map(text -> "error updating cluster settings: "
                                        + GrpcCode.INVALID_ARGUMENT.text(text)))
                        .map(text -> ApiResponse.error(500, text)));
    }

    /// Returns the error for a `join` request; empty if it is valid.
    static Optional<ApiResponse> validate(Route.Join join) {
        return listenAddr(join.listenAddr())
                .or(() -> when(join.remoteAddrs().isEmpty(),
                        "at least 1 RemoteAddr is required to join"))
                .map(text -> ApiResponse.error(400, text));
    }

    /// Returns the error for the way to forward published ports; empty if it is valid or not given.
    static Optional<ApiResponse> portForwarding(String way) {
        return when(!way.matches("kernel|proxy|"), "invalid port forwarding \"" + way
                + "\": expected kernel or proxy").map(text -> ApiResponse.error(400, text));
    }

    private static Optional<String> name(ClusterSpec spec) {
        return when(!spec.name().isEmpty() && !spec.name().equals("default"),
                "swarm spec must be named \"default\"");
    }

    private static Optional<String> settings(ClusterSpec spec) {
        long expiry = spec.caConfig().nodeCertExpiry();
        return when(expiry != 0 && expiry < CERT_EXPIRY_MIN_NS,
                "minimum certificate expiry time is: 1h0m0s")
                .or(() -> when(spec.dispatcher().heartbeatPeriod() < 0,
                        "heartbeat time period cannot be a negative duration"))
                .or(() -> when(spec.caConfig().signingCaCert().isEmpty()
                        && !spec.caConfig().signingCaKey().isEmpty(), "if a signing CA key is "
                        + "provided, the signing CA cert must also be provided"));
    }

    private static Optional<String> forcedRoot(Route.Init init) {
        return init.spec().flatMap(spec -> when(init.forceNewCluster()
                && !spec.caConfig().signingCaCert().isEmpty(), ClusterCa.UNUSABLE
                + "ForceNewCluster keeps the swarm's root; run `swarm ca --rotate` afterwards"));
    }

    private static Optional<String> listenAddr(String addr) {
        return when(addr.isEmpty(), "invalid ListenAddr \"\": invalid empty address");
    }

    private static Optional<String> listenPort(String addr) {
        return when(!addr.startsWith("[") && addr.indexOf(':') != addr.lastIndexOf(':'),
                "could not parse listen address " + addr);
    }

    private static Optional<String> dataPath(Route.Init init) {
        long port = init.dataPathPort();
        return when(port != 0 && (port < DATA_PORT_MIN || port > DATA_PORT_MAX),
                "Datapath port number is not in valid range (" + DATA_PORT_MIN + "-"
                + DATA_PORT_MAX + ") : " + port);
    }

    private static Optional<String> pools(Route.Init init) {
        long size = init.subnetSize();
        Optional<String> wrong =
                when(size > SUBNET_SIZE_MAX, "subnet size is out of range: " + size);
        for (String pool : init.defaultAddrPool()) {
            wrong = wrong.or(() -> pool(pool, size));
        }
        return wrong;
    }

    private static Optional<String> pool(String pool, long size) {
        Matcher cidr = CIDR.matcher(pool);
        if (!cidr.matches()) {
            return Optional.of("invalid base pool " + pool + ": invalid CIDR address: " + pool);
        }
        return when(size != 0 && size < Long.parseLong(cidr.group(1)), "invalid CIDR: \"" + pool
                + "\". Subnet size is too small for pool: " + size)
                .or(() -> Subnet.parse(pool).flatMap(Subnet::reserved).map(reserved ->
                        "invalid base pool " + pool + ": the addresses " + reserved
                        + " are reserved; choose another --default-addr-pool"));
    }
}
