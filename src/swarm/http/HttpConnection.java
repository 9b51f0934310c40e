package swarm.http;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnresolvedAddressException;
import swarm.runtime.Time;

/// A connection as two byte streams, with a deadline. Each direction can end separately.
///
/// Threads: one may read while another writes. Closing from any thread ends both with an
/// IOException.
final class HttpConnection implements Closeable {
    private static final long HANDSHAKE_MS = 5_000;

    private final ByteStream stream;
    /// The received bytes, including those that were buffered while heads were read.
    final HttpReader in = new HttpReader(new Input());
    final OutputStream out = new Output();
    /// In ms of Time.now; MAX_VALUE for none. Guarded by this.
    private long deadline = Long.MAX_VALUE;
    /// True if a missed deadline ends only reading, so that a response can still be sent.
    private boolean readOnly;
    /// True once the watchdog has this connection. Never cleared.
    private volatile boolean watched;
    /// True if a deadline was missed. Set by the watchdog.
    private volatile boolean expired;
    /// True if a read or write failed. Never cleared.
    private volatile boolean broken;
    /// True once this side has closed the connection.
    private volatile boolean closed;
    /// Time limit for each read, in ms; 0 for none. Set by the owner between reads.
    private volatile long readMs;

    HttpConnection(ByteStream stream) {
        this.stream = stream;
    }

    /// Connects to an endpoint. Only a failure to connect is a ConnectException.
    static HttpConnection connect(Endpoint endpoint, long timeoutMs) throws IOException {
        SocketChannel channel = endpoint.unix()
                ? SocketChannel.open(StandardProtocolFamily.UNIX) : SocketChannel.open();
        SocketStream socket = new SocketStream(channel);
        HttpConnection connection = new HttpConnection(socket);
        try {
            connection.setDeadline(timeoutMs, false);
            channel.connect(endpoint.address());
            if (!endpoint.unix()) {
                socket.setTcpOptions();
            }
            if (endpoint.tls().isPresent()) {
                connection.setDeadline(HANDSHAKE_MS, false);
                socket.handshake(endpoint, endpoint.tls().get());
            }
            connection.setDeadline(0, false);
            return connection;
        } catch (IOException | UnresolvedAddressException e) {
            connection.close();
            ConnectException failure = new ConnectException("cannot connect to " + endpoint.text()
                    + ": " + (connection.expired ? "timed out"
                    : e instanceof IOException ? e.getMessage() : "unknown host"));
            failure.initCause(e);
            throw failure;
        }
    }

    /// Closes the sending direction. The peer reads the end of the stream and may continue to send.
    void shutdownOutput() throws IOException {
        stream.shutdownOutput();
    }

    @Override
    public void close() throws IOException {
        closed = true;
        if (watched) {
            Watchdog.forget(this);
        }
        stream.close();
    }

    /// Sets the deadline to `timeoutMs` from now; 0 removes it.
    void setDeadline(long timeoutMs, boolean onlyReading) {
        long at = timeoutMs == 0 ? Long.MAX_VALUE : Time.now() + timeoutMs;
        synchronized (this) {
            deadline = at;
            readOnly = onlyReading;
        }
        if (timeoutMs != 0) {
            watched = true;
            Watchdog.watch(this, at);
        }
    }

    /// Sets the time limit for each following read, in ms; 0 for none.
    void readTimeout(long timeoutMs) {
        readMs = timeoutMs;
    }

    /// Ends the connection if its deadline has passed. Returns the time of the next check.
    synchronized long expire(long now) {
        if (now < deadline) {
            return deadline;
        }
        deadline = Long.MAX_VALUE;
        expired = true;
        try {
            if (readOnly) {
                stream.shutdownInput();
            } else {
                close();
            }
        } catch (IOException e) {
            Watchdog.forget(this);
        }
        return Long.MAX_VALUE;
    }

    /// True if a read or write failed because the peer is gone or this side has closed.
    boolean broken() {
        return broken;
    }

    /// True if a read or write failed because the peer is gone.
    boolean abandoned() {
        return broken && !closed;
    }

    boolean expired() {
        return expired;
    }

    /// True if an idle connection can carry another request: it is open and has received nothing.
    boolean fresh() {
        return stream.idle() && in.available() == 0;
    }

    private IOException explain(IOException e) {
        broken = !expired;
        if (expired) {
            return new SocketTimeoutException("timed out");
        }
        return e instanceof ClosedChannelException ? new IOException("connection closed", e) : e;
    }

    private final class Input extends InputStream {
        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            long limit = readMs;
            try {
                if (limit > 0) {
                    setDeadline(limit, false);
                }
                int count = stream.read(into, offset, length);
                if (count < 0 && expired) {
                    throw new SocketTimeoutException("timed out");
                }
                if (limit > 0) {
                    setDeadline(0, false);
                }
                return count;
            } catch (IOException e) {
                throw explain(e);
            }
        }
    }

    private final class Output extends OutputStream {
        @Override
        public void write(int single) throws IOException {
            write(new byte[] {(byte) single}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            try {
                stream.write(bytes, offset, length);
            } catch (IOException e) {
                throw explain(e);
            }
        }
    }
}
