package swarm.io.wire;

import java.io.EOFException;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import javax.net.ssl.SSLSocket;
import swarm.ca.NodeSubject;
import swarm.ca.Tls;
import swarm.core.protocol.Greeting;
import swarm.runtime.Backoff;
import swarm.runtime.Time;

/// Accepts connections on the node's port. For each one it performs the TLS handshake, checks the
/// epoch and the access rules, and sends its greeting, which says why the link is refused. Accepted
/// links are passed to the [LinkHandler].
///
/// A peer is unknown until it has proved an identity that the access check knows. The number of
/// unknown peers is limited, and so is the time of a handshake. An unknown peer that was accepted
/// has a little more time. If there are too many, a new connection replaces the one whose handshake
/// has taken longest, so idle connections cannot keep others out.
///
/// Threads: one for accepting, and a virtual one per connection. No input from
/// a peer ends the listener.
public final class LinkServer implements AutoCloseable {
    /// The kernel lowers it to its own maximum (net.core.somaxconn).
    private static final int BACKLOG = Integer.MAX_VALUE;
    /// A handshake that takes longer may only occupy a slot and can be dropped for a new
    /// connection. Shorter ones are more likely honest nodes that all connect at once.
    private static final long HELD_MS = 1_000;
    /// Pause after a failed accept: first, and maximum. Doubled each time.
    private static final long BACKOFF_MIN_MS = 10;
    private static final long BACKOFF_MAX_MS = 1_000;

    private final Listener listener;
    private final HandshakeConfig config;
    private final Callbacks callbacks;
    private final Limits limits;
    private final Semaphore strangers;
    /// Connections in their handshake, in the order of their arrival.
    private final ConcurrentSkipListMap<Long, PlainSocket> handshaking =
            new ConcurrentSkipListMap<>();
    private final Map<Thread, PlainSocket> connections = new ConcurrentHashMap<>();
    private final Thread acceptor = Thread.ofPlatform().name("port-accept")
            .unstarted(this::acceptAll);
    /// Set by `close` and never unset. Later connections are closed, and failures are not reported.
    private volatile boolean closed;

    /// Decides after the handshake who may connect.
    public interface AccessCheck {
        /// Returns why the connection is refused. Empty if it is allowed.
        Optional<String> refusal(Protocol protocol, Optional<NodeSubject> peer);

        /// Returns whether the node is a member. A node that was removed still has a certificate.
        default boolean knows(NodeSubject asker) {
            return true;
        }
    }

    /// Serves an accepted link, which is closed when this method returns.
    public interface LinkHandler {
        void serve(Link link) throws IOException;
    }

    /// The callbacks of a server.
    record Callbacks(AccessCheck accessCheck, LinkHandler handler, Consumer<Exception> onError) { }

    /// The timeout of a handshake's first message, the maximum number of unknown peers, and the
    /// time that one of them may stay connected.
    record Limits(long handshakeMs, int strangersMax, long strangerMs) {
        /// A join waits at most 10 s for the leader, and may have to be repeated once.
        static final Limits STANDARD = new Limits(Dialer.HANDSHAKE_MS, 64, 30_000);
    }

    private static final class Listener extends ServerSocket {
        Listener() throws IOException { }

        @Override public Socket accept() throws IOException {
            PlainSocket plain = new PlainSocket();
            implAccept(plain);
            return plain;
        }
    }

    private LinkServer(Listener listener, HandshakeConfig config, Callbacks callbacks,
            Limits limits) {
        this.listener = listener;
        this.config = config;
        this.callbacks = callbacks;
        this.limits = limits;
        this.strangers = new Semaphore(limits.strangersMax());
    }

    /// Starts listening. Port 0 selects a free port. Every connection uses the current certificate.
    /// Failed connections are reported to `problem`, from any thread. A failed accept is reported
    /// once, until accepting works again.
    public static LinkServer open(InetSocketAddress listen, HandshakeConfig config,
            AccessCheck accessCheck, LinkHandler handler,
            Consumer<Exception> problem) throws IOException {
        return open(listen, config, new Callbacks(accessCheck, handler, problem), Limits.STANDARD);
    }

    static LinkServer open(InetSocketAddress listen, HandshakeConfig config, Callbacks callbacks,
            Limits limits)
            throws IOException {
        Listener listener = new Listener();
        try {
            listener.setReuseAddress(true);
            listener.bind(listen, BACKLOG);
        } catch (IOException e) {
            listener.close();
            throw explained(listen, e);
        }
        LinkServer server = new LinkServer(listener, config, callbacks, limits);
        server.acceptor.start();
        return server;
    }

    private static IOException explained(InetSocketAddress listen, IOException e) {
        String where = "cannot listen on " + listen.getHostString() + ":" + listen.getPort() + ": ";
        boolean taken = e instanceof BindException && ("" + e.getMessage()).contains("in use");
        return new IOException(where + (taken ? "the address is already in use: end what listens "
                + "there (`ss -ltnp` names it), or choose another port" : e.getMessage()), e);
    }

    /// The port number, also if a free port was selected.
    public int port() {
        return listener.getLocalPort();
    }

    /// Closes the listener and all links, and waits for their threads. A handler must return when
    /// its link is closed or when it is interrupted, and must not call this method.
    @Override public void close() {
        closed = true;
        try {
            listener.close();
            LockSupport.unpark(acceptor);
            acceptor.join();
            for (PlainSocket plain : connections.values()) {
                plain.close();
            }
            for (Thread thread : connections.keySet()) {
                thread.interrupt();
                thread.join();
            }
        } catch (IOException e) {
            callbacks.onError().accept(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void acceptAll() {
        Backoff backoff = new Backoff(BACKOFF_MIN_MS, BACKOFF_MAX_MS);
        for (long number = 1; !closed; number++) {
            try {
                admit((PlainSocket) listener.accept(), number);
                backoff.succeeded();
            } catch (Exception | Error e) {
                if (!closed) {
                    backOff(e, backoff.nextDelayMs());
                }
            }
        }
    }

    /// Waits after a failed accept. The thread must survive every failure, even a lack of memory,
    /// because nobody could connect without it.
    private void backOff(Throwable failure, long ms) {
        if (ms == BACKOFF_MIN_MS) {
            callbacks.onError().accept(new IOException("cannot accept connections: " + failure,
                    failure));
        }
        LockSupport.parkNanos(ms * 1_000_000);
    }

    private void admit(PlainSocket plain, long number) throws IOException {
        if (!strangers.tryAcquire()) {
            Optional<PlainSocket> slowest = Optional.ofNullable(handshaking.firstEntry())
                    .map(Map.Entry::getValue).filter(each -> each.age() > HELD_MS);
            slowest.orElse(plain).close();
            if (slowest.isEmpty()) {
                return;
            }
            strangers.acquireUninterruptibly();
        }
        handshaking.put(number, plain);
        Thread thread = Thread.ofVirtual().name("port-" + number).unstarted(() ->
                serve(plain, number));
        connections.put(thread, plain);
        try {
            thread.start();
        } catch (Error | RuntimeException e) {
            connections.remove(thread);
            handshaking.remove(number);
            strangers.release();
            plain.close();
            throw e;
        }
    }

    private void serve(PlainSocket plain, long number) {
        boolean strange = true;
        try (plain) {
            Link link = handshake(plain);
            handshaking.remove(number);
            strange = link.peer().filter(peer -> link.protocol() != Protocol.ASK
                    || callbacks.accessCheck().knows(peer)).isEmpty();
            if (strange) {
                link.closeAfter(Time.now() + limits.strangerMs());
            } else {
                link.raiseFrameLimit();
                strangers.release();
            }
            callbacks.handler().serve(link);
        } catch (EOFException left) {
            return;
        } catch (Exception e) {
            if (!closed) {
                callbacks.onError().accept(e);
            }
        } finally {
            handshaking.remove(number);
            if (strange) {
                strangers.release();
            }
            connections.remove(Thread.currentThread());
        }
    }

    private Link handshake(PlainSocket plain) throws IOException {
        try {
            plain.setOptions();
            Link link = Link.handshake(plain, over(plain), limits.handshakeMs());
            Greeting greeting = Greeting.of(link.greeting());
            Optional<String> refusal = refusal(link, greeting);
            link.send(config.epochs().reply(greeting, link.peer(), link.release(),
                    refusal.orElse("")).frame(link.release()));
            if (refusal.isPresent()) {
                throw new RefusedException(refusal.get());
            }
            return link;
        } catch (IOException e) {
            throw new IOException(plain.getInetAddress().getHostAddress() + " was not let in: "
                    + e.getMessage(), e);
        }
    }

    /// Returns why a link is refused. The epoch is checked before the access rules: for a forced
    /// manager the other managers of its old swarm are only workers, but it must learn that they go
    /// on. A machine that joins has no epoch.
    private Optional<String> refusal(Link link, Greeting greeting) throws IOException {
        Optional<String> over = link.protocol() == Protocol.JOIN ? Optional.empty()
                : config.epochs().checkPeer(greeting, link.peer(),
                        greeting.manager().map(Greeting.Manager::addr));
        return over.isPresent() ? over
                : callbacks.accessCheck().refusal(link.protocol(), link.peer());
    }

    private SSLSocket over(PlainSocket plain) throws IOException {
        Tls now = config.tls().get();
        SSLSocket socket = (SSLSocket) now.context().getSocketFactory().createSocket(
                plain, plain.getInetAddress().getHostAddress(), plain.getPort(), true);
        socket.setUseClientMode(false);
        socket.setSSLParameters(now.server(Protocol.all()));
        return socket;
    }
}
