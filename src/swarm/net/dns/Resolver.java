package swarm.net.dns;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import swarm.runtime.Time;

/// Forwards one query for a name outside the swarm to the upstream servers, by datagrams or, if
/// `stream` is set, over TCP.
///
/// The engine's resolver gives each server 4 s, and to it all of them together are one. So the next
/// server is asked when one has failed or is late, and a late one may still answer.
record Resolver(DnsMessage query, boolean stream) {
    /// As many as the C library and the engine ask.
    static final int SERVERS_MAX = 3;

    private static final int PORT = 53;
    private static final long LATE_MS = 1_000;
    private static final long TIMEOUT_MS = 3_700;
    /// When a query for a short name is repeated. Its client does not repeat it, see [#forward].
    private static final int REPEAT_MS = 1_200;

    /// The reply of the server at this place in the list; empty if it is unreachable or refuses.
    private record Outcome(int place, Optional<byte[]> reply) { }

    /// Returns the reply for the client. Without a server the name does not exist: if the reply
    /// were a failure, some clients would wait for seconds and ask again. The same holds for a
    /// short name if no server answers, because that is most likely a service that does not serve.
    byte[] forward(List<String> servers) throws InterruptedException {
        if (servers.isEmpty()) {
            return query.reply(DnsMessage.NAME_ERROR);
        }
        int unanswered = isShort() ? DnsMessage.NAME_ERROR : DnsMessage.SERVER_FAILURE;
        List<Thread> asked = new ArrayList<>();
        try {
            return first(servers.stream().limit(SERVERS_MAX).toList(), asked)
                    .orElseGet(() -> query.reply(unanswered));
        } finally {
            // The interrupt of a virtual thread closes its socket.
            asked.forEach(Thread::interrupt);
            for (Thread thread : asked) {
                thread.join();
            }
        }
    }

    private boolean isShort() {
        return Zone.isShort(query.name());
    }

    /// Returns the first reply that finds the name. Any other reply counts only when the servers
    /// before it have failed or the time is over, because they may know private names. Empty if no
    /// server has answered, not even with a failure.
    private Optional<byte[]> first(List<String> servers, List<Thread> asked)
            throws InterruptedException {
        BlockingQueue<Outcome> outcomes = new LinkedBlockingQueue<>();
        TreeMap<Integer, byte[]> replies = new TreeMap<>();
        TreeMap<Integer, String> open = new TreeMap<>();
        servers.forEach(server -> open.put(open.size(), server));
        long end = Time.now() + TIMEOUT_MS;
        boolean anyAnswered = false;
        while (Time.now() < end && !open.isEmpty()
                && (replies.isEmpty() || open.firstKey() < replies.firstKey())) {
            int next = asked.size();
            if (next < servers.size()) {
                asked.add(Thread.ofVirtual().name("dns-upstream")
                        .start(() -> outcomes.add(new Outcome(next, ask(servers.get(next))))));
            }
            Optional<Outcome> outcome = Optional.ofNullable(
                    outcomes.poll(Math.min(LATE_MS, end - Time.now()), TimeUnit.MILLISECONDS));
            outcome.ifPresent(its -> open.remove(its.place()));
            Optional<byte[]> reply = outcome.flatMap(Outcome::reply);
            anyAnswered |= reply.isPresent();
            reply.filter(its -> !DnsMessage.isFailure(its))
                    .ifPresent(its -> replies.put(outcome.get().place(), its));
            Optional<byte[]> found = replies.values().stream().filter(DnsMessage::hasRecords)
                    .findFirst();
            if (found.isPresent()) {
                return found;
            }
        }
        return replies.isEmpty() && anyAnswered
                ? Optional.of(query.reply(DnsMessage.SERVER_FAILURE))
                : replies.values().stream().findFirst();
    }

    private Optional<byte[]> ask(String server) {
        try {
            InetSocketAddress to = new InetSocketAddress(InetAddress.ofLiteral(server), PORT);
            return Optional.of(stream ? askByStream(to) : askByDatagram(to))
                    .filter(query::isAnsweredBy).filter(reply -> !isRefusal(server, reply));
        } catch (IOException | IllegalArgumentException failed) {
            return Optional.empty();
        }
    }

    /// Returns whether a server refuses the name. systemd-resolved refuses all names without a dot,
    /// but many of its versions reply with a failure (systemd issue 34101).
    private boolean isRefusal(String server, byte[] reply) {
        return server.equals(UpstreamServers.RESOLVED) ? DnsMessage.isFailure(reply)
                : DnsMessage.code(reply) == DnsMessage.REFUSED;
    }

    /// Skips datagrams that are not the reply. If that is larger than the client allows, the client
    /// must ask again over TCP.
    private byte[] askByDatagram(InetSocketAddress server) throws IOException {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(server);
            socket.setSoTimeout(isShort() ? REPEAT_MS : 0);
            DatagramPacket question = new DatagramPacket(query.bytes(), query.bytes().length);
            socket.send(question);
            byte[] buffer = new byte[query.datagramBytesMax() + 1];
            while (true) {
                DatagramPacket packet = new DatagramPacket(buffer, buffer.length);
                try {
                    socket.receive(packet);
                } catch (SocketTimeoutException lost) {
                    socket.send(question);
                    continue;
                }
                byte[] reply = Arrays.copyOf(buffer, packet.getLength());
                if (query.isAnsweredBy(reply)) {
                    return reply.length < buffer.length ? reply : query.truncated();
                }
            }
        }
    }

    private byte[] askByStream(InetSocketAddress server) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(server);
            DnsServer.send(socket, query.bytes());
            DataInputStream in = new DataInputStream(socket.getInputStream());
            byte[] reply = new byte[in.readUnsignedShort()];
            in.readFully(reply);
            return reply;
        }
    }
}
