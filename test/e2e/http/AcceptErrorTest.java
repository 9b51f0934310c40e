package e2e.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.ServerSocket;
import java.net.SocketAddress;
import java.net.SocketOption;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.Set;
import org.junit.jupiter.api.Test;
import swarm.http.Headers;
import swarm.http.HttpClient;
import swarm.http.HttpServer;
import swarm.http.Timeouts;

/// The server continues to accept connections after any error of `accept`, an
/// OutOfMemoryError included.
final class AcceptErrorTest {
    /// Delegates to another channel, but fails the first time.
    private static final class FailsOnce extends ServerSocketChannel {
        private final ServerSocketChannel real;
        private boolean failed;

        FailsOnce(ServerSocketChannel real) {
            super(real.provider());
            this.real = real;
        }

        @Override public SocketChannel accept() throws IOException {
            if (!failed) {
                failed = true;
                throw new OutOfMemoryError("planted");
            }
            return real.accept();
        }

        @Override public ServerSocketChannel bind(SocketAddress at, int backlog) {
            throw new UnsupportedOperationException();
        }

        @Override public <T> ServerSocketChannel setOption(SocketOption<T> name, T value) {
            throw new UnsupportedOperationException();
        }

        @Override public <T> T getOption(SocketOption<T> name) {
            throw new UnsupportedOperationException();
        }

        @Override public Set<SocketOption<?>> supportedOptions() {
            return Set.of();
        }

        @Override public ServerSocket socket() {
            throw new UnsupportedOperationException();
        }

        @Override public SocketAddress getLocalAddress() throws IOException {
            return real.getLocalAddress();
        }

        @Override protected void implCloseSelectableChannel() throws IOException {
            real.close();
        }

        @Override protected void implConfigureBlocking(boolean block) throws IOException {
            real.configureBlocking(block);
        }
    }

    private static final Timeouts PATIENCE = new Timeouts(60_000, 60_000, 60_000);

    @Test
    void serverAcceptsAgainAfterItRanOutOfMemory() throws Exception {
        try (HttpFixture fixture = new HttpFixture()) {
            HttpServer server =
                    new HttpServer(new FailsOnce(fixture.listen("s", 8)), HttpFixture.PATIENT,
                            exchange -> exchange.respond(200, Headers.NONE, HttpFixture.EMPTY),
                            fixture.errors::add);
            server.start();
            try (HttpClient client = new HttpClient(fixture.at("s"), PATIENCE, 0)) {
                assertEquals(200, HttpFixture.get(client, "/").status());
            } finally {
                server.stop(0);
            }
            assertTrue(fixture.errors.getFirst().getMessage().contains("planted"));
        }
    }
}
