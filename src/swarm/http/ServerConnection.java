package swarm.http;

import java.io.IOException;
import java.io.OutputStream;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.Optional;

/// A client's connection at the server. Reads one request after another and passes each to the
/// handler, on a virtual thread of its own. A slow or broken client occupies only that thread.
///
/// A message that cannot be parsed gets an error response and closes the connection, because
/// nothing that follows it can be trusted.
final class ServerConnection implements Runnable {
    /// How long to read what a refused client is still sending. Closing at once could destroy the
    /// response before the client has read it (RFC 9112 §9.6).
    private static final long LINGER_MS = 1_000;
    /// A placeholder for a request that was not read or could not be parsed.
    private static final Request UNREAD = new Request("GET", "/", Headers.NONE);

    private final HttpServer server;
    private final HttpConnection connection;
    private final List<StreamLimit> streamLimits;
    /// True while a request is being served. Guarded by this.
    private boolean busy;
    /// True after the server has closed the connection. Guarded by this.
    private boolean closed;

    ServerConnection(HttpServer server, HttpConnection connection, List<StreamLimit> streamLimits) {
        this.server = server;
        this.connection = connection;
        this.streamLimits = streamLimits;
    }

    @Override
    public void run() {
        try (connection) {
            boolean more = true;
            while (more) {
                connection.setDeadline(server.limits.idleMs(), true);
                more = connection.in.ready() && serve();
            }
        } catch (Exception e) {
            server.report(e);
        } finally {
            server.gone(this);
        }
    }

    synchronized void closeIfIdle() throws IOException {
        if (!busy) {
            close();
        }
    }

    synchronized void close() throws IOException {
        closed = true;
        connection.close();
    }

    private synchronized boolean begin() {
        busy = !closed;
        return busy;
    }

    private synchronized void pause() {
        busy = false;
    }

    /// Serves one request. Returns true if another may follow.
    private boolean serve() throws IOException, InterruptedException {
        Optional<Exchange> exchange = read();
        if (exchange.isEmpty() || !begin()) {
            return false;
        }
        boolean more = answer(exchange.get());
        pause();
        more = more && server.running;
        if (more) {
            connection.setDeadline(server.limits.idleMs(), true);
            exchange.get().awaitBackground();
        }
        return more;
    }

    private Optional<Exchange> read() throws IOException {
        connection.setDeadline(server.limits.headMs(), true);
        try {
            Optional<Request> request = connection.in.request();
            connection.setDeadline(0, true);
            if (connection.expired()) {
                // The input is shut down, so a handler would take the client for gone.
                throw new SocketTimeoutException("timed out");
            }
            return request.isEmpty() ? Optional.empty()
                    : Optional.of(new Exchange(connection, request.get(), server.limits,
                            server.running, this::onResponseBegun));
        } catch (HttpException e) {
            refuse(e.status(), e.getMessage());
        } catch (SocketTimeoutException e) {
            refuse(408, "request head took too long");
        }
        return Optional.empty();
    }

    private boolean answer(Exchange exchange) throws IOException, InterruptedException {
        boolean more = false;
        try {
            server.handler.handle(exchange);
            more = exchange.finish();
        } catch (Exception e) {
            explain(exchange, e);
        } finally {
            streamLimits.forEach(limit -> limit.onEnded(this));
        }
        if (exchange.requestRead()) {
            return more;
        }
        closeGracefully();
        exchange.awaitBackground();
        discard();
        return false;
    }

    private void onResponseBegun() throws IOException {
        for (StreamLimit limit : streamLimits) {
            limit.onBegun(this);
        }
    }

    private void explain(Exchange exchange, Exception e) throws IOException {
        if (exchange.begun || connection.broken()) {
            server.report(e);
            throw new IOException("cut short", e);
        }
        if (e instanceof HttpException refusal) {
            exchange.fail(refusal.status(), refusal.getMessage());
        } else if (connection.expired()) {
            exchange.fail(408, "request body took too long");
        } else {
            server.onError.accept(e);
            exchange.fail(500, e.getMessage() == null ? e.toString() : e.getMessage());
        }
    }

    /// Refuses a connection over the limit. Runs on the accepting thread, which must not wait.
    void rejectOverLimit(int limit) {
        try (connection) {
            unread().fail(503, "too many connections: the limit is " + limit);
        } catch (IOException e) {
            server.report(e);
        }
    }

    private void refuse(int status, String message) throws IOException {
        unread().fail(status, message);
        closeGracefully();
        discard();
    }

    private Exchange unread() throws IOException {
        return new Exchange(connection, UNREAD, server.limits, false, () -> { });
    }

    private void closeGracefully() throws IOException {
        connection.shutdownOutput();
        connection.setDeadline(LINGER_MS, true);
    }

    private void discard() throws IOException {
        connection.in.transferTo(OutputStream.nullOutputStream());
    }
}
