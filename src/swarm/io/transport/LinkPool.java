package swarm.io.transport;

import java.io.IOException;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Supplier;
import swarm.io.wire.Dialer;
import swarm.io.wire.Link;
import swarm.io.wire.Protocol;

/// A pool of idle links to managers, which saves the handshake for the next request. TCP keep-alive
/// checks idle links, however long they are idle.
final class LinkPool implements AutoCloseable {
    private static final int KEPT_MAX = 8;

    private final Supplier<Dialer> dialer;
    private final Protocol protocol;

    /// The idle links by address, the newest last.
    private final Map<String, Deque<Link>> kept = new ConcurrentHashMap<>();
    /// The addresses to which a link is being opened in advance.
    private final Set<String> preconnecting = ConcurrentHashMap.newKeySet();
    /// Set once: links are no longer kept.
    private volatile boolean closed;

    LinkPool(Supplier<Dialer> dialer, Protocol protocol) {
        this.dialer = dialer;
        this.protocol = protocol;
    }

    Link dial(String addr) throws IOException {
        return dialer.get().dial(addr, protocol, Dialer.CONNECT_MS);
    }

    /// Removes and returns an idle link to the address. The other end may have closed it.
    Optional<Link> take(String addr) {
        return Optional.ofNullable(at(addr).pollLast());
    }

    void keep(String addr, Link link) {
        at(addr).addLast(link);
        if (closed || at(addr).size() > KEPT_MAX) {
            Optional.ofNullable(at(addr).pollFirst()).ifPresent(Link::close);
        }
    }

    /// Opens a link in advance if none is idle or being opened. Failures are ignored; the caller
    /// that needs the link reports them.
    void preconnect(String addr) {
        if (!preconnecting.add(addr)) {
            return;
        }
        try {
            Optional<Link> idle = take(addr).filter(Link::isOpen);
            keep(addr, idle.isPresent() ? idle.get() : dial(addr));
        } catch (IOException unreachable) {
            // The next request dials again.
        } finally {
            preconnecting.remove(addr);
        }
    }

    /// Whether there is an idle link to the address.
    boolean has(String addr) {
        return !at(addr).isEmpty();
    }

    /// Closes the links to all other addresses.
    void keepOnly(List<String> addrs) {
        kept.forEach((there, links) -> {
            if (!addrs.contains(there)) {
                for (Link link = links.poll(); link != null; link = links.poll()) {
                    link.close();
                }
            }
        });
    }

    private Deque<Link> at(String addr) {
        return kept.computeIfAbsent(addr, _ -> new ConcurrentLinkedDeque<>());
    }

    @Override public void close() {
        closed = true;
        keepOnly(List.of());
    }
}
