package e2e;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/// A proxy on loopback between clients and a port that injects network faults. It does not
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
    private record Pair(Socket dialer, Socket port) { }

    private final InetSocketAddress target;
    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.ofLiteral(
            "127.0.0.1"));
    private final List<Thread> threads = new ArrayList<>();
    private final List<Pair> pairs = new ArrayList<>();
    private final Flow[] flows = {Flow.WHOLE, Flow.WHOLE};
    private boolean closed;
    private long adopted;

    public FaultProxy(int port) throws IOException {
        target = new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port);
        start(this::acceptAll);
    }

    public String addr() {
        return "127.0.0.1:" + listener.getLocalPort();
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
            for (Socket end : List.of(pair.dialer(), pair.port())) {
                if (!end.isClosed()) {
                    end.setSoLinger(true, 0);
                    end.close();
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
        while (!listener.isClosed()) {
            try {
                connect(listener.accept());
            } catch (IOException endedOrNobodyThere) {
                Thread.yield();
            }
        }
    }

    private void connect(Socket dialer) throws IOException {
        Socket port = new Socket();
        try {
            port.connect(target);
            adopt(new Pair(dialer, port));
        } catch (IOException e) {
            dialer.close();
            port.close();
            throw e;
        }
    }

    private synchronized void adopt(Pair pair) throws IOException {
        if (closed) {
            throw new IOException("closed");
        }
        pair.dialer().setTcpNoDelay(true);
        pair.port().setTcpNoDelay(true);
        pairs.add(pair);
        adopted++;
        start(() -> copy(Direction.TO_PORT, pair.dialer(), pair.port()));
        start(() -> copy(Direction.TO_DIALER, pair.port(), pair.dialer()));
    }

    /// Forwards one direction until its end, and forwards the end. A failure closes both
    /// directions, except while this direction is stalled: then neither side gets a notice.
    private void copy(Direction direction, Socket from, Socket to) {
        byte[] bytes = new byte[4096];
        try {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            for (int count = in.read(bytes); count >= 0; count = in.read(bytes)) {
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

    private void giveUp(Direction direction, Socket from, Socket to) {
        try (from; to) {
            awaitFlow(direction);
        } catch (IOException e) {
            throw new IllegalStateException("a connection does not close", e);
        }
    }
}
