package swarm.node.membership;

import java.io.IOException;
import java.net.InetAddress;
import java.net.SocketException;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import swarm.core.model.DataPath;
import swarm.core.model.IpAddress;
import swarm.io.wire.IpText;
import swarm.runtime.HostInterface;

/// The address at which other nodes reach this node's containers, and the link that it is on.
///
/// If a worker loses its advertised address, its tunnels move to the address from which it reaches
/// the managers.
public final class DataPathAddress {
    /// The interfaces of engines and of this program, which reach no other host.
    private static final Pattern INSIDE =
            Pattern.compile("docker0|docker_gwbridge|br-(vx[0-9]+|[0-9a-f]{12})|veth.*|swarm[01]");

    private DataPathAddress() { }

    /// Returns the address to keep whatever the interfaces have: the one that the user has `named`,
    /// or an advertised one that is not this machine's, such as an elastic IP. Otherwise empty.
    ///
    /// @throws IOException with Docker's message if `named` is no address and no interface
    public static String fixed(String named, String advertised) throws IOException {
        if (!named.isEmpty()) {
            return AdvertiseAddress.specific(named, "data path address must be a non-zero IP "
                    + "address or network interface (without a port number)");
        }
        return AdvertiseAddress.bindable(advertised).equals(advertised) ? "" : advertised;
    }

    /// Returns what a node reports; empty if it advertises a loopback address, or the interfaces
    /// cannot be listed now.
    public static Optional<DataPath> read(NodeState state, boolean tunnel) {
        String address = state.dataPathAddr().isEmpty() ? state.addr() : state.dataPathAddr();
        if (IpAddress.isLoopback(address) || IpAddress.isLoopback(state.addr())) {
            return Optional.empty();
        }
        try {
            return Optional.of(
                    of(HostInterface.readAll(), address, !state.dataPathAddr().isEmpty(), tunnel));
        } catch (SocketException unreadable) {
            return Optional.empty();
        }
    }

    /// Returns the data path at an address. If no interface has it, the smallest MTU counts.
    static DataPath of(List<HostInterface> links, String address, boolean fixed, boolean tunnel) {
        TreeMap<String, Integer> mtus = new TreeMap<>();
        for (HostInterface link : links) {
            for (InetAddress its : link.ips()) {
                if (IpText.of(its).equals(address) || !its.isLoopbackAddress()
                        && !its.isLinkLocalAddress() && !INSIDE.matcher(link.name()).matches()) {
                    mtus.put(IpText.of(its), link.mtu());
                }
            }
        }
        return new DataPath(address, fixed, List.copyOf(mtus.keySet()), mtus.getOrDefault(address,
                mtus.values().stream().min(Integer::compare).orElse(0)), tunnel);
    }
}
