package swarm.core.model;

import java.util.Locale;
import java.util.Optional;
import swarm.json.Unsigned;

/// One published port. If `publishedPort` is 0, the swarm (mode ingress) or the engine (mode host)
/// chooses the number. (Docker's `PortConfig`)
public record PortConfig(String name, String protocol,
        @Unsigned(max = 65_535) long targetPort,
        @Unsigned(max = 65_535) long publishedPort,
        Optional<PublishMode> publishMode) {
    /// Stores the protocol in lower case; clients may write it in any case.
    public PortConfig {
        protocol = protocol.toLowerCase(Locale.ROOT);
    }

    /// INGRESS publishes the port on every node, HOST only on the task's node.
    public enum PublishMode { INGRESS, HOST }

    /// Returns the protocol in force.
    public String protocolOrTcp() {
        return protocol.isEmpty() ? "tcp" : protocol;
    }

    /// Returns the published port with its protocol, `8080/tcp`.
    public String publishedKey() {
        return publishedPort + "/" + protocolOrTcp();
    }

    /// Returns the target port with its protocol, `80/tcp`.
    public String targetKey() {
        return targetPort + "/" + protocolOrTcp();
    }

    /// Returns a copy with another published port.
    public PortConfig published(long number) {
        return new PortConfig(name, protocol, targetPort, number, publishMode);
    }

    /// True if the port is published only on the task's node.
    public boolean onHost() {
        return publishMode.equals(Optional.of(PublishMode.HOST));
    }
}
