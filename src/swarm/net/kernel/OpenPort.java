package swarm.net.kernel;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import swarm.core.model.IpAddress;
import swarm.core.routes.RouteTables;

/// A published port that other machines can reach on this node, and what takes its IPv4 clients.
record OpenPort(RouteTables.Port port, Way way) {
    enum Way {
        /// Our rules forward the clients, which bypass INPUT.
        KERNEL,
        /// The daemon accepts the clients, which bypass DOCKER-USER.
        PROXY,
        /// The engine forwards the clients of mode host, which bypass INPUT.
        ENGINE
    }

    /// Returns the ports that the daemon has `bound`, and those of mode host. The former have no
    /// destinations, so that they do not change with the tasks.
    static List<OpenPort> all(RouteTables tables, Set<String> bound) {
        List<OpenPort> all = new ArrayList<>();
        tables.forwarding().stream().flatMap(forwarding -> forwarding.ports().stream())
                .forEach(port -> all.add(new OpenPort(new RouteTables.Port(port.number(),
                        port.protocol(), port.subnet(), List.of()), Way.KERNEL)));
        tables.unforwarded().proxied().forEach(port -> all.add(new OpenPort(port, Way.PROXY)));
        all.removeIf(open -> !bound.contains(open.port.name()));
        tables.unforwarded().onHost().forEach(port -> all.add(new OpenPort(port, Way.ENGINE)));
        return all.stream().filter(open -> isReachable(open.port)).toList();
    }

    /// Whether a port is open on more than loopback.
    static boolean isReachable(RouteTables.Port port) {
        return port.subnet().filter(subnet -> IpAddress.isLoopback(subnet.address(0))).isEmpty();
    }

    /// A port with a subnet is not open over IPv6.
    boolean hasIpv6() {
        return port.subnet().isEmpty();
    }

    /// Returns a client's first packet as DOCKER-USER would see it in Docker's swarm. The address
    /// of a container in mode host is unknown, so no rule for a destination matches it.
    FirstPacket inDocker(PortPath.Link link) {
        FirstPacket packet = PortPath.inDocker(port, link);
        return way != Way.ENGINE ? packet : packet.towards(new FirstPacket.Destination("docker0",
                "0.0.0.0", port.destinations().getFirst().port()));
    }
}
