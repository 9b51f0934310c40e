package swarm.io.wire;

import static swarm.runtime.Deadline.NEVER;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import swarm.ca.NodeSubject;
import swarm.ca.Tls;
import swarm.core.model.NodeId;
import swarm.runtime.NodeTimeouts;
import swarm.runtime.Time;

/// One TLS connection to or from a node's port that carries frames.
///
/// Maximum frame sizes: the end that dialled reads 64 MiB and the port 16 MiB. Both read 64 KiB
/// while one end has not proved its identity. Frames that the other end would refuse are not sent.
/// The empty frame is a goodbye: its sender closes the link on purpose.
///
/// A stream may be silent for days, and TCP needs minutes to notice a lost host while data is on
/// its way. The end that serves a stream therefore sends heartbeats until its goodbye. The other
/// end sends none: bytes that are unread at a close reset the connection, with the stream's end.
/// A link is closed after its stream, unless both ends call `endStream`.
///
/// Threads: any thread may send, one thread at a time may receive. Any thread may close the link;
/// `send` and `receive` then fail with an IOException.
public final class Link implements FrameChannel {
    /// More than all assignments of a node need.
    private static final int BYTES_MAX = 64 << 20;
    /// More than a client's request, a raft message or a node's report needs. Many nodes may send
    /// at once, and none may exhaust a manager's memory alone.
    private static final int ASKED_BYTES_MAX = 16 << 20;
    /// A request to join has only a token and a signing request. Unknown peers get no more memory.
    private static final int STRANGER_BYTES_MAX = 64 << 10;
    /// Small frames are sent as one TLS record.
    private static final int BUFFER_BYTES = 16 << 10;
    private static final byte[] GOODBYE = {};
    private static final long HEARTBEAT_MS = 1_000;

    private final PlainSocket plain;
    private final Protocol protocol;
    private final int release;
    private final NodeTimeouts timeouts;
    private final Optional<NodeSubject> peer;
    /// The largest frame that the other end reads.
    private final int sentBytesMax;
    private final FrameReader in;
    /// Guarded by its own lock, which is never needed to close the link.
    private final OutputStream out;
    /// The thread that sends the heartbeats of the present stream; empty from its goodbye on.
    private final AtomicReference<Optional<Thread>> heartbeats =
            new AtomicReference<>(Optional.empty());
    /// Set when heartbeats are sent or expected, and cleared by `endStream`.
    private volatile boolean hasStream;
    /// The time at which reads end, whatever timeout the receiver uses, in monotonic ms.
    /// Set by the port before the link is used.
    private volatile long endsAt = NEVER;

    private Link(PlainSocket plain, SSLSocket tls, Protocol protocol, NodeTimeouts timeouts)
            throws IOException {
        this.timeouts = timeouts;
        this.plain = plain;
        this.protocol = protocol;
        this.release = protocol.release(tls.getApplicationProtocol());
        this.peer = Tls.peer(tls.getSession());
        boolean strange = protocol == Protocol.JOIN || peer.isEmpty()
                || tls.getSession().getLocalCertificates() == null;
        boolean dialled = tls.getUseClientMode();
        this.sentBytesMax = strange ? STRANGER_BYTES_MAX : dialled ? ASKED_BYTES_MAX : BYTES_MAX;
        this.in = new FrameReader(tls.getInputStream(),
                strange || !dialled ? STRANGER_BYTES_MAX : BYTES_MAX);
        this.out = new BufferedOutputStream(tls.getOutputStream(), BUFFER_BYTES);
    }

    /// Performs the TLS handshake. The socket already has its parameters. The peer has `firstMs`
    /// for its first message.
    static Link handshake(PlainSocket plain, SSLSocket tls, long firstMs, NodeTimeouts timeouts)
            throws IOException {
        plain.handshake(tls, firstMs);
        Protocol protocol = Protocol.of(tls.getApplicationProtocol()).orElseThrow(
                () -> new SSLException("no protocol of the swarm was agreed on"));
        return new Link(plain, tls, protocol, timeouts);
    }

    /// The swarm's timeouts when the link was opened.
    public NodeTimeouts timeouts() {
        return timeouts;
    }

    public Protocol protocol() {
        return protocol;
    }

    @Override public int release() {
        return release;
    }

    /// The identity in the other end's certificate. Empty if it has none.
    public Optional<NodeSubject> peer() {
        return peer;
    }

    /// The node at the other end, which must have shown a certificate.
    public NodeId peerNode() {
        return new NodeId(peer.orElseThrow().nodeId());
    }

    @Override public String remoteAddress() {
        return IpText.of(plain.getInetAddress());
    }

    @Override public void send(byte[] frame) throws IOException {
        sendAll(List.of(frame));
    }

    /// Sends the frames in this order. They are all sent when it returns, or the link is closed.
    ///
    /// @throws IOException also if a frame is too large; then none is sent and the link stays open
    public void sendAll(List<byte[]> frames) throws IOException {
        for (byte[] frame : frames) {
            checkLength(frame);
        }
        synchronized (out) {
            try {
                for (byte[] frame : frames) {
                    out.write(head(frame.length));
                    out.write(frame);
                    if (frame.length == 0) {
                        heartbeats.set(Optional.empty());
                    }
                }
                out.flush();
            } catch (IOException e) {
                close();
                throw e;
            }
        }
    }

    private static byte[] head(int length) {
        return ByteBuffer.allocate(FrameReader.HEAD_BYTES).putInt(length).array();
    }

    /// Sends heartbeats from now on, until the goodbye or the end of the link.
    public void sendHeartbeats() {
        hasStream = true;
        Thread thread = Thread.ofVirtual().name("heartbeats").unstarted(() -> {
            do {
                Time.pause(HEARTBEAT_MS);
            } while (sendHeartbeat());
        });
        if (heartbeats.getAndUpdate(now -> now.or(() -> Optional.of(thread))).isEmpty()) {
            thread.start();
        }
    }

    /// Returns whether more may follow. A failure is left to the threads that use the link.
    private boolean sendHeartbeat() {
        synchronized (out) {
            try {
                boolean due = heartbeats.get().equals(Optional.of(Thread.currentThread()));
                if (due) {
                    out.write(head(FrameReader.HEARTBEAT));
                    out.flush();
                }
                return due;
            } catch (IOException closed) {
                return false;
            }
        }
    }

    /// Makes `receive` fail from now on if the other end is silent and sends no heartbeats either.
    public void expectHeartbeats() {
        in.allowHeartbeats();
        plain.limitSilence(timeouts.streamMs());
        hasStream = true;
    }

    /// Whether a stream has begun on this link, and was not ended with `endStream`.
    public boolean hasStream() {
        return hasStream;
    }

    /// Notes that both ends have sent their goodbye. The link may be silent from now on.
    public void endStream() {
        plain.limitSilence(0);
        hasStream = false;
    }

    private void checkLength(byte[] frame) throws IOException {
        if (frame.length > sentBytesMax) {
            throw new IOException("a frame of " + frame.length + " bytes for "
                    + remoteAddress() + ", which reads at most " + sentBytesMax);
        }
    }

    @Override public void goodbye() throws IOException {
        send(GOODBYE);
    }

    /// @throws java.io.EOFException if the other end has closed the connection
    @Override public byte[] receive() throws IOException {
        return receiveUntil(endsAt);
    }

    /// Returns the next frame. After a timeout the link can still be used: the part of the frame
    /// that was received is kept. The timeout may be NEVER.
    ///
    /// @throws java.net.SocketTimeoutException if no complete frame arrived in this time
    public byte[] receive(long timeoutMs) throws IOException {
        return timeoutMs == NEVER ? receive()
                : receiveUntil(Math.min(endsAt, Time.now() + timeoutMs));
    }

    private byte[] receiveUntil(long at) throws IOException {
        plain.readUntil(at);
        return in.next();
    }

    /// Returns whether an idle link is still open, as far as this end knows. Closes it if it is
    /// not, or if an unexpected frame has arrived.
    public boolean isOpen() {
        try {
            receiveUntil(PlainSocket.ARRIVED);
            close();
        } catch (SocketTimeoutException quiet) {
            return true;
        } catch (IOException ended) {
            close();
        }
        return false;
    }

    /// Returns the other end's first frame, within the time limit of the handshake.
    byte[] greeting() throws IOException {
        return in.next();
    }

    /// Allows larger frames, because the port has identified the other end.
    void raiseFrameLimit() {
        if (protocol != Protocol.JOIN) {
            in.allow(ASKED_BYTES_MAX);
        }
    }

    /// Sets the time after which nothing is received.
    void closeAfter(long at) {
        endsAt = at;
    }

    @Override public void close() {
        try {
            plain.close();
        } catch (IOException e) {
            throw new UncheckedIOException("a connection does not close", e);
        }
    }
}
