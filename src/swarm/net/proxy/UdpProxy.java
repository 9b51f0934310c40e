package swarm.net.proxy;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import swarm.runtime.Time;

/// Forwards the datagrams of all UDP ports to tasks, and their replies back. All datagrams from one
/// port of a client form a session and go to the same task. A session ends after a minute without
/// traffic, or if its task no longer belongs to the port. A client that has used up its share of
/// the [Budget] gives up its oldest session for a new one.
///
/// Used only by the proxy's thread.
final class UdpProxy {
    private static final long IDLE_MS = 60_000;

    private final Proxy proxy;
    /// The sessions of each client that has any, the least recently used first.
    private final Map<String, SequencedMap<Source, Session>> byClient = new HashMap<>();

    /// A client's address and the socket that receives its datagrams.
    private record Source(InetSocketAddress address, DatagramChannel socket) {
        String client() {
            return Budget.client(address.getAddress());
        }
    }

    /// A source and the task that serves it.
    private static final class Session {
        private final LoadBalancer balancer;
        private final Target target;
        private final DatagramChannel task;
        /// Changes once if the session began before the port had a socket for its address.
        private Source source;
        /// The time of the last datagram in either direction, in monotonic ms.
        private long usedAt;

        Session(Source source, LoadBalancer balancer, Target target, DatagramChannel task) {
            this.source = source;
            this.balancer = balancer;
            this.target = target;
            this.task = task;
        }
    }

    UdpProxy(Proxy proxy) {
        this.proxy = proxy;
    }

    /// Forwards the datagrams that wait at a socket of a port. `common` is the port's socket for
    /// all addresses, or the same socket if there is none.
    void forward(DatagramChannel socket, DatagramChannel common, PublishedPort port,
            LoadBalancer balancer) {
        try {
            for (int i = 0; i < Proxy.TURN_MAX
                    && socket.receive(proxy.buffer.clear()) instanceof InetSocketAddress from;
                    i++) {
                Source source = new Source(from, socket);
                Optional<Session> known = find(source).or(() -> find(new Source(from, common)));
                if (!proxy.admits(port, from.getAddress())) {
                    known.ifPresent(this::end);
                } else if (known.isPresent() && balancer.contains(known.get().target)) {
                    send(known.get(), source);
                } else {
                    known.ifPresent(this::end);
                    begin(source, balancer);
                }
            }
        } catch (IOException e) {
            // The system has refused a socket or memory. A datagram is lost.
            return;
        }
    }

    private Optional<Session> find(Source source) {
        return Optional.ofNullable(byClient.get(source.client())).map(own -> own.get(source));
    }

    private void begin(Source source, LoadBalancer balancer) throws IOException {
        List<Target> targets = balancer.next();
        if (targets.isEmpty() || !makeRoom(source.client())) {
            return;
        }
        Session session;
        try {
            session = new Session(source, balancer, targets.getFirst(), DatagramChannel.open());
        } catch (IOException e) {
            proxy.budget.release(source.client(), 1);
            throw e;
        }
        touch(session, source);
        try {
            proxy.register(session.task, SelectionKey.OP_READ, _ -> onReplies(session));
            session.task.connect(
                    proxy.destination(session.target, "udp", source.address().getAddress()));
            send(session, source);
        } catch (IOException e) {
            fail(session, e);
        }
    }

    private boolean makeRoom(String client) {
        while (!proxy.budget.take(client, 1)) {
            if (!byClient.containsKey(client)) {
                return false;
            }
            end(byClient.get(client).firstEntry().getValue());
        }
        return true;
    }

    private void send(Session session, Source source) {
        touch(session, source);
        try {
            session.task.write(proxy.buffer.flip());
        } catch (IOException e) {
            fail(session, e);
        }
    }

    private void onReplies(Session session) {
        touch(session, session.source);
        try {
            for (int i = 0; i < Proxy.TURN_MAX
                    && session.task.receive(proxy.buffer.clear()) != null; i++) {
                reply(session.source);
            }
        } catch (IOException e) {
            fail(session, e);
        }
    }

    private void reply(Source to) {
        try {
            to.socket().send(proxy.buffer.flip(), to.address());
        } catch (IOException e) {
            // This node has lost its address or the way to the client. The task is not at fault.
            return;
        }
    }

    private void touch(Session session, Source source) {
        SequencedMap<Source, Session> own =
                byClient.computeIfAbsent(source.client(), _ -> new LinkedHashMap<>());
        own.remove(session.source);
        own.put(source, session);
        session.source = source;
        session.usedAt = Time.now();
    }

    /// Ends a session whose task does not listen. The client's next datagram goes to another one.
    private void fail(Session session, IOException why) {
        session.balancer.markUnreachable(session.target, why);
        end(session);
    }

    /// Ends the sessions that are idle, or whose port is closed.
    void expire() {
        long now = Time.now();
        byClient.values().stream().flatMap(own -> own.values().stream())
                .filter(one -> now - one.usedAt > IDLE_MS || !one.source.socket().isOpen())
                .toList().forEach(this::end);
    }

    private void end(Session session) {
        String client = session.source.client();
        byClient.get(client).remove(session.source);
        byClient.remove(client, Map.of());
        Proxy.close(session.task);
        proxy.budget.release(client, 1);
    }
}
