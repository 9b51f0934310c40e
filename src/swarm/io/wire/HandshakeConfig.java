package swarm.io.wire;

import java.util.function.Supplier;
import swarm.ca.Tls;

/// The node's certificate, read again for each handshake, and its epoch.
public record HandshakeConfig(Supplier<Tls> tls, EpochTracker epochs) { }
