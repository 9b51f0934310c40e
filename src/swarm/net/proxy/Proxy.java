package swarm.net.proxy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channel;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import swarm.core.model.Entrance;
import swarm.core.model.Problem;
import swarm.core.model.TaskId;
import swarm.runtime.Time;

/// Binds published ports and forwards their traffic to tasks. One thread serves all ports and
/// connections, and never waits for one of them. A port that cannot be bound is tried again
/// every second.
public final class Proxy implements AutoCloseable {
    /// The most connections, datagrams or reads of one socket before the others have their turn.
    static final int TURN_MAX = 16;
    private static final long TICK_MS = 1_000;
    /// Holds the largest datagram.
    private static final int BUFFER_BYTES = 64 << 10;
    /// With more UDP ports, only those that are used get a socket for each of the host's addresses.
    private static final int EAGER_PORTS_MAX = 100;
    /// The most ports that a problem names.
    private static final int NAMED_MAX = 3;

    /// The names of the ports that are bound (`8080/tcp`), and which ports cannot be bound and why.
    public record Status(Set<String> bound, Optional<Problem> problem) { }

    /// Called when a socket is ready.
    interface Handler {
        void onReady(SelectionKey key);
    }

    final HostAddresses addresses;
    final Budget budget;
    final TcpProxy tcp;
    final UdpProxy udp;
    /// Data on its way from one socket to another. The proxy has no other direct memory.
    final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
    /// See [Mesh#setEntrances]. Replaced, never changed.
    volatile SortedMap<TaskId, Entrance> entrances = new TreeMap<>();
    /// See [Mesh#onMissingRule].
    volatile Runnable repair = () -> { };
    /// The bound ports for which the kernel has the operator's rules, see [Mesh#onRulesWritten].
    volatile Set<String> guarded = Set.of();
    /// When `repair` was called last, in monotonic ms.
    private long repairedAt = Time.now() - TICK_MS;
    private final Consumer<String> log;
    private final Consumer<Status> changed;
    /// Null until the first port is set and the thread starts.
    private volatile Selector selector;
    /// The listeners by the name of their port. Replaced by `set`, never changed.
    private volatile Map<String, Listener> wanted = Map.of();
    /// The value of `wanted` that the thread has applied last.
    private Map<String, Listener> applied = Map.of();
    /// The last argument of `changed`.
    private volatile Status status = new Status(Set.of(), Optional.empty());
    /// The ports that `status` is about. Guarded by this.
    private Set<String> tried = Set.of();
    /// Never unset.
    private volatile boolean closed;

    /// Ports are bound at `address`, or at all addresses if it is empty. `changed` is called on
    /// the proxy's thread with each new status.
    public Proxy(Optional<InetAddress> address, Budget budget, Consumer<String> log,
            Consumer<Status> changed) {
        this.addresses = new HostAddresses(address);
        this.budget = budget;
        this.log = log;
        this.changed = changed;
        this.tcp = new TcpProxy(this, log);
        this.udp = new UdpProxy(this);
    }

    /// Serves exactly these ports. New clients get the new targets as soon as this method returns;
    /// ports are bound and closed shortly afterwards. No TCP connection is closed.
    public synchronized void set(List<PublishedPort> ports) {
        Map<String, Listener> next = new LinkedHashMap<>();
        for (PublishedPort port : closed ? List.<PublishedPort>of() : ports) {
            Listener listener = Optional.ofNullable(wanted.get(port.name()))
                    .orElseGet(() -> new Listener(this, port, log));
            listener.set(port);
            next.put(port.name(), listener);
        }
        wanted = next;
        notifyAll();
        if (selector != null) {
            selector.wakeup();
        } else if (!next.isEmpty()) {
            start();
        }
    }

    /// Like [#set] with the ports that are served now, but for those that have changed or are gone.
    /// If only targets have changed, the thread has nothing to do.
    synchronized void change(List<PublishedPort> changed, List<String> gone) {
        if (gone.isEmpty() && changed.stream().allMatch(port -> wanted.containsKey(port.name())
                && wanted.get(port.name()).port().subnet().equals(port.subnet()))) {
            changed.forEach(port -> wanted.get(port.name()).set(port));
            return;
        }
        TreeMap<String, PublishedPort> all = new TreeMap<>();
        wanted.forEach((name, listener) -> all.put(name, listener.port()));
        gone.forEach(all::remove);
        changed.forEach(port -> all.put(port.name(), port));
        set(List.copyOf(all.values()));
    }

    /// Returns the status once the thread has tried to bind all ports that were set.
    synchronized Status awaitStatus() {
        Time.await(this, Long.MAX_VALUE, () -> tried.equals(wanted.keySet()));
        return status;
    }

    /// Closes the ports. The thread ends with the last TCP connection.
    @Override public synchronized void close() {
        closed = true;
        set(List.of());
    }

    private void start() {
        try {
            selector = Selector.open();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot serve published ports: " + e.getMessage(), e);
        }
        Thread.ofPlatform().daemon().name("ports").start(this::run);
    }

    private void run() {
        try (Selector _ = selector) {
            long tickAt = Time.now();
            while (!closed || !applied.isEmpty() || !selector.keys().isEmpty()) {
                long now = Time.now();
                if (wanted != applied || now - tickAt >= 0) {
                    tickAt = now + TICK_MS;
                    apply(wanted);
                    udp.expire();
                    tcp.endOrphans();
                    if (isAtRest()) {
                        selector.select(Proxy::onReady);
                    }
                } else {
                    long waitMs = Math.min(tickAt - now, tcp.expire());
                    selector.select(Proxy::onReady, waitMs + 1);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot serve published ports: " + e.getMessage(), e);
        }
    }

    /// Whether only a client or a change can give the thread work: no timeout runs, no socket is
    /// missing or paused, and none depends on the host's addresses.
    private boolean isAtRest() {
        boolean onlyPlainTcp = applied.values().stream().map(Listener::port)
                .allMatch(port -> !port.udp() && port.subnet().isEmpty());
        boolean onlyListens = selector.keys().stream()
                .allMatch(key -> key.isValid() && key.interestOps() == SelectionKey.OP_ACCEPT);
        boolean upToDate = wanted == applied && !closed;
        return onlyPlainTcp && onlyListens && upToDate && status.problem().isEmpty();
    }

    private static void onReady(SelectionKey key) {
        if (key.isValid()) {
            ((Handler) key.attachment()).onReady(key);
        }
    }

    private void apply(Map<String, Listener> next) throws IOException {
        applied.forEach((name, listener) -> {
            if (next.get(name) == listener) {
                listener.closeOutdated();
            } else {
                listener.close();
            }
        });
        applied = next;
        // A closed socket keeps its port until the next selection.
        selector.selectNow(Proxy::onReady);
        boolean few = next.values().stream().filter(listener -> listener.port().udp())
                .count() <= EAGER_PORTS_MAX;
        next.values().forEach(listener -> listener.bind(few));
        report(new Status(next.keySet().stream().filter(name -> next.get(name).bound())
                .collect(Collectors.toUnmodifiableSet()), problem(next.values())));
        synchronized (this) {
            tried = next.keySet();
            notifyAll();
        }
    }

    private static Optional<Problem> problem(Collection<Listener> listeners) {
        List<Problem> all = listeners.stream().flatMap(one -> one.problem().stream()).toList();
        String named = Problem.causes(all.stream().limit(NAMED_MAX).toList());
        String more = all.size() <= NAMED_MAX ? "" : "; nor " + (all.size() - NAMED_MAX) + " more";
        return all.stream().findFirst().map(first -> first.withCause(named + more));
    }

    private void report(Status now) {
        if (now.problem().isPresent() && !now.problem().equals(status.problem())) {
            log.accept(now.problem().get().cause() + "; retrying");
        }
        if (!now.equals(status)) {
            status = now;
            changed.accept(now);
        }
    }

    /// Whether a port serves this client. The operator's rules in DOCKER-USER do not see the
    /// proxy's clients, so it must not stand in for a rule that is missing.
    boolean admits(PublishedPort port, InetAddress client) {
        boolean isIpv6 = client instanceof Inet6Address;
        boolean admitted = !port.kernelOnly() || isIpv6 && guarded.contains(port.name())
                || client.isLoopbackAddress() || addresses.all().contains(client);
        if (!admitted && !isIpv6 && Time.now() - repairedAt >= TICK_MS) {
            repairedAt = Time.now();
            repair.run();
        }
        return admitted;
    }

    /// Returns the address to dial for a client: the task's entrance, or else its own address. An
    /// entrance counts only while the host has its address, because the tunnel may be missing.
    ///
    /// A socket that was bound to choose its source would hold its port for all destinations, so
    /// many short connections would use up the host's ports.
    InetSocketAddress destination(Target target, String protocol, InetAddress client) {
        Entrance entrance = entrances.get(target.id());
        if (entrance == null || client.isLoopbackAddress()) {
            return target.address();
        }
        Optional<InetAddress> address = entrance.addresses().stream().map(InetAddress::ofLiteral)
                .filter(addresses.all()::contains).findFirst();
        Optional<Long> port = entrance.portTo(protocol, target.address().getPort());
        return address.isEmpty() || port.isEmpty() ? target.address()
                : new InetSocketAddress(address.get(), Math.toIntExact(port.get()));
    }

    /// Has the thread call `handler` whenever the socket is ready for one of the operations.
    SelectionKey register(SelectableChannel socket, int operations, Handler handler)
            throws IOException {
        return socket.configureBlocking(false).register(selector, operations, handler);
    }

    static void close(Channel socket) {
        try {
            socket.close();
        } catch (IOException e) {
            // The kernel releases the socket even then.
            return;
        }
    }
}
