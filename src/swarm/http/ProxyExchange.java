package swarm.http;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/// Forwards one request to the engine, and the response to the client. The content of bodies is not
/// changed, except by `errors` and `rewrite`. Interim responses, trailers and the headers of an
/// upgrade are forwarded too.
///
/// Threads: one forwards the data of the client, the other that of the engine. After an upgrade, or
/// if only the end of the connection ends the response, both form a tunnel until both directions
/// have ended. Otherwise the first thread reads from the client until the next request or the end
/// of the stream. It forwards that end to the engine, which can then stop sending a log that is no
/// longer read.
///
/// Source: RFC 9112 §6, §9.3; RFC 9110 §7.6.1 (hop-by-hop headers), §7.8 (Upgrade).
final class ProxyExchange {
    private static final byte[] EMPTY = new byte[0];
    private static final String HOP_BY_HOP =
            ",connection,keep-alive,proxy-connection,te,transfer-encoding,upgrade,";
    /// Longest error that `errors` may change. An error is one sentence; longer bodies are
    /// forwarded unchanged.
    private static final int ERROR_BYTES_MAX = 4 << 10;
    /// Longest body for `rewrite`: a list of tens of thousands of containers.
    private static final int REWRITE_BYTES_MAX = 128 << 20;

    private final Exchange exchange;
    private final HttpConnection client;
    private final HttpConnection engine;
    private final Request request;
    private final UnaryOperator<ReverseProxy.ErrorResponse> errors;
    private final Optional<UnaryOperator<byte[]>> rewrite;
    /// Opens when it is known whether the connection becomes a tunnel. `tunnel` has the result.
    private final CountDownLatch decided = new CountDownLatch(1);
    /// Set before `decided` opens, and never cleared.
    private volatile boolean tunnel;
    /// Opens when the client's direction has ended.
    private final CountDownLatch clientEnded = new CountDownLatch(1);

    ProxyExchange(Exchange exchange, HttpConnection engine,
            UnaryOperator<ReverseProxy.ErrorResponse> errors,
            Optional<UnaryOperator<byte[]>> rewrite) {
        this.errors = errors;
        this.rewrite = rewrite;
        this.exchange = exchange;
        this.client = exchange.connection;
        this.engine = engine;
        this.request = exchange.request();
    }

    void pass() throws IOException {
        Headers headers = framed(request.headers(), exchange.body);
        headers = headers.has("Host") ? headers : headers.with("Host", "localhost");
        HttpWriter.send(engine.out, request, headers, EMPTY);
        exchange.inBackground(this::carryRequest);
        try {
            carryAnswer();
        } finally {
            decided.countDown();
        }
        if (tunnel) {
            engine.in.transferTo(client.out);
            client.shutdownOutput();
            opens(clientEnded, Long.MAX_VALUE);
        }
    }

    private void carryRequest() throws IOException {
        try {
            HttpBody body = exchange.body;
            copy(body, engine);
            boolean more = client.in.ready();
            if (more && opens(decided, Long.MAX_VALUE) && !tunnel) {
                return;
            }
            client.in.transferTo(engine.out);
            forsake();
        } catch (IOException e) {
            giveUp();
            throw e;
        } finally {
            clientEnded.countDown();
        }
    }

    /// Forwards the end of the client's stream. Unless there is a tunnel, the engine then has
    /// limited time to respond.
    private void forsake() throws IOException {
        engine.shutdownOutput();
        if (!opens(decided, exchange.limits.halfClosedMs())) {
            engine.close();
        } else if (!tunnel) {
            engine.setDeadline(exchange.limits.halfClosedMs(), false);
        }
    }

    /// Ends forwarding after an error. If the client's connection is broken, the engine's is
    /// closed. If the engine's is broken, the engine may have sent a response, which is still read.
    private void giveUp() throws IOException {
        if (client.broken()) {
            engine.close();
        } else {
            forsake();
        }
    }

    private void carryAnswer() throws IOException {
        HttpReader reader = engine.in;
        Response response;
        HttpBody body;
        try {
            response = reader.response();
            while (response.isInterim()) {
                HttpWriter.send(client, response, response.headers(), EMPTY);
                response = reader.response();
            }
            body = new HttpBody(reader, response.length(request.method()));
        } catch (IOException e) {
            throw new HttpException(502, "no answer from the container engine: " + e.getMessage());
        }
        Headers headers = framed(response.headers(), body);
        if (response.status() == 200 && rewrite.isPresent()) {
            exchange.respond(200, headers.without("Content-Length").without("Transfer-Encoding"),
                    rewrite.get().apply(body.readAll(REWRITE_BYTES_MAX)));
            return;
        }
        if (response.status() == 101 || body.untilClose) {
            exchange.takeOver(response, headers);
            tunnel = true;
            return;
        }
        if (response.status() >= 400 && body.left() > 0 && body.left() <= ERROR_BYTES_MAX) {
            ReverseProxy.ErrorResponse error = errors.apply(new ReverseProxy.ErrorResponse(
                    response.status(), body.readAll(ERROR_BYTES_MAX)));
            exchange.respond(error.status(), headers.without("Content-Length"), error.body());
            decided.countDown();
            return;
        }
        exchange.begin(response, headers, EMPTY);
        decided.countDown();
        copy(body, client);
    }

    private static void copy(HttpBody body, HttpConnection to) throws IOException {
        if (body.chunked) {
            HttpWriter chunks = new HttpWriter(to);
            body.transferTo(chunks);
            chunks.end(body.trailers);
        } else {
            body.transferTo(to.out);
        }
    }

    /// Returns the headers to forward, without those that concern only one connection. The headers
    /// of an upgrade are kept, because the upgrade applies to both connections.
    private static Headers framed(Headers headers, HttpBody body) {
        boolean upgrade = headers.lists("Connection", "Upgrade");
        Headers kept = headers;
        for (Headers.Field field : headers.fields()) {
            String name = field.name();
            boolean upgrades = upgrade && name.equalsIgnoreCase("Upgrade");
            boolean named = headers.lists("Connection", name)
                    || HOP_BY_HOP.contains("," + name.toLowerCase(Locale.ROOT) + ",");
            kept = named && !upgrades ? kept.without(name) : kept;
        }
        kept = upgrade ? kept.with("Connection", "Upgrade") : kept;
        return body.chunked ? kept.with("Transfer-Encoding", "chunked") : kept;
    }

    private static boolean opens(CountDownLatch latch, long withinMs) throws IOException {
        try {
            return latch.await(withinMs, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            throw new InterruptedIOException("interrupted");
        }
    }
}
