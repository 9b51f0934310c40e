package swarm.io.wire;

import static swarm.runtime.Deadline.NEVER;

import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.concurrent.Semaphore;
import javax.net.ssl.SSLSocket;
import jdk.net.ExtendedSocketOptions;
import swarm.runtime.Time;

/// The TCP connection below TLS. Closing a link closes this socket, because closing the TLS socket
/// would wait for a blocked writer.
///
/// All reads share one deadline (`readUntil`), so a peer gains no time by sending single bytes.
/// The number of handshakes that compute at the same time is limited, because virtual threads are
/// not time-sliced. While a handshake waits for bytes, others can compute.
public final class PlainSocket extends Socket {
    /// Instead of a deadline: reads return what has arrived, however late they begin.
    static final long ARRIVED = Long.MIN_VALUE;
    /// An idle connection is probed at this interval, and closed after this many
    /// probes without an answer.
    private static final int KEEP_ALIVE_S = 15;
    private static final int KEEP_ALIVES_MISSED_MAX = 3;
    /// How many times longer a handshake may take once the peer is known to take part in it.
    private static final int PROGRESS_FACTOR = 6;
    /// Limits the handshakes that compute at the same time. One core is left for everything else.
    private static final Semaphore TURNS =
            new Semaphore(Math.max(1, Runtime.getRuntime().availableProcessors() - 1));
    /// The same for the clients of the API. The links between nodes must not wait behind them.
    private static final Semaphore CLIENTS_TURN = new Semaphore(1);

    /// The deadline of reads in monotonic ms, NEVER or ARRIVED. Set before a read by the thread
    /// that reads.
    private volatile long readUntil = NEVER;
    /// How long a read without a deadline waits for a byte, in ms; 0 for ever. Set like it.
    private volatile long silenceMs;
    /// Whether the reading thread is in a handshake and holds a permit of
    /// `turns`. Set by that thread.
    private volatile boolean handshaking;

    /// The time that the handshake gets at this end's first answer to the peer, in ms; 0 after
    /// that. Set by the thread of the handshake, like `heard`.
    private volatile long progressMs;
    /// Whether the peer has sent anything.
    private volatile boolean heard;

    private final long since = Time.now();
    private final Semaphore turns;

    /// A socket for a link between two nodes.
    PlainSocket() {
        this(TURNS);
    }

    private PlainSocket(Semaphore turns) {
        this.turns = turns;
    }

    /// Returns a socket for a client of the daemon.
    public static PlainSocket forClient() {
        return new PlainSocket(CLIENTS_TURN);
    }

    /// Returns the age of the connection in ms.
    long age() {
        return Time.now() - since;
    }

    /// Sends small frames at once. Enables keep-alive probes, so that the loss of the other machine
    /// is noticed even on idle connections: a stream of output may be silent for days.
    public void setOptions() throws IOException {
        setTcpNoDelay(true);
        setKeepAlive(true);
        setOption(ExtendedSocketOptions.TCP_KEEPIDLE, KEEP_ALIVE_S);
        setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, KEEP_ALIVE_S);
        setOption(ExtendedSocketOptions.TCP_KEEPCOUNT, KEEP_ALIVES_MISSED_MAX);
    }

    public void readUntil(long at) {
        readUntil = at;
    }

    void limitSilence(long ms) {
        silenceMs = ms;
    }

    /// Performs the TLS handshake over this connection. The peer has `firstMs` for its first
    /// message. A peer that sends a valid one is alive and may only be slow, so the rest of the
    /// handshake and the greetings get more time.
    public void handshake(SSLSocket tls, long firstMs) throws IOException {
        turns.acquireUninterruptibly();
        readUntil = Time.now() + firstMs;
        progressMs = PROGRESS_FACTOR * firstMs;
        handshaking = true;
        try {
            tls.startHandshake();
        } finally {
            handshaking = false;
            turns.release();
        }
    }

    @Override public InputStream getInputStream() throws IOException {
        return new Timed(super.getInputStream());
    }

    @Override public OutputStream getOutputStream() throws IOException {
        return new FilterOutputStream(super.getOutputStream()) {
            @Override public void write(byte[] bytes, int offset, int length) throws IOException {
                if (progressMs > 0 && heard) {
                    readUntil = Time.now() + progressMs;
                    progressMs = 0;
                }
                out.write(bytes, offset, length);
            }
        };
    }

    private void limitRead() throws IOException {
        long at = readUntil;
        long left = at == NEVER ? silenceMs : at == ARRIVED ? 1 : at - Time.now();
        if (at != NEVER && left <= 0) {
            throw new SocketTimeoutException("timed out");
        }
        setSoTimeout((int) Math.min(left, Integer.MAX_VALUE));
    }

    private final class Timed extends FilterInputStream {
        Timed(InputStream in) {
            super(in);
        }

        @Override public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override public int read(byte[] into, int offset, int length) throws IOException {
            limitRead();
            if (!handshaking) {
                return super.read(into, offset, length);
            }
            turns.release();
            try {
                int count = super.read(into, offset, length);
                heard = true;
                return count;
            } finally {
                turns.acquireUninterruptibly();
            }
        }
    }
}
