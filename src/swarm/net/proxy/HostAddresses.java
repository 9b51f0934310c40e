package swarm.net.proxy;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import swarm.core.model.Subnet;
import swarm.runtime.HostInterface;
import swarm.runtime.Time;

/// The addresses at which a node binds its published ports: all of the host's, or a single one.
///
/// Used only by the proxy's thread.
final class HostAddresses {
    /// Listing the interfaces takes milliseconds on a host with many containers.
    private static final long FRESH_MS = 2_500;

    private final Optional<InetAddress> only;
    /// The addresses of the interfaces at `readAt`, which is in monotonic ms.
    private List<InetAddress> known = List.of();
    private long readAt = Time.now() - FRESH_MS;

    HostAddresses(Optional<InetAddress> only) {
        this.only = only;
    }

    /// Returns the addresses that a port must be bound at. Empty if the host has none in `subnet`.
    List<InetAddress> required(Optional<Subnet> subnet) {
        if (subnet.isEmpty()) {
            return List.of(only.orElseGet(() -> new InetSocketAddress(0).getAddress()));
        }
        return only.map(List::of).orElseGet(this::all).stream()
                .filter(address -> contains(subnet.get(), address)).toList();
    }

    private static boolean contains(Subnet subnet, InetAddress address) {
        return address instanceof Inet4Address && subnet.overlaps(new Subnet(
                Integer.toUnsignedLong(ByteBuffer.wrap(address.getAddress()).getInt()),
                Integer.SIZE));
    }

    /// Returns the addresses of the interfaces, except link-local ones.
    List<InetAddress> all() {
        if (Time.now() - readAt >= FRESH_MS) {
            readAt = Time.now();
            try {
                known = HostInterface.readAll().stream().flatMap(each -> each.ips().stream())
                        .filter(address -> !address.isLinkLocalAddress()).distinct().toList();
            } catch (SocketException unreadable) {
                return known;
            }
        }
        return known;
    }
}
