package swarm.http;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;

/// Calls one server. Keeps a limited number of reusable connections. The server may have closed a
/// kept connection: the client detects this before use, or when a call ends without a byte of a
/// response. Such a call is repeated once on a new connection, if its method is idempotent.
///
/// Threads: safe for many; a call blocks its caller.
///
/// The command line pays for each class that it loads, so this path uses no lambdas, regular
/// expressions or formatters.
///
/// Source: RFC 9112 §9.3, §9.3.1; RFC 9110 §9.2.2.
public final class HttpClient implements Closeable {
    /// Maximum of interim responses (100, 102, 103) before the final one. A server that sends more
    /// of them is broken.
    private static final int INTERIM_MAX = 16;
    /// How long to wait for the reason why a server no longer reads a body.
    private static final long REFUSAL_MS = 1_000;

    private final Endpoint endpoint;
    private final Timeouts timeouts;
    private final int idleMax;
    /// Connections for reuse, the last used one first. Guarded by itself.
    private final Deque<HttpConnection> idle = new ArrayDeque<>();
    /// True after `close`: connections are no longer kept. Guarded by `idle`.
    private boolean closed;

    public HttpClient(Endpoint endpoint, Timeouts timeouts, int idleMax) {
        this.endpoint = endpoint;
        this.timeouts = timeouts;
        this.idleMax = idleMax;
    }

    /// Sends the request with this body, and waits for the head of the response. Adds the headers
    /// Host and Content-Length. Throws a java.net.ConnectException if the server cannot be reached.
    public ClientResponse send(Request request, byte[] body) throws IOException {
        Headers headers = withHost(request);
        String method = request.method();
        if (body.length > 0 || !method.equals("GET") && !method.equals("HEAD")) {
            headers = headers.with("Content-Length", Integer.toString(body.length));
        }
        HttpConnection connection = connection();
        long heard = connection.in.received();
        try {
            return exchange(connection, request, headers, body);
        } catch (IOException e) {
            boolean silent = connection.in.received() == heard && !connection.expired();
            if (heard == 0 || !silent || method.equals("POST")) {
                throw e;
            }
            return exchange(HttpConnection.connect(endpoint, timeouts.connectMs()), request,
                    headers, body);
        }
    }

    /// A body that arrives in parts. An empty part ends it.
    public interface Parts {
        byte[] next() throws IOException;
    }

    /// Sends the request and each part of its body as soon as it arrives, on a new connection. If
    /// the parts break off, the server gets no end of the body, and cannot take it for whole.
    public ClientResponse send(Request request, Parts body) throws IOException {
        HttpConnection connection = HttpConnection.connect(endpoint, timeouts.connectMs());
        try {
            HttpWriter.send(connection.out, request, chunked(request), new byte[0]);
            sendChunks(connection, body);
        } catch (IOException e) {
            connection.setDeadline(REFUSAL_MS, false);
            closeUnlessAnswered(connection, e);
        }
        return answer(connection, request.method());
    }

    /// The same, but waits for the head of the response first. If its status is 200, another thread
    /// then sends the parts while the caller reads the response. A failure only ends that thread:
    /// the server need not read the whole body. The connection is not kept.
    public ClientResponse converse(Request request, Parts body) throws IOException {
        HttpConnection connection = HttpConnection.connect(endpoint, timeouts.connectMs());
        // Without this header, an engine that refuses the request first waits for its body.
        Headers headers = chunked(request).with("Expect", "100-continue");
        ClientResponse response = new HttpClient(endpoint, timeouts, 0)
                .exchange(connection, request, headers, new byte[0]);
        if (response.status() == 200) {
            Thread.ofPlatform().daemon().name("body").start(new FutureTask<>(new Callable<>() {
                @Override public Boolean call() throws IOException {
                    sendChunks(connection, body);
                    return true;
                }
            }));
        }
        return response;
    }

    private Headers chunked(Request request) {
        return withHost(request).with("Transfer-Encoding", "chunked");
    }

    private static void sendChunks(HttpConnection connection, Parts body) throws IOException {
        HttpWriter chunks = new HttpWriter(connection.out);
        for (byte[] part = body.next(); part.length > 0; part = body.next()) {
            chunks.write(part);
        }
        chunks.end(Headers.NONE);
    }

    private ClientResponse exchange(HttpConnection connection, Request request, Headers headers,
            byte[] body) throws IOException {
        try {
            connection.setDeadline(timeouts.headMs(), false);
            HttpWriter.send(connection.out, request, headers, body);
        } catch (IOException e) {
            closeUnlessAnswered(connection, e);
        }
        return answer(connection, request.method());
    }

    /// Closes the kept connections. Calls in progress continue and then close their own.
    @Override
    public void close() throws IOException {
        synchronized (idle) {
            closed = true;
            while (!idle.isEmpty()) {
                idle.pop().close();
            }
        }
    }

    void release(HttpConnection connection) throws IOException {
        connection.readTimeout(0);
        synchronized (idle) {
            if (!closed && idle.size() < idleMax) {
                idle.push(connection);
                return;
            }
        }
        connection.close();
    }

    /// Returns a kept connection that is still open, or a new one.
    private HttpConnection connection() throws IOException {
        while (true) {
            HttpConnection connection;
            synchronized (idle) {
                if (idle.isEmpty()) {
                    break;
                }
                connection = idle.pop();
            }
            if (connection.fresh()) {
                return connection;
            }
            connection.close();
        }
        return HttpConnection.connect(endpoint, timeouts.connectMs());
    }

    /// Closes the connection and throws `failure`, unless a response can still be read. A server
    /// may refuse a body before its end, respond and close.
    private static void closeUnlessAnswered(HttpConnection connection, IOException failure)
            throws IOException {
        try {
            if (connection.expired() || !connection.in.ready()) {
                throw failure;
            }
        } catch (IOException e) {
            connection.close();
            throw failure;
        }
    }

    private ClientResponse answer(HttpConnection connection, String method) throws IOException {
        HttpReader reader = connection.in;
        try {
            for (int interim = 0; interim < INTERIM_MAX; interim++) {
                if (!reader.ready()) {
                    throw new EOFException("connection closed before an answer came");
                }
                Response response = reader.response();
                if (!response.isInterim()) {
                    connection.setDeadline(0, false);
                    connection.readTimeout(timeouts.readMs());
                    return new ClientResponse(this, connection, response, method);
                }
            }
            throw new HttpException(502, "no answer after " + INTERIM_MAX + " interim ones");
        } catch (IOException e) {
            connection.close();
            throw e;
        }
    }

    private Headers withHost(Request request) {
        String port = endpoint.unix() ? "" : ":" + endpoint.port();
        return request.headers().has("Host") ? request.headers()
                : request.headers().with("Host", endpoint.host() + port);
    }
}
