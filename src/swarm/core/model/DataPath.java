package swarm.core.model;

import java.util.List;

/// What a node reports about its way to the containers of other nodes. A node that advertises a
/// loopback address reports none: it shares its machine with the whole swarm.
///
/// @param address   the address of `--data-path-addr`, or else the advertised one
/// @param fixed     true if `address` counts even if no interface has it
/// @param addresses those of the host's interfaces, without loopback and the bridges of containers
/// @param mtu       of the interface with `address`
/// @param tunnel    true if the daemon can configure the kernel for a Docker engine
public record DataPath(String address, boolean fixed, List<String> addresses, long mtu,
        boolean tunnel) {
    /// Returns the address at which other nodes reach a worker whose connection to the managers
    /// comes from `source`. If the host has lost the reported address, that is the source.
    String reachedAt(String source) {
        return fixed || addresses.contains(address) || !addresses.contains(source) ? address
                : source;
    }

    /// Whether a worker whose connection comes from `source` is behind a NAT.
    boolean isTranslated(String source) {
        return !fixed && !source.equals(address) && !addresses.contains(source)
                && !IpAddress.isLoopback(source);
    }
}
