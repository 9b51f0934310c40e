package swarm.http;

import java.io.IOException;
import java.nio.channels.ServerSocketChannel;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import swarm.runtime.Time;

/// Accepts connections on a socket that is already bound, up to a maximum number, and serves each
/// on a virtual thread. Survives exceptions in handlers and running out of file descriptors.
///
/// Stopping closes idle connections at once and gives running requests some time to finish. Then it
/// closes all others, including tunnels.
public final class HttpServer {
    /// Pause after a failed accept, for example if there are no free file descriptors.
    private static final long PAUSE_NANOS = 100_000_000;

    private final ServerSocketChannel listener;
    final ServerLimits limits;
    final Handler handler;
    final Consumer<Exception> onError;
    private final Thread acceptor;
    private final Set<ServerConnection> connections = ConcurrentHashMap.newKeySet();
    private final StreamLimit allStreams;
    /// The places for the connections of other listeners, and the limit of their streams.
    private final Semaphore remotePlaces;
    private final StreamLimit remoteStreams;
    /// Cleared by `stop` and never set again: the server then accepts no connections and no
    /// requests.
    volatile boolean running = true;

    /// `troubles` may be called from any thread. It receives the exceptions of handlers, the
    /// first of several failures in a row to accept a connection, and a report of leaked streams.
    public HttpServer(ServerSocketChannel listener, ServerLimits limits, Handler handler,
            Consumer<Exception> troubles) {
        this.limits = limits;
        this.listener = listener;
        this.handler = handler;
        this.onError = troubles;
        this.allStreams = new StreamLimit(limits.connectionsMax(), troubles);
        this.remotePlaces = new Semaphore(remoteMax());
        this.remoteStreams = new StreamLimit(remoteMax(), troubles);
        this.acceptor = Thread.ofPlatform().name("http-accept").unstarted(this::acceptAll);
    }

    public void start() {
        acceptor.start();
    }

    /// Serves a connection that another listener has accepted, and waits until it has ended. Such
    /// connections get half of the limit, so that they cannot lock the local clients out.
    public void serve(ByteStream stream) throws InterruptedException {
        ServerConnection connection = new ServerConnection(this, new HttpConnection(stream),
                List.of(remoteStreams, allStreams));
        if (!remotePlaces.tryAcquire()) {
            connection.rejectOverLimit(remoteMax());
            return;
        }
        try {
            Optional<Thread> thread = admit(connection, "http-" + Thread.currentThread().getName());
            if (thread.isPresent()) {
                thread.get().join();
            }
        } finally {
            remotePlaces.release();
        }
    }

    private int remoteMax() {
        return limits.connectionsMax() / 2;
    }

    public void stop(long graceMs) throws IOException, InterruptedException {
        running = false;
        listener.close();
        acceptor.join();
        for (ServerConnection connection : connections) {
            connection.closeIfIdle();
        }
        awaitConnections(Time.now() + graceMs);
        for (ServerConnection connection : connections) {
            connection.close();
        }
    }

    private synchronized void awaitConnections(long until) throws InterruptedException {
        for (long left = 1; left > 0 && !connections.isEmpty(); ) {
            left = until - Time.now();
            wait(Math.max(1, left));
        }
    }

    void gone(ServerConnection connection) {
        connections.remove(connection);
        synchronized (this) {
            notifyAll();
        }
    }

    /// Reports an exception, unless it is an IOException: a broken connection is not the server's
    /// fault.
    void report(Exception e) {
        if (!(e instanceof IOException)) {
            onError.accept(e);
        }
    }

    private void acceptAll() {
        boolean works = true;
        for (long number = 1; running; number++) {
            try {
                HttpConnection accepted = new HttpConnection(new SocketStream(listener.accept()));
                admit(new ServerConnection(this, accepted, List.of(allStreams)), "http-" + number);
                works = true;
            } catch (Exception | Error e) {
                if (running && works) {
                    onError.accept(new IOException("cannot accept connections: " + e, e));
                }
                works = false;
                LockSupport.parkNanos(running ? PAUSE_NANOS : 1);
            }
        }
    }

    /// Returns the thread that serves the connection; empty if it was refused.
    private Optional<Thread> admit(ServerConnection connection, String name) {
        if (connections.size() >= limits.connectionsMax()) {
            connection.rejectOverLimit(limits.connectionsMax());
            return Optional.empty();
        }
        connections.add(connection);
        return Optional.of(Thread.ofVirtual().name(name).start(connection));
    }
}
