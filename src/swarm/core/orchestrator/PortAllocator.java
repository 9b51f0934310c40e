package swarm.core.orchestrator;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import swarm.core.model.PortConfig;
import swarm.core.model.Service;
import swarm.core.scheduler.AddressAllocator;
import swarm.core.store.View;

/// Allocates the port numbers that are published on every node, and with them the service's
/// addresses on networks ([AddressAllocator]). They are allocated on the latest view and stored
/// together with the service, so two services never get the same number. A port without a number
/// gets the lowest free one, and keeps it as long as the service publishes the same container port.
/// (swarmkit manager/allocator/portallocator.go)
public final class PortAllocator {
    private static final long DYNAMIC_MIN = 30_000;
    private static final long DYNAMIC_MAX = 32_767;
    /// The most published ports of one service, which must fit into an entry of the log.
    private static final int SERVICE_PORTS_MAX = 5_000;
    /// The most of all services together. Every node has a socket and firewall rules for each.
    private static final int PORTS_MAX = 10_000;

    private PortAllocator() { }

    /// A published port and its service.
    private record Use(Service service, PortConfig port) { }

    /// Returns why the ports of the service's spec are not available, in Docker's words. Two
    /// services may publish the same port in mode host, because they can run on different nodes.
    public static Optional<String> conflict(Service service, View latestView) {
        List<PortConfig> asked = service.spec().endpoint().ports();
        if (asked.isEmpty()) {
            return Optional.empty();
        }
        return tooMany(service, latestView).or(() -> asked.stream()
                .flatMap(port -> user(port, service, latestView).stream()).findFirst()
                .map(use -> "port '"
                        + use.port().publishedPort() + "' is already in use by service '"
                        + use.service().spec().name() + "' (" + use.service().id() + ") as "
                        + (use.port().onHost() ? "a host-published port" : "an ingress port")))
                .or(() -> noFreePort(service, latestView));
    }

    private static Optional<String> noFreePort(Service service, View latestView) {
        if (ports(service, latestView).stream().noneMatch(PortAllocator::dynamic)) {
            return Optional.empty();
        }
        return Optional.of("no port from " + DYNAMIC_MIN + " to " + DYNAMIC_MAX
                + " is free to be published");
    }

    /// A swarm of an earlier release may be above the limit, so only an increase is refused.
    private static Optional<String> tooMany(Service service, View latestView) {
        int asked = service.spec().endpoint().ports().size();
        int before = former(service, latestView).size();
        long others = latestView.totals().ports() - before;
        if (asked <= before || asked <= SERVICE_PORTS_MAX && others + asked <= PORTS_MAX) {
            return Optional.empty();
        }
        return Optional.of("cannot publish " + asked + " ports: " + (asked > SERVICE_PORTS_MAX
                ? "a service publishes at most " + SERVICE_PORTS_MAX
                : "a swarm publishes at most " + PORTS_MAX + ", and its other services have "
                        + others) + "; publish fewer, or run the service with --network host");
    }

    /// Returns the service with its allocated port numbers and virtual addresses. A port that is
    /// not available gets 0 and is not published.
    public static Service allocate(Service service, View latestView) {
        List<PortConfig> ports = service.spec().endpoint().ports().isEmpty() ? List.of()
                : ports(service, latestView);
        return new AddressAllocator(latestView).withVirtualIps(service.withPorts(ports));
    }

    /// Allocates in the order of priority: given numbers, former numbers, free numbers.
    private static List<PortConfig> ports(Service service, View latestView) {
        List<PortConfig> asked = service.spec().endpoint().ports();
        TreeSet<String> taken = new TreeSet<>();
        asked.forEach(port -> taken.add(port.publishedKey()));
        Predicate<PortConfig> take = port -> other(port, service, latestView).isEmpty()
                && taken.add(port.publishedKey());
        TreeMap<String, Deque<PortConfig>> former = new TreeMap<>();
        TreeSet<Long> own = new TreeSet<>();
        for (PortConfig port : former(service, latestView)) {
            if (port.publishedPort() != 0) {
                former.computeIfAbsent(port.published(0).toString(), _ -> new ArrayDeque<>())
                        .add(port);
                own.add(port.publishedPort());
            }
        }
        List<PortConfig> ports = new ArrayList<>(asked);
        ports.replaceAll(port -> dynamic(port) ? kept(port, former, take) : port);
        TreeMap<String, Long> lowest = new TreeMap<>();
        ports.replaceAll(port -> {
            if (dynamic(port)) {
                return lowestFree(port, lowest, own, take, latestView);
            }
            return user(port, service, latestView).isPresent() ? port.published(0) : port;
        });
        return ports;
    }

    private static boolean dynamic(PortConfig port) {
        return !port.onHost() && port.publishedPort() == 0;
    }

    /// Returns the port with the number that it had before, or without one if that is taken.
    private static PortConfig kept(PortConfig port, TreeMap<String, Deque<PortConfig>> former,
            Predicate<PortConfig> take) {
        Deque<PortConfig> same = former.getOrDefault(port.toString(), new ArrayDeque<>());
        while (!same.isEmpty()) {
            PortConfig before = same.removeFirst();
            if (take.test(before)) {
                return before;
            }
        }
        return port;
    }

    /// `lowest` has for each protocol the number at which the last search ended. The search skips
    /// the numbers in use, except the service's `own`, which it may have given up.
    private static PortConfig lowestFree(PortConfig port, TreeMap<String, Long> lowest,
            TreeSet<Long> own, Predicate<PortConfig> take, View latestView) {
        long number = lowest.getOrDefault(port.protocolOrTcp(), DYNAMIC_MIN);
        while (number <= DYNAMIC_MAX && !take.test(port.published(number))) {
            long next = number + 1;
            long unused = next + latestView.allocations().toUnusedPort(port.published(next));
            number = Math.min(unused, Optional.ofNullable(own.ceiling(next)).orElse(unused));
        }
        lowest.put(port.protocolOrTcp(), number);
        return number > DYNAMIC_MAX ? port : port.published(number);
    }

    private static List<PortConfig> former(Service service, View latestView) {
        return latestView.service(service.id()).map(before -> before.endpoint().ports())
                .orElse(List.of());
    }

    /// Returns the first of the other services that publish a port's number.
    private static Optional<Service> other(PortConfig port, Service service, View latestView) {
        return latestView.allocations().publishers(port).stream()
                .filter(other -> !other.id().equals(service.id())).findFirst();
    }

    /// Returns the use that keeps a port from getting its number.
    private static Optional<Use> user(PortConfig port, Service service, View latestView) {
        if (port.publishedPort() == 0) {
            return Optional.empty();
        }
        return other(port, service, latestView).flatMap(other -> use(other, port))
                .filter(use -> !(port.onHost() && use.port().onHost()));
    }

    private static Optional<Use> use(Service other, PortConfig port) {
        return other.endpoint().ports().stream().filter(used ->
                used.publishedPort() == port.publishedPort()
                && used.protocolOrTcp().equals(port.protocolOrTcp()))
                .findFirst().map(used -> new Use(other, used));
    }
}
