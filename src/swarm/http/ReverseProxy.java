package swarm.http;

import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.util.Optional;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLException;

/// Forwards each request to another server and returns that server's response. All requests that
/// are not about swarm reach the node's container engine in this way. Opens one engine connection
/// per request and mirrors half-close and reset in both directions.
public record ReverseProxy(Endpoint endpoint, UnaryOperator<ErrorResponse> errors,
        Optional<UnaryOperator<byte[]>> rewrite) implements Handler {
    /// A unix socket connects at once, unless its backlog is full.
    private static final long CONNECT_MS = 5_000;

    /// The status and the body of an error response.
    public record ErrorResponse(int status, byte[] body) { }

    /// `errors` can replace error responses, if they are short.
    public ReverseProxy(Endpoint endpoint, UnaryOperator<ErrorResponse> errors) {
        this(endpoint, errors, Optional.empty());
    }

    /// Returns a proxy that reads each successful response to its end and changes it. It is not for
    /// streams.
    public ReverseProxy rewriting(UnaryOperator<byte[]> bodies) {
        return new ReverseProxy(endpoint, errors, Optional.of(bodies));
    }

    @Override
    public void handle(Exchange exchange) throws IOException {
        try (HttpConnection engine = HttpConnection.connect(endpoint, CONNECT_MS)) {
            new ProxyExchange(exchange, engine, errors, rewrite).pass();
        } catch (ConnectException e) {
            throw new HttpException(503, unreachable(endpoint, e));
        }
    }

    /// Forwards a request to the server at the other end of a stream, and closes the stream.
    public static void forward(Exchange exchange, ByteStream server) throws IOException {
        try (HttpConnection connection = new HttpConnection(server)) {
            new ProxyExchange(exchange, connection, UnaryOperator.identity(), Optional.empty())
                    .pass();
        }
    }

    /// Returns Docker's message for an engine that cannot be reached.
    public static String unreachable(Endpoint endpoint, ConnectException e) {
        Throwable cause = e.getCause();
        // The JDK reports EACCES as a BindException, also for a connect.
        if (endpoint.unix() && cause instanceof BindException) {
            return "permission denied while trying to connect to the Docker daemon socket at "
                    + endpoint.text() + "; run the swarm daemon as root or as a member of the "
                    + "socket's group";
        }
        return "Cannot connect to the Docker daemon at " + endpoint.text()
                + (cause instanceof SSLException tls ? ": " + tls.getMessage()
                : ". Is the docker daemon running?");
    }
}
