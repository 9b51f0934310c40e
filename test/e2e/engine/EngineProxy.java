package e2e.engine;

import e2e.TempDirectory;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/// A proxy in front of a real engine. It can make the engine appear to hang, to fail every request
/// or to be gone, while its containers continue. Each change closes all connections.
public final class EngineProxy implements AutoCloseable {
    /// The apparent state of the engine.
    public enum Condition { WELL, HANGS, FAILS, GONE }

    private static final byte[] FAILURE = ("HTTP/1.1 500 Internal Server Error\r\nContent-Type: "
            + "application/json\r\nConnection: close\r\nContent-Length: 28\r\n\r\n"
            + "{\"message\":\"out of spirits\"}")
            .getBytes(StandardCharsets.US_ASCII);

    private final Path socket;
    private final Path engine;
    private final List<SocketChannel> connections = new CopyOnWriteArrayList<>();
    private final AtomicLong failing = new AtomicLong();
    /// The listening socket; replaced when the engine comes back, closed while it is gone.
    private ServerSocketChannel server;
    private volatile Condition condition = Condition.WELL;

    public EngineProxy(String engineHost) throws IOException {
        engine = Path.of(engineHost.substring("unix://".length()));
        socket = TempDirectory.make("swx").resolve("s");
        listen();
    }

    public String host() {
        return "unix://" + socket;
    }

    public void set(Condition next) throws IOException {
        boolean wasGone = condition == Condition.GONE;
        condition = next;
        if (next == Condition.GONE) {
            stopListening();
        } else if (wasGone) {
            listen();
        }
        for (SocketChannel connection : connections) {
            connection.close();
        }
        connections.clear();
    }

    /// The number of connections that came while the engine was not well.
    long failing() {
        return failing.get();
    }

    @Override public void close() throws IOException {
        set(Condition.GONE);
        Files.deleteIfExists(socket.getParent());
    }

    private void listen() throws IOException {
        ServerSocketChannel listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        listener.bind(UnixDomainSocketAddress.of(socket));
        server = listener;
        Thread.ofPlatform().daemon().start(() -> accept(listener));
    }

    private void stopListening() throws IOException {
        server.close();
        Files.deleteIfExists(socket);
    }

    private void accept(ServerSocketChannel listener) {
        try {
            while (true) {
                SocketChannel client = listener.accept();
                connections.add(client);
                Thread.ofVirtual().start(() -> serve(client));
            }
        } catch (IOException closed) {
            failing.addAndGet(0);
        }
    }

    private void serve(SocketChannel client) {
        Condition now = condition;
        failing.addAndGet(now == Condition.WELL ? 0 : 1);
        try {
            switch (now) {
                case WELL -> {
                    SocketChannel there = SocketChannel.open(UnixDomainSocketAddress.of(engine));
                    connections.add(there);
                    Thread.ofVirtual().start(() -> copy(there, client));
                    copy(client, there);
                }
                case FAILS -> {
                    client.read(ByteBuffer.allocate(1 << 16));
                    client.write(ByteBuffer.wrap(FAILURE));
                    client.close();
                }
                case HANGS, GONE -> client.read(ByteBuffer.allocate(1 << 16));
            }
        } catch (IOException closed) {
            connections.remove(client);
        }
    }

    private void copy(SocketChannel from, SocketChannel to) {
        ByteBuffer buffer = ByteBuffer.allocate(1 << 16);
        try {
            while (from.read(buffer) >= 0) {
                buffer.flip();
                while (buffer.hasRemaining()) {
                    to.write(buffer);
                }
                buffer.clear();
            }
            to.shutdownOutput();
        } catch (IOException closed) {
            connections.remove(from);
        }
    }
}
