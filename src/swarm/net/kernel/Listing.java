package swarm.net.kernel;

import java.io.IOException;
import swarm.runtime.Subprocess;

/// All that a check reads from the kernel with programs: six, for any number of networks.
/// [ClosedPorts] also lists the rules of ip6tables and of nftables.
///
/// | what we put into the kernel | listed in | compared by |
/// |---|---|---|
/// | a network's bridge and tunnel: state, addresses, MTU | `interfaces` | [NetworkDevices] |
/// | hairpin and MTU of containers' interfaces | `interfaces` | [KernelNetworks], [Mtu] |
/// | `swarm0` and `swarm1`, with their routes | `interfaces`, `routes` | [KernelNode] |
/// | neighbours and forwarding entries | `tunnels` | [Tunnel] |
/// | routes to subnets, and their copies | `routes` | [HostRouting] |
/// | routing rules | `rules` | [PolicyRouting] |
/// | chains and jumps | `firewall` | [Firewall] |
/// | settings of interfaces | `/proc/sys` | [Interfaces#enable] |
///
/// @param routes   the output of [#readRoutes]
/// @param rules    that of `ip -d rule`
/// @param firewall the result of `iptables-save`, which may fail for a single table
record Listing(TunnelListing tunnels, Interfaces interfaces, String routes, String rules,
        Subprocess.Result firewall) {
    /// Reads the tunnels before the interfaces. Otherwise a bridge that the engine removes between
    /// the two would seem to have lost its entries.
    static Listing read() throws IOException {
        return new Listing(TunnelListing.read(), Interfaces.read(), readRoutes(),
                Command.output("ip", "-d", "rule"), Command.run("", "iptables-save"));
    }

    static String readRoutes() throws IOException {
        return Command.output("ip", "-4", "-o", "route", "show", "table", "all");
    }
}
