package swarm.net.proxy;

import java.util.List;
import java.util.Optional;
import swarm.core.model.Subnet;

/// A port that the [Proxy] binds, and the tasks to which it forwards. `protocol` is `tcp` or `udp`.
/// With a `subnet`, the port is bound only at the host's addresses in that subnet. With
/// `kernelOnly`, clients with IPv4 addresses are refused unless they are on this host.
public record PublishedPort(int number, String protocol, Optional<Subnet> subnet,
        List<Target> targets, boolean kernelOnly) {
    public PublishedPort {
        targets = List.copyOf(targets);
    }

    /// Returns number and protocol, `8080/tcp`.
    String name() {
        return number + "/" + protocol;
    }

    boolean udp() {
        return protocol.equals("udp");
    }
}
