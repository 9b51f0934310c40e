package swarm.io.wire;

import java.util.function.Supplier;
import swarm.ca.Tls;
import swarm.runtime.NodeTimeouts;

/// The node's certificate and timeouts, read again for each handshake, and its epoch.
public record HandshakeConfig(Supplier<Tls> tls, EpochTracker epochs,
        Supplier<NodeTimeouts> timeouts) {
    /// For a machine that does not know the swarm's settings.
    public HandshakeConfig(Supplier<Tls> tls, EpochTracker epochs) {
        this(tls, epochs, () -> NodeTimeouts.STANDARD);
    }
}
