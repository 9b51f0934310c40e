package swarm.runtime;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/// Looks up the names of hosts. The C library does that, and waits for name servers that may be
/// silent.
public final class HostNames {
    private HostNames() { }

    /// Returns the address of a host, given by its name or as a literal. The result is unresolved
    /// if no address is found.
    public static InetSocketAddress resolve(String host, int port) throws IOException {
        try {
            return new InetSocketAddress(InetAddress.ofLiteral(host), port);
        } catch (IllegalArgumentException notLiteral) {
            return BlockingCalls.run("lookup", () -> new InetSocketAddress(host, port));
        }
    }
}
