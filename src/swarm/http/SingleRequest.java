package swarm.http;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;

/// Serves the one request that a [ReverseProxy] sends on a stream of its own.
public final class SingleRequest {
    /// How long the client may take to read the end of the response.
    private static final long LINGER_MS = 60_000;

    private SingleRequest() { }

    /// Passes the request to the handler, and closes the stream once the client has. Closing it
    /// before could destroy the end of the response (RFC 9112 §9.6).
    ///
    /// @throws IOException if the response was cut short
    public static void serve(ByteStream stream, Handler handler) throws IOException {
        try (HttpConnection connection = new HttpConnection(stream)) {
            Optional<Request> request = connection.in.request();
            if (request.isEmpty()) {
                return;
            }
            Exchange exchange = new Exchange(connection, request.get(), ServerLimits.STANDARD,
                    false, () -> { });
            try {
                handler.handle(exchange);
                exchange.finish();
            } catch (IOException failed) {
                if (exchange.begun) {
                    throw failed;
                }
                exchange.fail(failed instanceof HttpException refusal ? refusal.status() : 502,
                        String.valueOf(failed.getMessage()));
            }
            linger(exchange);
        }
    }

    private static void linger(Exchange exchange) {
        try {
            exchange.connection.shutdownOutput();
            exchange.connection.setDeadline(LINGER_MS, false);
            exchange.awaitBackground();
            exchange.connection.in.transferTo(OutputStream.nullOutputStream());
        } catch (IOException closed) {
            return;
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
    }
}
