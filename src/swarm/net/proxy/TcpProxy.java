package swarm.net.proxy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import swarm.runtime.Time;

/// Accepts the connections of all TCP ports, and finds a task for each: if one does not accept,
/// the next is tried. The client is reset if none accepts, or if it has used up its share of the
/// [Budget]. A [TcpConnection] forwards the data.
///
/// Used only by the proxy's thread, except for [#disconnectIf].
final class TcpProxy {
    /// Connection timeout of a task's machine. TCP repeats a lost first packet after a second.
    private static final long CONNECT_MS = 1_500;
    private static final long LOG_INTERVAL_MS = 60_000;
    /// A connection has one socket to the client and one to the task.
    private static final int SOCKETS = 2;

    private final Proxy proxy;
    private final Consumer<String> log;
    /// The attempts in progress, in the order of their deadlines.
    private final SequencedSet<Attempt> attempts = new LinkedHashSet<>();
    /// The open connections, and those of them whose tasks are gone.
    private final Map<TcpConnection, Route> connections = new ConcurrentHashMap<>();
    private final Set<TcpConnection> orphans = ConcurrentHashMap.newKeySet();
    /// When a refusal was logged last, in monotonic ms.
    private long loggedAt = Time.now() - LOG_INTERVAL_MS;

    /// An accepted client, and the tasks that it has not tried yet.
    private record Client(SocketChannel socket, String name, int port, LoadBalancer balancer,
            Iterator<Target> untried) { }

    /// The published port and the task of a connection.
    private record Route(int port, Target target) { }

    /// A connection to a task that is being made. `deadline` is in monotonic ms.
    private record Attempt(Client client, Target target, SocketChannel task, long deadline) { }

    TcpProxy(Proxy proxy, Consumer<String> log) {
        this.proxy = proxy;
        this.log = log;
    }

    /// Accepts the clients that wait at a port. If the system has no socket for them, the port is
    /// paused until the proxy's next tick.
    void accept(SelectionKey key, PublishedPort port, LoadBalancer balancer) {
        try {
            for (int i = 0; i < Proxy.TURN_MAX; i++) {
                SocketChannel socket = ((ServerSocketChannel) key.channel()).accept();
                if (socket == null) {
                    return;
                }
                admit(socket, port, balancer);
            }
        } catch (IOException e) {
            key.interestOps(0);
        }
    }

    private void admit(SocketChannel socket, PublishedPort port, LoadBalancer balancer)
            throws IOException {
        InetSocketAddress from = (InetSocketAddress) socket.getRemoteAddress();
        if (!proxy.admits(port, from.getAddress())) {
            TcpConnection.reset(socket);
            return;
        }
        String name = Budget.client(from.getAddress());
        if (proxy.budget.take(name, SOCKETS)) {
            tryNext(new Client(socket, name, port.number(), balancer, balancer.next().iterator()));
            return;
        }
        TcpConnection.reset(socket);
        if (Time.now() - loggedAt >= LOG_INTERVAL_MS) {
            loggedAt = Time.now();
            log.accept("published ports refuse further connections of " + from.getHostString()
                    + ": it has used up its share of the daemon's memory or open files");
        }
    }

    private void tryNext(Client client) {
        try {
            while (client.untried().hasNext()) {
                if (begin(new Attempt(client, client.untried().next(), SocketChannel.open(),
                        Time.now() + CONNECT_MS))) {
                    return;
                }
            }
            refuse(client);
        } catch (IOException noSocket) {
            refuse(client);
        }
    }

    private void refuse(Client client) {
        TcpConnection.reset(client.socket());
        proxy.budget.release(client.name(), SOCKETS);
    }

    /// Returns false if the attempt has failed at once.
    private boolean begin(Attempt attempt) {
        try {
            proxy.register(attempt.task(), SelectionKey.OP_CONNECT, _ -> onConnectable(attempt));
            attempts.add(attempt);
            InetAddress client = attempt.client().socket().socket().getInetAddress();
            if (attempt.task().connect(proxy.destination(attempt.target(), "tcp", client))) {
                onConnectable(attempt);
            }
            return true;
        } catch (IOException e) {
            abandon(attempt, e);
            return false;
        }
    }

    private void onConnectable(Attempt attempt) {
        Client client = attempt.client();
        try {
            if (attempt.task().finishConnect()) {
                attempts.remove(attempt);
                client.balancer().markReachable(attempt.target());
                forward(attempt);
            }
        } catch (IOException e) {
            abandon(attempt, e);
            tryNext(client);
        }
    }

    private void forward(Attempt attempt) {
        Client client = attempt.client();
        String name = client.name();
        var connection = new TcpConnection(proxy, client.socket(), attempt.task(), closed -> {
            connections.remove(closed);
            proxy.budget.release(name, SOCKETS);
        });
        connections.put(connection, new Route(client.port(), attempt.target()));
        connection.start();
    }

    /// See [Mesh#disconnectIf].
    void disconnectIf(BiPredicate<Integer, Target> gone) {
        connections.forEach((connection, route) -> {
            if (gone.test(route.port(), route.target())) {
                orphans.add(connection);
            }
        });
    }

    /// Resets the connections to tasks that are gone, once their last data is passed on.
    void endOrphans() {
        orphans.retainAll(connections.keySet());
        orphans.forEach(TcpConnection::abortIfSilent);
    }

    private void abandon(Attempt attempt, IOException why) {
        attempts.remove(attempt);
        Proxy.close(attempt.task());
        attempt.client().balancer().markUnreachable(attempt.target(), why);
    }

    /// Ends the attempts that have taken too long. Returns the ms until the next one does.
    long expire() {
        while (!attempts.isEmpty()) {
            Attempt first = attempts.getFirst();
            long leftMs = first.deadline() - Time.now();
            if (leftMs > 0) {
                return leftMs;
            }
            abandon(first, new SocketTimeoutException("Connect timed out"));
            tryNext(first.client());
        }
        return Long.MAX_VALUE;
    }
}
