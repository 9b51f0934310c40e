package swarm.core.model;

import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/// How clients reach a service: the kind of name resolution and the published ports.
public record EndpointSpec(Optional<Mode> mode, List<PortConfig> ports) {
    /// The spec of a service that sets nothing.
    public static final EndpointSpec DEFAULTS = new EndpointSpec(Optional.empty(), List.of());

    /// One virtual address, or the addresses of the tasks by DNS round robin.
    public enum Mode { VIP, DNSRR }

    /// Returns the ports to bind on a task's node. Ports of mode host stay as they are. For each
    /// port that the whole swarm publishes, the node chooses a port through which the other nodes
    /// reach the task.
    public List<PortConfig> portsToBind() {
        return ports.stream().map(port -> port.onHost() ? port : new PortConfig("",
                port.protocol(), port.targetPort(), 0, port.publishMode())).distinct().toList();
    }

    /// Returns whether a task needs the same for both specs. The number under which the whole swarm
    /// publishes a port does not count, because the routes take it from the service.
    public boolean bindsSameAs(EndpointSpec other) {
        return mode.orElse(Mode.VIP) == other.mode.orElse(Mode.VIP)
                && comparedKeys().equals(other.comparedKeys());
    }

    /// Returns whether each number that this spec names is among the `published` ports. Clients of
    /// a number that is gone stay connected for as long as their task runs.
    public boolean keepsNumbersIn(List<PortConfig> published) {
        return ports.stream().filter(port -> port.publishedPort() != 0).allMatch(port ->
                published.stream().anyMatch(its -> its.publishedPort() == port.publishedPort()
                        && its.targetKey().equals(port.targetKey())));
    }

    /// Returns a key for each of the [#portsToBind], without its name and its position.
    private TreeSet<String> comparedKeys() {
        return new TreeSet<>(ports.stream().map(port -> port.onHost()
                ? port.publishedPort() + ":" + port.targetKey() : port.targetKey()).toList());
    }

    /// Returns the ports that are published only on the task's node.
    public List<PortConfig> hostPorts() {
        return ports.stream().filter(PortConfig::onHost).toList();
    }

    /// Returns the numbers that a task takes from all others on its node, as `number/protocol`.
    public List<String> reservedPorts() {
        return hostPorts().stream().filter(port -> port.publishedPort() != 0)
                .map(PortConfig::publishedKey).toList();
    }
}
