package swarm.io.wire;

import e2e.Lab;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.function.Consumer;
import swarm.ca.Tls;
import swarm.core.model.Epoch;
import swarm.core.protocol.Greeting;
import swarm.core.roles.SavedEpoch;
import swarm.json.Since;
import swarm.runtime.NodeTimeouts;

/// Ports and dialers with other limits than the product's, for tests on real sockets.
public record TestLinks(long handshakeMs, int strangersMax, long strangerMs) {
    /// The product's number of unknown peers, and more time than any test takes.
    public static final TestLinks PATIENT =
            new TestLinks(600_000, LinkServer.Limits.of(NodeTimeouts.SHORTEST).strangersMax(),
                    600_000);

    /// Listens on a free port of an address.
    public TestServer open(String address, Tls tls, LinkServer.AccessCheck accessCheck,
            LinkServer.LinkHandler handler, Consumer<Exception> problem) throws IOException {
        int port = Lab.freePort();
        return new TestServer(LinkServer.open(new InetSocketAddress(address, port), config(tls),
                new LinkServer.Callbacks(accessCheck, handler, problem),
                () -> new LinkServer.Limits(handshakeMs, strangersMax, strangerMs)), port);
    }

    public Dialer dialer(Tls tls) {
        return new Dialer(config(tls), handshakeMs);
    }

    /// Returns the configuration of a machine that has no epoch yet.
    public static HandshakeConfig config(Tls tls) {
        return new HandshakeConfig(() -> tls, new EpochTracker(SavedEpoch.NONE, _ -> { }),
                () -> NodeTimeouts.SHORTEST);
    }

    /// Returns the greeting of such a machine.
    public static byte[] greeting() {
        return new Greeting(Epoch.NONE, "").frame(Since.RELEASE);
    }

    /// Returns how many handshakes compute at the same time.
    public static int handshakesAtOnce() {
        return Math.max(1, Runtime.getRuntime().availableProcessors() - 1);
    }
}
