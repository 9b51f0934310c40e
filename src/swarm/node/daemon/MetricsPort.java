package swarm.node.daemon;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import swarm.http.Exchange;
import swarm.http.Headers;
import swarm.http.HttpException;
import swarm.http.SingleRequest;
import swarm.io.wire.Acceptor;
import swarm.node.Lifecycle;
import swarm.node.NodeMetrics;
import swarm.runtime.Time;

/// Serves `/metrics` and nothing else, one request on each connection. Every client is a stranger,
/// so an answer is used again for a while: however often clients ask, they take little of a core.
final class MetricsPort {
    static final int CLIENTS_MAX = 32;
    private static final long REQUEST_MS = 10_000;
    /// An answer is kept this many times as long as it took to make, and at least `KEPT_MIN_MS`.
    private static final long KEPT_FACTOR = 20;
    private static final long KEPT_MIN_MS = 500;

    private final Lifecycle lifecycle;
    /// The last answer, and until when it is used, in monotonic ms. Guarded by this.
    private byte[] text = new byte[0];
    private long keptUntil = Long.MIN_VALUE;

    MetricsPort(Lifecycle lifecycle) {
        this.lifecycle = lifecycle;
    }

    void serve(Acceptor.Arrival arrival) throws IOException {
        arrival.socket().setOptions();
        arrival.socket().readUntil(Time.now() + REQUEST_MS);
        SingleRequest.serve(new TcpStream(arrival.socket(), arrival.socket()), this::handle);
    }

    private void handle(Exchange exchange) throws IOException {
        if (!exchange.request().path().equals("/metrics")
                || !List.of("GET", "HEAD").contains(exchange.request().method())) {
            throw new HttpException(404, "this port serves only GET /metrics");
        }
        exchange.respond(200,
                Headers.of("Content-Type", "text/plain; version=0.0.4; charset=utf-8"), text());
    }

    private synchronized byte[] text() {
        long begun = Time.now();
        if (begun >= keptUntil) {
            text = NodeMetrics.of(lifecycle).getBytes(StandardCharsets.UTF_8);
            keptUntil = begun + Math.max(KEPT_MIN_MS, KEPT_FACTOR * (Time.now() - begun));
        }
        return text;
    }
}
