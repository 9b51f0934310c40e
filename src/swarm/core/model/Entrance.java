package swarm.core.model;

import java.util.List;
import java.util.Optional;

/// The addresses and ports at which other nodes reach a container of this node. The proxy dials
/// them too, so that the task sees the dialled address. If it dialled the container, its clients
/// would appear as the gateway of the task's subnet, which programs such as mail servers trust.
///
/// @param addresses IPv4 addresses of this node, the preferred one first
/// @param ports     in each, `publishedPort` is the engine's and `targetPort` the container's
public record Entrance(List<String> addresses, List<PortConfig> ports) {
    /// Returns the engine's port that is forwarded to a port of the container.
    public Optional<Long> portTo(String protocol, long containerPort) {
        return ports.stream().filter(port -> port.protocolOrTcp().equals(protocol)
                && port.targetPort() == containerPort).map(PortConfig::publishedPort).findFirst();
    }
}
