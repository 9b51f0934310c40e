package swarm.net.proxy;

import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.function.Consumer;
import swarm.runtime.Time;

/// Forwards the data between a client and a task. If one end closes its direction, only that
/// direction is closed. If a connection breaks, the other one is reset too, so that a truncated
/// reply is not mistaken for a complete one.
///
/// An idle connection has no buffer. Data that a receiver does not take at once is held on the
/// heap, and its sender is not read until that data has left.
///
/// Used only by the proxy's thread.
final class TcpConnection {
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);
    /// The host of an ended task may still send its last reply, with pauses shorter than this.
    private static final long SILENT_MS = 1_000;

    private final Proxy proxy;
    private final End client;
    private final End task;
    /// Called once, when both sockets are closed.
    private final Consumer<TcpConnection> closed;
    /// When data of the task was last received or passed on, in monotonic ms.
    private long repliedAt = Time.now();

    /// One of the two sockets.
    private static final class End {
        private final SocketChannel socket;
        /// Set by `start`.
        private SelectionKey key;
        /// The data that waits to be written to this socket.
        private ByteBuffer held = NOTHING;
        /// Whether the end of this socket's stream has been read.
        private boolean finished;

        End(SocketChannel socket) {
            this.socket = socket;
        }
    }

    TcpConnection(Proxy proxy, SocketChannel client, SocketChannel task,
            Consumer<TcpConnection> closed) {
        this.proxy = proxy;
        this.client = new End(client);
        this.task = new End(task);
        this.closed = closed;
    }

    void start() {
        try {
            watch(client, task);
            watch(task, client);
        } catch (IOException e) {
            abort();
        }
    }

    private void watch(End end, End other) throws IOException {
        end.socket.setOption(StandardSocketOptions.TCP_NODELAY, true);
        end.socket.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
        end.key = proxy.register(end.socket, SelectionKey.OP_READ, _ -> onReady(end, other));
    }

    private void onReady(End end, End other) {
        if (end == task || client.held.hasRemaining()) {
            repliedAt = Time.now();
        }
        try {
            flush(end);
            if (end.key.isReadable()) {
                copy(end, other);
            }
        } catch (IOException e) {
            abort();
            return;
        }
        if (end.finished && other.finished) {
            close();
        } else {
            end.key.interestOps(interests(end, other));
            other.key.interestOps(interests(other, end));
        }
    }

    private static int interests(End end, End other) {
        return (end.held.hasRemaining() ? SelectionKey.OP_WRITE : 0)
                | (end.finished || other.held.hasRemaining() ? 0 : SelectionKey.OP_READ);
    }

    private void flush(End to) throws IOException {
        if (to.held.hasRemaining()) {
            to.socket.write(to.held);
            if (!to.held.hasRemaining()) {
                drop(to);
            }
        }
    }

    private void copy(End from, End to) throws IOException {
        ByteBuffer bytes = proxy.buffer;
        boolean more = !from.finished;
        for (int i = 0; i < Proxy.TURN_MAX && more && !to.held.hasRemaining(); i++) {
            bytes.clear().limit(proxy.budget.readable(bytes.capacity()));
            if (from.socket.read(bytes) < 0) {
                from.finished = true;
                to.socket.shutdownOutput();
                return;
            }
            more = !bytes.hasRemaining();
            to.socket.write(bytes.flip());
            if (bytes.hasRemaining()) {
                to.held = ByteBuffer.allocate(bytes.remaining()).put(bytes).flip();
                proxy.budget.hold(to.held.capacity());
            }
        }
    }

    private void drop(End end) {
        proxy.budget.hold(-end.held.capacity());
        end.held = NOTHING;
    }

    /// Resets the connection if it only waits for a task that sends nothing. A slow client still
    /// gets all that the task has sent.
    void abortIfSilent() {
        boolean awaitsReply = !task.finished && !client.held.hasRemaining();
        boolean cannotSend = task.finished && task.held.hasRemaining();
        if ((awaitsReply || cannotSend) && Time.now() - repliedAt >= SILENT_MS) {
            abort();
        }
    }

    private void abort() {
        reset(client.socket);
        reset(task.socket);
        close();
    }

    private void close() {
        Proxy.close(client.socket);
        Proxy.close(task.socket);
        drop(client);
        drop(task);
        closed.accept(this);
    }

    /// Resets a connection, which its other end can distinguish from a normal end.
    static void reset(SocketChannel socket) {
        try (socket) {
            socket.setOption(StandardSocketOptions.SO_LINGER, 0);
        } catch (IOException e) {
            // The socket is closed already.
            return;
        }
    }
}
