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
import java.util.function.Supplier;
import swarm.runtime.Backoff;

/// Accepts TCP connections on a port that anybody may reach, and passes each to a handler.
///
/// A peer is a stranger until the handler trusts it, and the number of strangers is limited. If
/// there are too many, a new connection replaces the oldest one that the handler has not kept, so
/// idle connections cannot keep others out.
///
/// Threads: one for accepting, and a virtual one per connection. No input from
/// a peer ends the listener.
public final class Acceptor implements AutoCloseable {
    /// The kernel lowers it to its own maximum (net.core.somaxconn).
    private static final int BACKLOG = Integer.MAX_VALUE;
    private static final int UNPRIVILEGED_PORT_MIN = 1_024;
    /// A handshake that takes longer may only occupy a slot and can be dropped for a new
    /// connection. Shorter ones are more likely honest peers that all connect at once.
    private static final long HELD_MS = 1_000;
    /// Pause after a failed accept: first, and maximum. Doubled each time.
    private static final long BACKOFF_MIN_MS = 10;
    private static final long BACKOFF_MAX_MS = 1_000;

    private final Listener listener;
    private final Consumer<Exception> onError;
    private final Semaphore strangers;
    /// The connections that a new one may replace, in the order of their arrival.
    private final ConcurrentSkipListMap<Long, PlainSocket> replaceable =
            new ConcurrentSkipListMap<>();
    private final Map<Thread, PlainSocket> connections = new ConcurrentHashMap<>();
    /// The accepting thread; set by `start`.
    private Optional<Thread> accepting = Optional.empty();
    /// Set by `close` and never unset. Later connections are closed, and failures are not reported.
    private volatile boolean closed;

    /// Serves a connection, which is closed when this method returns.
    public interface ArrivalHandler {
        void serve(Arrival arrival) throws IOException;
    }

    /// A failure of the port itself, and not of one connection.
    static final class AcceptException extends IOException {
        private static final long serialVersionUID = 1;

        AcceptException(Throwable cause) {
            super("cannot accept connections: " + cause, cause);
        }
    }

    /// An accepted connection. Only its own thread uses it.
    public final class Arrival {
        private final PlainSocket socket;
        private final long number;
        /// Whether the connection holds a permit of `strangers`.
        private boolean stranger = true;

        private Arrival(PlainSocket socket, long number) {
            this.socket = socket;
            this.number = number;
        }

        public PlainSocket socket() {
            return socket;
        }

        /// Prevents that a new connection replaces this one.
        void keep() {
            replaceable.remove(number);
        }

        /// Keeps the connection, and no longer counts it as a stranger's.
        public void trust() {
            keep();
            strangers.release(stranger ? 1 : 0);
            stranger = false;
        }
    }

    private static final class Listener extends ServerSocket {
        private final Supplier<PlainSocket> sockets;

        Listener(Supplier<PlainSocket> sockets) throws IOException {
            this.sockets = sockets;
        }

        @Override public PlainSocket accept() throws IOException {
            PlainSocket plain = sockets.get();
            implAccept(plain);
            return plain;
        }
    }

    private Acceptor(Listener listener, int strangersMax, Consumer<Exception> onError) {
        this.listener = listener;
        this.onError = onError;
        this.strangers = new Semaphore(strangersMax);
    }

    /// Binds the port; 0 selects a free one. Failed connections are reported to `onError`, from any
    /// thread. A failed accept is reported once, until accepting works again.
    ///
    /// @throws IOException with a one-sentence message
    public static Acceptor bind(InetSocketAddress listen, int strangersMax,
            Supplier<PlainSocket> sockets, Consumer<Exception> onError) throws IOException {
        Listener listener = new Listener(sockets);
        try {
            listener.setReuseAddress(true);
            listener.bind(listen, BACKLOG);
        } catch (IOException e) {
            listener.close();
            throw explained(listen, e);
        }
        return new Acceptor(listener, strangersMax, onError);
    }

    /// Throws what [#bind] would throw now. Does not listen, so no peer connects meanwhile.
    public static void checkBindable(InetSocketAddress listen) throws IOException {
        try (Socket probe = new Socket()) {
            probe.setReuseAddress(true);
            probe.bind(listen);
        } catch (IOException e) {
            throw explained(listen, e);
        }
    }

    private static IOException explained(InetSocketAddress listen, IOException e) {
        String where = "cannot listen on " + listen.getHostString() + ":" + listen.getPort() + ": ";
        boolean taken = e instanceof BindException && mayBind(listen);
        return new IOException(where + (taken ? "the address is already in use: end what listens "
                + "there (`ss -ltnp` names it), or choose another port" : e.getMessage()), e);
    }

    /// Whether the host has the address, and this user may have the port. The system's message
    /// would tell, but depends on the locale.
    private static boolean mayBind(InetSocketAddress listen) {
        try (Socket probe = new Socket()) {
            probe.bind(new InetSocketAddress(listen.getAddress(), 0));
            return listen.getPort() >= UNPRIVILEGED_PORT_MIN
                    || System.getProperty("user.name").equals("root");
        } catch (IOException notHere) {
            return false;
        }
    }

    public synchronized void start(ArrivalHandler handler) {
        accepting = Optional.of(
                Thread.ofPlatform().name("port-accept").start(() -> acceptAll(handler)));
    }

    /// Closes the listener and all connections, and waits for their threads. A handler must return
    /// when its socket is closed or when it is interrupted, and must not call this method.
    @Override public synchronized void close() {
        closed = true;
        try {
            listener.close();
            if (accepting.isPresent()) {
                LockSupport.unpark(accepting.get());
                accepting.get().join();
            }
            for (PlainSocket plain : connections.values()) {
                plain.close();
            }
            for (Thread thread : connections.keySet()) {
                thread.interrupt();
                thread.join();
            }
        } catch (IOException e) {
            onError.accept(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void acceptAll(ArrivalHandler handler) {
        Backoff backoff = new Backoff(BACKOFF_MIN_MS, BACKOFF_MAX_MS);
        for (long number = 1; !closed; number++) {
            try {
                admit(new Arrival(listener.accept(), number), handler);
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
            onError.accept(new AcceptException(failure));
        }
        LockSupport.parkNanos(ms * 1_000_000);
    }

    private void admit(Arrival arrival, ArrivalHandler handler) throws IOException {
        PlainSocket plain = arrival.socket;
        if (!strangers.tryAcquire()) {
            Optional<PlainSocket> slowest = Optional.ofNullable(replaceable.firstEntry())
                    .map(Map.Entry::getValue).filter(each -> each.age() > HELD_MS);
            slowest.orElse(plain).close();
            if (slowest.isEmpty()) {
                return;
            }
            strangers.acquireUninterruptibly();
        }
        replaceable.put(arrival.number, plain);
        Thread thread = Thread.ofVirtual().name("port-" + arrival.number).unstarted(() ->
                serve(arrival, handler));
        connections.put(thread, plain);
        try {
            thread.start();
        } catch (Error | RuntimeException e) {
            forget(arrival, thread);
            plain.close();
            throw e;
        }
    }

    private void serve(Arrival arrival, ArrivalHandler handler) {
        try (arrival.socket) {
            handler.serve(arrival);
        } catch (EOFException left) {
            return;
        } catch (Exception e) {
            if (!closed) {
                onError.accept(e);
            }
        } finally {
            forget(arrival, Thread.currentThread());
        }
    }

    private void forget(Arrival arrival, Thread thread) {
        arrival.keep();
        strangers.release(arrival.stranger ? 1 : 0);
        connections.remove(thread);
    }
}
