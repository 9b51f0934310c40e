package swarm.runtime;

import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A network interface of this host that has addresses, as it was when it was read. The choices of
/// addresses and subnets are made from these values.
public record HostInterface(String name, Kind kind, boolean up, int mtu, List<Address> addresses) {
    /// Each attribute is a system call by name, and an interface can be replaced between two.
    private static final int READS_MAX = 10;

    public enum Kind { LOOPBACK, BRIDGE, OTHER }

    /// An address with the length of its subnet's prefix.
    public record Address(InetAddress ip, int prefixBits) { }

    public HostInterface {
        addresses = List.copyOf(addresses);
    }

    /// Reads all interfaces. One that is removed or renamed during the call is left out.
    ///
    /// @throws SocketException if they cannot be read now, as when the process is out of files
    public static List<HostInterface> readAll() throws SocketException {
        List<HostInterface> all = new ArrayList<>();
        for (NetworkInterface link : NetworkInterface.networkInterfaces().toList()) {
            try {
                all.add(of(link));
            } catch (SocketException mayHaveChanged) {
                read(link.getName()).ifPresent(all::add);
            }
        }
        return all;
    }

    /// Reads the interface with a name, which may be an alias such as `eth0:1`. Empty if there is
    /// none, or if it is removed during the call.
    public static Optional<HostInterface> read(String name) throws SocketException {
        for (int attempt = 1; ; attempt++) {
            NetworkInterface link = NetworkInterface.getByName(name);
            try {
                return link == null ? Optional.empty() : Optional.of(of(link));
            } catch (SocketException mayHaveChanged) {
                if (attempt == READS_MAX) {
                    throw mayHaveChanged;
                }
            }
        }
    }

    /// Whether an interface has this address now.
    public static boolean anyHas(InetAddress ip) throws SocketException {
        return NetworkInterface.getByInetAddress(ip) != null;
    }

    public List<InetAddress> ips() {
        return addresses.stream().map(Address::ip).toList();
    }

    private static HostInterface of(NetworkInterface link) throws SocketException {
        List<Address> addresses = link.getInterfaceAddresses().stream()
                .map(its -> new Address(its.getAddress(), its.getNetworkPrefixLength())).toList();
        // On Linux a bridge has a folder of that name in sysfs.
        boolean bridge = Files.isDirectory(Path.of("/sys/class/net", link.getName(), "bridge"));
        Kind kind = link.isLoopback() ? Kind.LOOPBACK : bridge ? Kind.BRIDGE : Kind.OTHER;
        return new HostInterface(link.getName(), kind, link.isUp(), link.getMTU(), addresses);
    }
}
