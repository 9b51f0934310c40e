package swarm.net.kernel;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import swarm.core.model.IpAddress;
import swarm.core.routes.RouteTables;

/// A published port that other machines can reach on this node, and what takes its IPv4 clients.
/// `target` is the container's port for mode host, and otherwise 0. `port` has no destinations,
/// so that it does not change with the tasks.
record OpenPort(RouteTables.Port port, Way way, long target) {
    enum Way {
        /// Our rules forward the clients, which bypass INPUT.
        KERNEL,
        /// The daemon accepts the clients, which bypass DOCKER-USER.
        PROXY,
        /// The engine forwards the clients of mode host, which bypass INPUT.
        ENGINE
    }

    /// Returns the ports that the daemon has `bound`, and those of mode host.
    static List<OpenPort> all(RouteTables tables, Set<String> bound) {
        List<OpenPort> all = new ArrayList<>();
        tables.forwarding().stream().flatMap(forwarding -> forwarding.ports().stream())
                .filter(port -> bound.contains(port.name()))
                .forEach(port -> all.add(of(port, Way.KERNEL)));
        tables.unforwarded().proxied().stream().filter(port -> bound.contains(port.name()))
                .forEach(port -> all.add(of(port, Way.PROXY)));
        tables.unforwarded().onHost().forEach(port -> all.add(of(port, Way.ENGINE)));
        all.removeIf(open -> open.port.subnet()
                .filter(subnet -> IpAddress.isLoopback(subnet.address(0))).isPresent());
        return all;
    }

    private static OpenPort of(RouteTables.Port port, Way way) {
        return new OpenPort(
                new RouteTables.Port(port.number(), port.protocol(), port.subnet(), List.of()), way,
                way == Way.ENGINE ? port.destinations().getFirst().port() : 0);
    }

    /// Returns a client's first packet as DOCKER-USER would see it in Docker's swarm. The address
    /// of a container in mode host is unknown, so no rule for a destination matches it.
    FirstPacket inDocker(PortPath.Link link) {
        FirstPacket packet = PortPath.inDocker(port, link);
        return way != Way.ENGINE ? packet
                : packet.towards(new FirstPacket.Destination("docker0", "0.0.0.0", target));
    }
}
