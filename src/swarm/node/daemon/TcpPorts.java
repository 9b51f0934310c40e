package swarm.node.daemon;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import swarm.core.model.Problem;
import swarm.http.HttpServer;
import swarm.io.wire.Acceptor;
import swarm.io.wire.ConnectionLog;
import swarm.io.wire.PlainSocket;
import swarm.node.Lifecycle;
import swarm.runtime.EventLog;

/// The daemon's optional TCP ports: the API over TLS, and the metrics. They are bound before the
/// node starts, so that a wrong setting stops the daemon at once, and served once the socket is.
final class TcpPorts implements AutoCloseable {
    /// How often the dates of the API's certificates are checked.
    private static final long CHECK_MS = 5_000;

    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(Thread.ofVirtual().factory());
    private final Optional<ApiPort> tls;
    private final Optional<Acceptor> api;
    private final Optional<Acceptor> metrics;

    /// @throws IOException with a one-sentence message if a port or a file cannot be used
    TcpPorts(Settings settings, EventLog log) throws IOException {
        tls = settings.api().isEmpty() ? Optional.empty()
                : Optional.of(new ApiPort(settings.api().get().files()));
        api = bind(settings.api().map(Settings.Api::address), ApiPort.STRANGERS_MAX, "API", log);
        metrics = bind(settings.metrics(), MetricsPort.CLIENTS_MAX, "metrics", log);
    }

    private static Optional<Acceptor> bind(Optional<InetSocketAddress> address, int strangersMax,
            String name, EventLog log) throws IOException {
        return address.isEmpty() ? Optional.empty()
                : Optional.of(Acceptor.bind(address.get(), strangersMax, PlainSocket::forClient,
                        new ConnectionLog(log, "a connection to the " + name + " port")));
    }

    void start(HttpServer server, Lifecycle lifecycle) {
        api.ifPresent(port -> port.start(arrival -> tls.orElseThrow().serve(arrival, server)));
        metrics.ifPresent(port -> port.start(new MetricsPort(lifecycle)::serve));
        tls.ifPresent(port -> timer.scheduleWithFixedDelay(() -> lifecycle.member().ifPresent(
                node -> node.report(Problem.Kind.API_PORT, port.wrongDates())),
                0, CHECK_MS, TimeUnit.MILLISECONDS));
    }

    @Override public void close() {
        timer.shutdownNow();
        api.ifPresent(Acceptor::close);
        metrics.ifPresent(Acceptor::close);
    }
}
