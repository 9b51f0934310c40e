package swarm.net.kernel;

import java.io.IOException;
import java.util.regex.Pattern;
import swarm.runtime.Subprocess;

/// All that a check reads from the kernel. One shell runs the programs, because a start from the
/// JVM copies its page tables, which costs several times as much as the program itself.
///
/// @param routes      the output of `ip -4 -o route show table all`
/// @param rules       that of `ip -d rule`
/// @param tunnel      that of [PortTunnel#SHOW]; empty if there is no such device
/// @param tunnelHosts that of `bridge fdb show` for the same device
/// @param firewall    the result of `iptables-save`, which may fail for a single table
record Listing(Interfaces interfaces, String routes, String rules, String tunnel,
        String tunnelHosts, Subprocess.Result firewall) {
    private static final String SCRIPT = """
            set -e
            ip=$0 bridge=$1 save=$2 links=$3 entries=$4 tunnel=$5
            printf %s "$links" | "$ip" -d -o -batch -; echo ==
            "$ip" -4 -o route show table all; echo ==
            "$ip" -d rule; echo ==
            printf %s "$entries" | "$ip" -batch - 2>/dev/null || true; echo ==
            "$bridge" fdb show dev "$tunnel" 2>/dev/null || true; echo ==
            exec "$save"
            """;
    private static final Pattern SEPARATOR = Pattern.compile("\n==");
    private static final int PARTS = 6;

    static Listing read() throws IOException {
        Subprocess.Result done = Command.run("", "sh", "-c", SCRIPT, Subprocess.file("ip"),
                Subprocess.file("bridge"), Subprocess.file("iptables-save"), Interfaces.SHOW,
                PortTunnel.SHOW, PortTunnel.DEVICE);
        String[] parts = SEPARATOR.split(done.output(), PARTS);
        if (parts.length < PARTS) {
            throw done.failure("cannot list the interfaces and routes of this machine");
        }
        return new Listing(Interfaces.parse(parts[0]), parts[1], parts[2], parts[3], parts[4],
                new Subprocess.Result(done.succeeded(), parts[5].strip(), done.errors()));
    }
}
