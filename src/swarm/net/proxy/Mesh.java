package swarm.net.proxy;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import swarm.core.model.Backend;
import swarm.core.model.PortConfig;
import swarm.core.model.Subnet;

/// The published ports of a node, as the agent has set them. A [Proxy] serves them.
public final class Mesh implements AutoCloseable {
    private final Proxy proxy;

    /// Binds the published ports on all interfaces. If `address` is a loopback address, several
    /// nodes share the machine, and they are bound only there. `shut` is called on the proxy's
    /// thread whenever ports have been bound or closed or have failed, with the ports that cannot
    /// be bound and why; the text is empty if all are open.
    public Mesh(String address, Consumer<String> log, Consumer<String> shut) {
        this.proxy = new Proxy(
                Optional.of(InetAddress.ofLiteral(address)).filter(InetAddress::isLoopbackAddress),
                Budget.ofProcess(), log, status -> shut.accept(status.problem()));
    }

    /// Opens exactly the ports of these backends, and leads them there.
    public void set(List<Backend> backends) {
        TreeMap<String, List<Target>> targets = new TreeMap<>();
        TreeMap<String, Optional<Subnet>> subnets = new TreeMap<>();
        for (Backend backend : backends) {
            InetAddress address = InetAddress.ofLiteral(backend.address());
            for (PortConfig port : backend.published()) {
                String name = port.publishedKey();
                targets.computeIfAbsent(name, _ -> new ArrayList<>()).add(new Target(backend.name(),
                        new InetSocketAddress(address, Math.toIntExact(port.targetPort()))));
                subnets.merge(name, backend.subnet(), (known, its) -> known.or(() -> its));
            }
        }
        proxy.set(targets.keySet().stream().map(name -> new PublishedPort(
                Integer.parseInt(name.split("/")[0]), name.split("/")[1], subnets.get(name),
                targets.get(name))).toList());
    }

    /// Returns the ports that are bound, such as `8080/tcp`, once all that were set are tried.
    public Set<String> awaitBound() {
        return proxy.awaitStatus().bound();
    }

    /// Closes the ports. Existing TCP connections continue until one of their ends closes them.
    @Override public void close() {
        proxy.close();
    }
}
