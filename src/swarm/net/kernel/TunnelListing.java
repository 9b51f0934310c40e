package swarm.net.kernel;

import java.io.IOException;
import java.util.TreeMap;

/// The entries that the kernel has for all tunnels, from one run each of `ip` and `bridge`:
///
/// ```
/// 10.0.1.12 dev vx4097 lladdr 02:42:0a:00:01:0c PERMANENT
/// 02:42:0a:00:01:0c dev vx4097 dst 10.77.0.2 self permanent
/// 02:42:0a:00:01:0c dev vx4097 master br-vx4097 static
/// ```
final class TunnelListing {
    /// By device.
    private final TreeMap<String, Tunnel> tunnels = new TreeMap<>();

    TunnelListing(String listed) {
        for (String line : listed.lines().toList()) {
            if (line.contains(" dev vx") || line.contains(" dev " + PortTunnel.DEVICE)) {
                add(line);
            }
        }
    }

    static TunnelListing read() throws IOException {
        return new TunnelListing(Command.output("ip", "-4", "neigh", "show", "nud", "permanent")
                + "\n" + Command.output("bridge", "fdb", "show"));
    }

    /// Returns the entries of a device; none if it does not exist.
    Tunnel of(String device) {
        return tunnels.getOrDefault(device, Tunnel.empty());
    }

    private void add(String line) {
        String[] words = line.split(" ");
        Tunnel tunnel = tunnels.computeIfAbsent(words[2], _ -> Tunnel.empty());
        // A kernel with VLANs lists a bridge's entry once more, for a VLAN that we do not use.
        boolean isStatic = line.contains(" static") && !line.contains(" vlan ");
        if (line.contains(" lladdr ")) {
            tunnel.neighbours().put(words[0], words[4]);
        } else if (line.contains(" dst ")) {
            tunnel.hosts().put(words[0], Tunnel.canonical(words[4]));
        } else if (isStatic) {
            tunnel.bridged().add(words[0]);
        }
    }
}
