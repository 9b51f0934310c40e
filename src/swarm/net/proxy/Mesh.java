package swarm.net.proxy;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import swarm.core.model.Backend;
import swarm.core.model.Entrance;
import swarm.core.model.PortConfig;
import swarm.core.model.Problem;
import swarm.core.model.Subnet;
import swarm.core.model.TaskId;
import swarm.core.store.SharedMap;

/// The published ports of a node, as the agent has set them. A [Proxy] serves them.
public final class Mesh implements AutoCloseable {
    private final Proxy proxy;

    /// The arguments of the last `set`.
    private volatile SharedMap<TaskId, Backend> backends = SharedMap.empty();
    private boolean kernelOnly;
    /// The last result of [#awaitBound]. Used by the thread that writes the kernel's rules.
    private Set<String> lastBound = Set.of();

    /// The tasks behind each port, by its name. No port is empty.
    private final TreeMap<String, TreeMap<TaskId, Way>> ways = new TreeMap<>();

    private record Way(Target target, Optional<Subnet> subnet) { }

    /// Binds the published ports on all interfaces. If `address` is a loopback address, several
    /// nodes share the machine, and they are bound only there. `shut` is called on the proxy's
    /// thread whenever ports have been bound or closed or have failed, with the ports that cannot
    /// be bound and why; the cause is empty if all are open.
    public Mesh(String address, Consumer<String> log, Consumer<Problem> shut) {
        this.proxy = new Proxy(
                Optional.of(InetAddress.ofLiteral(address)).filter(InetAddress::isLoopbackAddress),
                Budget.ofProcess(), log,
                status -> shut.accept(status.problem().orElse(Problem.Kind.PORTS.of(""))));
    }

    /// Sets what to do when a client has arrived that the kernel should have forwarded. It is
    /// called on the proxy's thread, at most once a second.
    public void onMissingRule(Runnable repair) {
        proxy.repair = repair;
    }

    /// Sets the entrances of this node's containers, for the clients that are not on loopback.
    public void setEntrances(SortedMap<TaskId, Entrance> entrances) {
        proxy.entrances = entrances;
    }

    /// Opens exactly the ports of these backends, and forwards them there. See [PublishedPort] for
    /// `onlyKernel`. Called by one thread.
    public void set(SharedMap<TaskId, Backend> now, boolean onlyKernel) {
        TreeSet<String> changed =
                new TreeSet<>(onlyKernel == kernelOnly ? Set.of() : ways.keySet());
        kernelOnly = onlyKernel;
        for (SharedMap.Difference<TaskId, Backend> change : now.since(backends)) {
            change.before().ifPresent(backend -> backend.published().forEach(port ->
                    ways.get(port.publishedKey()).remove(change.key())));
            change.now().ifPresent(this::add);
            change.values().forEach(backend ->
                    backend.published().forEach(port -> changed.add(port.publishedKey())));
        }
        backends = now;
        List<String> gone = changed.stream().filter(name -> ways.get(name).isEmpty()).toList();
        gone.forEach(ways::remove);
        proxy.change(changed.stream().filter(ways::containsKey).map(this::port).toList(), gone);
    }

    private void add(Backend backend) {
        InetAddress address = InetAddress.ofLiteral(backend.address());
        for (PortConfig port : backend.published()) {
            Target target = new Target(backend.task(), backend.name(),
                    new InetSocketAddress(address, Math.toIntExact(port.targetPort())));
            ways.computeIfAbsent(port.publishedKey(), _ -> new TreeMap<>())
                    .put(backend.task(), new Way(target, backend.subnet()));
        }
    }

    private PublishedPort port(String name) {
        Collection<Way> all = ways.get(name).values();
        return new PublishedPort(Integer.parseInt(name.split("/")[0]), name.split("/")[1],
                all.stream().flatMap(way -> way.subnet().stream()).findFirst(),
                all.stream().map(Way::target).toList(), kernelOnly);
    }

    /// Has the TCP connections ended whose task is `gone`, given their published port. Tasks that
    /// get new clients are not tested. May be called by any thread.
    public void disconnectIf(BiPredicate<Integer, Target> gone) {
        proxy.tcp.disconnectIf(
                (port, target) -> backends.find(target.id()).isEmpty() && gone.test(port, target));
    }

    /// Returns the ports that are bound, such as `8080/tcp`, once all that were set are tried.
    public Set<String> awaitBound() {
        lastBound = proxy.awaitStatus().bound();
        return lastBound;
    }

    /// Opens the ports that [#awaitBound] has returned last to IPv6 clients. The firewall now drops
    /// those clients to whom the operator has closed a port.
    public void onRulesWritten() {
        proxy.guarded = lastBound;
    }

    /// Closes the ports. Existing TCP connections continue until one of their ends closes them.
    @Override public void close() {
        proxy.close();
    }
}
