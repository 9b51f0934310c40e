package swarm.node.membership;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import swarm.core.model.HostPort;
import swarm.core.model.IpAddress;
import swarm.core.model.Problem;
import swarm.core.model.Subnet;
import swarm.io.disk.StateDir;
import swarm.io.wire.Acceptor;
import swarm.runtime.HostInterface;

/// Tells whether the host has lost the address that its node advertises. Only an address that
/// `wasOwn` can be lost, so the public address of a NAT never is. That fact has a file of its own,
/// because the previous release must still be able to read `node.json`.
public record OwnAddress(HostPort advertised, boolean wasOwn) {
    private static final String FORCE =
            "run `swarm init --force-new-cluster --advertise-addr %s`, which keeps all services";

    /// Reads the fact, and saves it if the host has the address now.
    public static OwnAddress open(NodeContext host, NodeState state) throws IOException {
        String line = state.addr() + "\n";
        boolean saved = host.files().read(StateDir.ADDRESS).filter(bytes ->
                new String(bytes, StandardCharsets.US_ASCII).equals(line)).isPresent();
        boolean own = saved || !IpAddress.isLoopback(state.addr())
                && HostInterface.anyHas(InetAddress.ofLiteral(state.addr()));
        if (own && !saved) {
            try {
                host.files().replace(StateDir.ADDRESS, line.getBytes(StandardCharsets.US_ASCII));
            } catch (IOException full) {
                host.log().warn("cannot save this host's address until the next start", full);
            }
        }
        return new OwnAddress(AdvertiseAddress.parse(state.advertised()), own);
    }

    /// Whether the host had the address, and no longer has it.
    public boolean isLost() {
        return wasOwn && isAbsent();
    }

    /// Each request of a client asks, so the interfaces are listed only if the address cannot be
    /// bound.
    private boolean isAbsent() {
        InetAddress address = InetAddress.ofLiteral(advertised.host());
        try {
            return !canBind(address) && !HostInterface.anyHas(address);
        } catch (SocketException unreadable) {
            return false;
        }
    }

    private static boolean canBind(InetAddress address) {
        try {
            Acceptor.checkBindable(new InetSocketAddress(address, 0));
            return true;
        } catch (IOException notHere) {
            return false;
        }
    }

    /// Returns the address among those of the `managers` that the host has in place of its own.
    public Optional<String> exchangedFor(List<String> managers) throws IOException {
        for (String manager : isLost() ? managers : List.<String>of()) {
            HostPort other = AdvertiseAddress.parse(manager);
            if (other.port() == advertised.port() && !IpAddress.isLoopback(other.host())
                    && HostInterface.anyHas(InetAddress.ofLiteral(other.host()))) {
                return Optional.of(manager);
            }
        }
        return Optional.empty();
    }

    /// Returns advice if the host never had the address. A mistyped address looks like that of a
    /// NAT, until another node has joined through it.
    public Optional<Problem> adviceForOnlyNode() {
        if (wasOwn || !isAbsent()) {
            return Optional.empty();
        }
        return Optional.of(Problem.Kind.ADDRESS_FOREIGN.of("this host does not have the address "
                + advertised.host() + ", which it advertises").withRemedy(
                "Other nodes can join only if a NAT forwards it to this host. Otherwise, "
                + FORCE.formatted(suggestion(true)) + "."));
    }

    /// Returns the problem of the only manager, if it has lost the address. `isOnlyNode` says that
    /// no other node has to reach it.
    public Optional<Problem> ofOnlyManager(boolean isOnlyNode) {
        return problem(FORCE, isOnlyNode);
    }

    /// The same for one of several managers, or for one whose daemon does not start.
    public Optional<Problem> ofManager() {
        return problem("stop the daemon, and start it once with "
                + "`swarm daemon --advertise-addr %s`", false);
    }

    /// The same for a worker that reaches no manager.
    public Optional<Problem> ofWorker() {
        return problem("if the managers have moved too, run ``swarm join-token worker`` on one of "
                + "them, and its command here", false);
    }

    private Optional<Problem> problem(String remedy, boolean anyNetwork) {
        return !isLost() ? Optional.empty() : Optional.of(Problem.Kind.ADDRESS_LOST.of(
                "this host has lost the address " + advertised.host() + ", which it advertises")
                .withRemedy("If its interface or VPN is down, bring that up. Otherwise, "
                        + remedy.formatted(suggestion(anyNetwork))
                        + " (see NEW ADDRESSES in `man swarm-guide`)."));
    }

    /// Returns an address in place of the absent one, or a placeholder, with an unusual port.
    private String suggestion(boolean anyNetwork) {
        String port = advertised.port() == AdvertiseAddress.PORT ? "" : ":" + advertised.port();
        try {
            Optional<String> near = inSubnetOf(advertised.host(), HostInterface.readAll());
            return (near.isEmpty() && anyNetwork
                    ? AdvertiseAddress.chooseForJoin("", "", advertised.text()).host()
                    : near.orElse("ADDRESS")) + port;
        } catch (IOException noneOrSeveral) {
            return "ADDRESS" + port;
        }
    }

    /// Returns an address whose subnet has the lost one. Any other may be closed to the swarm, as
    /// the public address of a host whose VPN is down.
    static Optional<String> inSubnetOf(String lost, List<HostInterface> interfaces) {
        return interfaces.stream().flatMap(link -> link.addresses().stream())
                .filter(own -> Subnet.parse(own.ip().getHostAddress() + "/" + own.prefixBits())
                        .filter(subnet -> subnet.hasHost(lost)).isPresent())
                .map(own -> own.ip().getHostAddress()).findFirst();
    }
}
