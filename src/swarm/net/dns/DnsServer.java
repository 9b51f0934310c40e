package swarm.net.dns;

import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.BindException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import swarm.runtime.HostInterface;
import swarm.runtime.Time;
import swarm.runtime.TimeSlice;

/// The DNS server of one network, at the gateway's address. A container asks the engine's resolver,
/// 127.0.0.11, which forwards to this one what it does not know. The source address is the
/// container's; other hosts get no reply. Names outside the swarm are forwarded by [Resolver].
///
/// Threads: each connection and each forwarded datagram has a virtual thread, within the limits of
/// [QuerySlots], and another one accepts. A platform thread receives the datagrams and answers the
/// swarm's names, so that these never wait in the queue of the virtual threads.
public final class DnsServer implements AutoCloseable {
    /// Firewall rules send port 53 here, so that no other DNS server of the host is in the way. The
    /// number is fixed: when a daemon of a test lab ends, another one on the machine takes over.
    public static final int PORT = 10_053;
    /// The query with which a node tests its own server, for the name `swarm?`.
    public static final byte[] PROBE =
            HexFormat.of().parseHex("00000000000100000000000006737761726d3f0000010001");
    /// Time for the next query on a connection.
    private static final int IDLE_MS = 5_000;
    /// The slots of a connection, whose reply may have 64 KB.
    private static final int CONNECTION_SLOTS = 4;
    /// A burst of one client's connections must not fill the queue, which all share.
    private static final int BACKLOG = 4_096;
    /// Holds the datagrams that arrive while a busy host does not run the thread. The kernel grants
    /// at most `net.core.rmem_max`.
    private static final int RECEIVE_BUFFER_BYTES = 1 << 20;
    private static final long PAUSE_NANOS = 1_000_000_000;

    /// Set when the query of a [DnsProbe] has come through the bridge; reset by the probe.
    public volatile boolean probed;

    private final InetAddress address;
    private final Supplier<Names> names;
    private final UpstreamServers upstream;
    private final QuerySlots slots;
    private final Consumer<String> log;
    private final Random random = new Random();
    private final FailedQueries failed = new FailedQueries();
    /// Present while the server listens. Used only by the thread that opens and closes it.
    private Optional<DatagramSocket> udp = Optional.empty();
    private Optional<ServerSocket> tcp = Optional.empty();

    public DnsServer(String address, Supplier<Names> names, UpstreamServers upstream,
            QuerySlots slots, Consumer<String> log) {
        this.address = InetAddress.ofLiteral(address);
        this.names = names;
        this.upstream = upstream;
        this.slots = slots;
        this.log = log;
    }

    /// Returns whether the server has its UDP socket.
    public boolean receives() {
        return udp.isPresent();
    }

    /// Returns whether the server has both sockets.
    public boolean isOpen() {
        return tcp.isPresent();
    }

    /// Begins to listen, as far as no other program on this machine does.
    public void open() throws IOException {
        try {
            if (udp.isEmpty()) {
                DatagramSocket socket = new DatagramSocket(new InetSocketAddress(address, PORT));
                udp = Optional.of(socket);
                socket.setReceiveBufferSize(RECEIVE_BUFFER_BYTES);
                byte[] buffer = new byte[DnsMessage.EDNS_BYTES_MAX];
                Thread.ofPlatform().daemon().name("dns-udp")
                        .start(() -> repeat(socket::isClosed, () -> receive(socket, buffer)));
            }
            if (tcp.isEmpty()) {
                ServerSocket socket = new ServerSocket(PORT, BACKLOG, address);
                tcp = Optional.of(socket);
                TimeSlice slice = new TimeSlice();
                Thread.ofVirtual().name("dns-tcp")
                        .start(() -> repeat(socket::isClosed, () -> accept(socket, slice)));
            }
        } catch (BindException inUse) {
            return;
        }
    }

    @Override public void close() {
        for (Closeable socket : Stream.<Closeable>concat(tcp.stream(), udp.stream()).toList()) {
            try {
                socket.close();
            } catch (IOException e) {
                log.accept("a DNS server does not close: " + e.getMessage());
            }
        }
        udp = Optional.empty();
        tcp = Optional.empty();
    }

    private interface Step {
        void run() throws IOException, InterruptedException;
    }

    /// Repeats a step until its socket is closed. After a failure it waits, because the cause may
    /// last: the daemon may be out of sockets.
    private void repeat(BooleanSupplier closed, Step step) {
        while (!closed.getAsBoolean()) {
            try {
                step.run();
            } catch (IOException | InterruptedException e) {
                if (!closed.getAsBoolean()) {
                    log.accept("the DNS server at " + address.getHostAddress() + " failed: "
                            + e.getMessage());
                    LockSupport.parkNanos(PAUSE_NANOS);
                }
            }
        }
    }

    /// Handles one datagram. It is dropped if it is malformed, or if its client has no slot.
    private void receive(DatagramSocket socket, byte[] buffer) throws IOException {
        DatagramPacket packet = new DatagramPacket(buffer, buffer.length);
        socket.receive(packet);
        byte[] bytes = Arrays.copyOf(buffer, packet.getLength());
        String client = packet.getAddress().getHostAddress();
        Consumer<byte[]> reply = message -> attempt(() -> socket.send(
                new DatagramPacket(message, message.length, packet.getSocketAddress())));
        Names known = names.get();
        if (Arrays.equals(bytes, PROBE)) {
            // Another daemon on this machine. The engine's masquerading may change its source.
            if (packet.getAddress().equals(address)
                    || !known.serves(client) && HostInterface.anyHas(packet.getAddress())) {
                reply.accept(bytes);
            } else {
                probed = true;
            }
        } else if (known.serves(client)) {
            DnsMessage.parse(bytes).ifPresent(query -> known
                    .reply(query, client, query.datagramBytesMax(), random).ifPresentOrElse(reply,
                            () -> begin(client, 1,
                                    () -> reply.accept(forward(query, client, false)))));
        }
    }

    private void accept(ServerSocket socket, TimeSlice slice) throws IOException {
        Socket connection = socket.accept();
        String client = connection.getInetAddress().getHostAddress();
        if (!names.get().serves(client)
                || !begin(client, CONNECTION_SLOTS, () -> serve(connection, client))) {
            connection.close();
        }
        // A flood would never let this virtual thread block.
        slice.yieldIfOver();
    }

    /// Answers on a thread of its own and returns true, unless the client has its share of slots.
    private boolean begin(String client, int count, Step answer) {
        if (!slots.take(client, count)) {
            return false;
        }
        Thread.ofVirtual().name("dns").start(() -> {
            try {
                attempt(answer);
            } finally {
                slots.release(client, count);
            }
        });
        return true;
    }

    private static void attempt(Step answer) {
        try {
            answer.run();
        } catch (IOException | InterruptedException gone) {
            // The client has left.
            return;
        }
    }

    /// Over TCP, each message follows its length. (RFC 1035, section 4.2.2)
    private void serve(Socket connection, String client) throws IOException, InterruptedException {
        try (connection) {
            connection.setSoTimeout(IDLE_MS);
            DataInputStream in = new DataInputStream(connection.getInputStream());
            for (Optional<DnsMessage> query = read(in); query.isPresent(); query = read(in)) {
                Optional<byte[]> own = names.get().reply(query.get(), client,
                        DnsMessage.STREAM_BYTES_MAX, random);
                send(connection, own.isPresent() ? own.get() : forward(query.get(), client, true));
            }
        }
    }

    /// Returns the next query; empty if it is malformed or too long.
    private static Optional<DnsMessage> read(DataInputStream in) throws IOException {
        int length = in.readUnsignedShort();
        return length > DnsMessage.EDNS_BYTES_MAX ? Optional.empty()
                : DnsMessage.parse(in.readNBytes(length));
    }

    static void send(Socket to, byte[] message) throws IOException {
        to.getOutputStream().write(ByteBuffer.allocate(Short.BYTES + message.length)
                .putShort((short) message.length).put(message).array());
    }

    /// Returns the reply to a query for a name outside the swarm.
    private byte[] forward(DnsMessage query, String client, boolean stream)
            throws InterruptedException {
        Names known = names.get();
        if (known.asksItself(client)) {
            return query.reply(DnsMessage.REFUSED);
        }
        var question = new FailedQueries.Question(client, query.name(), query.type());
        if (failed.isHeld(question, Time.now())) {
            return query.reply(DnsMessage.SERVER_FAILURE);
        }
        byte[] reply = new Resolver(query, stream).forward(known.upstream(client, upstream.all()));
        if (DnsMessage.isFailure(reply)) {
            failed.onFailure(question, Time.now());
        } else {
            failed.onAnswer(question);
        }
        return reply;
    }
}
