package e2e.engine;

import e2e.FaultProxy;
import e2e.FaultProxy.Flow;
import e2e.TempDirectory;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/// A `FaultProxy` in front of an engine. It can make the engine seem to hang, to fail every request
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
    /// Replaced when the engine comes back, closed while it is gone.
    private FaultProxy proxy;

    public EngineProxy(String engineHost) throws IOException {
        engine = Path.of(engineHost.substring("unix://".length()));
        socket = TempDirectory.make("swx").resolve("s");
        listen();
    }

    public String host() {
        return "unix://" + socket;
    }

    public void set(Condition next) throws IOException {
        if (next == Condition.GONE) {
            Files.deleteIfExists(socket);
            proxy.close();
            return;
        }
        if (Files.notExists(socket)) {
            listen();
        }
        proxy.restart(next == Condition.HANGS ? Flow.STALLED : Flow.WHOLE,
                next == Condition.FAILS ? FAILURE : new byte[0]);
    }

    @Override public void close() throws IOException {
        set(Condition.GONE);
        Files.deleteIfExists(socket.getParent());
    }

    private void listen() throws IOException {
        proxy = new FaultProxy(ServerSocketChannel.open(StandardProtocolFamily.UNIX)
                .bind(UnixDomainSocketAddress.of(socket)), UnixDomainSocketAddress.of(engine));
    }
}
