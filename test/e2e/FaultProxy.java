package e2e;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.Channels;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;

/// A proxy between clients and a port or a unix socket that injects network faults. It does not
/// interpret the bytes. A setting applies to every connection from then on.
///
/// A stalled direction accepts no more bytes, so its sender blocks once the buffers are full. No
/// byte is lost, and the direction can be resumed.
public final class FaultProxy implements AutoCloseable {
    /// How one direction forwards its bytes.
    public enum Flow { WHOLE, ONE_BYTE_AT_A_TIME, STALLED }

    /// The two directions.
    public enum Direction { TO_PORT, TO_DIALER }

    /// The client's socket and the socket to the port.
    private record Pair(SocketChannel dialer, SocketChannel port) { }

    private final SocketAddress target;
    private final ServerSocketChannel listener;
    private final List<Thread> threads = new ArrayList<>();
    private final List<Pair> pairs = new ArrayList<>();
    private final Flow[] flows = {Flow.WHOLE, Flow.WHOLE};
    private boolean closed;
    private long adopted;
    /// What clients get in place of the port's answer; empty if their bytes are forwarded.
    private volatile byte[] answer = {};

    /// A proxy for a port on loopback.
    public FaultProxy(int port) throws IOException {
        this(ServerSocketChannel.open().bind(new InetSocketAddress("127.0.0.1", 0)),
                new InetSocketAddress("127.0.0.1", port));
    }

    public FaultProxy(ServerSocketChannel listener, SocketAddress target) {
        this.listener = listener;
        this.target = target;
        start(this::acceptAll);
    }

    public String addr() {
        return "127.0.0.1:" + listener.socket().getLocalPort();
    }

    /// Resets every connection, and treats the next ones so. No stalled byte is delivered.
    public synchronized void restart(Flow flow, byte[] answer) throws IOException {
        reset();
        flow(flow);
        this.answer = answer;
    }

    /// The number of connections so far, closed ones included.
    public synchronized long connections() {
        return adopted;
    }

    public synchronized void flow(Direction direction, Flow flow) {
        flows[direction.ordinal()] = flow;
        notifyAll();
    }

    public synchronized void flow(Flow flow) {
        flow(Direction.TO_PORT, flow);
        flow(Direction.TO_DIALER, flow);
    }

    /// Resets every connection at both ends.
    public synchronized void reset() throws IOException {
        for (Pair pair : pairs) {
            for (SocketChannel end : List.of(pair.dialer(), pair.port())) {
                try (end) {
                    end.setOption(StandardSocketOptions.SO_LINGER, 0);
                } catch (ClosedChannelException ended) {
                    // One of its peers was faster.
                }
            }
        }
        pairs.clear();
    }

    /// Simulates the loss of one machine: the port reads the end of the stream, while
    /// the client gets no notice.
    public synchronized void halfOpen() throws IOException {
        flow(Flow.STALLED);
        for (Pair pair : pairs) {
            pair.port().close();
        }
    }

    @Override public void close() throws IOException {
        synchronized (this) {
            closed = true;
            notifyAll();
            listener.close();
            reset();
        }
        for (Thread thread : started()) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                throw new IOException(e);
            }
        }
    }

    private synchronized List<Thread> started() {
        return List.copyOf(threads);
    }

    private synchronized void start(Runnable work) {
        threads.add(Thread.ofVirtual().name("fault-proxy").start(work));
    }

    private void acceptAll() {
        while (listener.isOpen()) {
            try {
                connect(listener.accept());
            } catch (IOException endedOrNobodyThere) {
                Thread.yield();
            }
        }
    }

    private void connect(SocketChannel dialer) throws IOException {
        try {
            adopt(new Pair(dialer, SocketChannel.open(target)));
        } catch (IOException e) {
            dialer.close();
            throw e;
        }
    }

    private synchronized void adopt(Pair pair) throws IOException {
        if (closed) {
            pair.port().close();
            throw new IOException("closed");
        }
        if (target instanceof InetSocketAddress) {
            pair.dialer().socket().setTcpNoDelay(true);
            pair.port().socket().setTcpNoDelay(true);
        }
        pairs.add(pair);
        adopted++;
        start(() -> copy(Direction.TO_PORT, pair.dialer(), pair.port()));
        start(() -> copy(Direction.TO_DIALER, pair.port(), pair.dialer()));
    }

    /// Forwards one direction until its end, and forwards the end. A failure closes both
    /// directions, except while this direction is stalled: then neither side gets a notice.
    private void copy(Direction direction, SocketChannel from, SocketChannel to) {
        byte[] bytes = new byte[4096];
        try {
            InputStream in = Channels.newInputStream(from);
            OutputStream out = Channels.newOutputStream(to);
            for (int count = in.read(bytes); count >= 0; count = in.read(bytes)) {
                if (answer.length > 0) {
                    Channels.newOutputStream(from).write(answer);
                    break;
                }
                pass(direction, bytes, count, out);
            }
            awaitFlow(direction);
            to.shutdownOutput();
        } catch (IOException e) {
            giveUp(direction, from, to);
        }
    }

    private void pass(Direction direction, byte[] bytes, int count, OutputStream out)
            throws IOException {
        for (int done = 0; done < count; ) {
            int now = awaitFlow(direction) == Flow.WHOLE ? count - done : 1;
            out.write(bytes, done, now);
            done += now;
        }
    }

    private synchronized Flow awaitFlow(Direction direction) throws IOException {
        try {
            while (!closed && flows[direction.ordinal()] == Flow.STALLED) {
                wait();
            }
        } catch (InterruptedException e) {
            throw new IOException(e);
        }
        return flows[direction.ordinal()];
    }

    private void giveUp(Direction direction, SocketChannel from, SocketChannel to) {
        try (from; to) {
            awaitFlow(direction);
        } catch (IOException e) {
            throw new IllegalStateException("a connection does not close", e);
        }
    }
}
