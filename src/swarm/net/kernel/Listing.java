package swarm.net.kernel;

import java.io.IOException;
import swarm.runtime.Subprocess;

/// All that a check reads from the kernel.
///
/// @param routes      the output of `ip -4 -o route show table all`
/// @param rules       that of `ip -d rule`
/// @param tunnel      that of [PortTunnel#SHOW]; empty if there is no such device
/// @param tunnelHosts that of `bridge fdb show` for the same device
/// @param firewall    the result of `iptables-save`, which may fail for a single table
record Listing(Interfaces interfaces, String routes, String rules, String tunnel,
        String tunnelHosts, Subprocess.Result firewall) {
    static Listing read() throws IOException {
        Interfaces interfaces = Interfaces.read();
        boolean hasTunnel = interfaces.index(PortTunnel.DEVICE) > 0;
        return new Listing(interfaces,
                Command.output("ip", "-4", "-o", "route", "show", "table", "all"),
                Command.output("ip", "-d", "rule"),
                hasTunnel ? Command.batch("ip", PortTunnel.SHOW).output() : "",
                hasTunnel ? Command.run("", "bridge", "fdb", "show", "dev", PortTunnel.DEVICE)
                        .output() : "",
                Command.run("", "iptables-save"));
    }
}
