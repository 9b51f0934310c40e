package e2e.cluster;

import e2e.TempDirectory;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import swarm.http.Endpoint;
import swarm.http.Exchange;
import swarm.http.HttpException;
import swarm.http.HttpServer;
import swarm.http.ReverseProxy;
import swarm.http.ServerLimits;

/// A proxy in front of an engine that fails to stop or remove one container.
final class StuckContainerEngine implements AutoCloseable {
    static final String ERROR = "did not receive an exit event";

    /// The id of that container.
    volatile Optional<String> stuck = Optional.empty();
    /// The failure is sent when this is complete.
    volatile CompletableFuture<Void> answer = CompletableFuture.completedFuture(null);
    private final Path socket = TempDirectory.make("swx").resolve("s");
    private final ReverseProxy engine;
    private final HttpServer server;

    StuckContainerEngine(String engineHost) throws IOException {
        engine = new ReverseProxy(Endpoint.parse(engineHost), error -> error);
        server = new HttpServer(ServerSocketChannel.open(StandardProtocolFamily.UNIX)
                .bind(UnixDomainSocketAddress.of(socket)), ServerLimits.STANDARD, this::handle,
                _ -> { });
        server.start();
    }

    String host() {
        return "unix://" + socket;
    }

    private void handle(Exchange exchange) throws IOException {
        boolean reads = exchange.request().method().equals("GET");
        if (!reads && stuck.filter(exchange.request().path()::contains).isPresent()) {
            answer.join();
            throw new HttpException(500, ERROR);
        }
        engine.handle(exchange);
    }

    @Override public void close() throws IOException {
        answer.complete(null);
        try {
            server.stop(0);
        } catch (InterruptedException e) {
            throw new InterruptedIOException();
        }
        TempDirectory.remove(socket.getParent());
    }
}
