package e2e.cluster;

import e2e.ApiClient;
import e2e.ClientThreads;
import e2e.Lab;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/// Clients of several managers that create and remove services, each over a connection of its own.
/// They record the failures and the slowest response. If a service was lost after its creation was
/// confirmed, removing it fails.
public final class BackgroundWriters implements AutoCloseable {
    private static final int PER_MANAGER = 4;
    /// Short enough for some write to be in progress at most times, and the processors stay free.
    private static final Duration PAUSE = Duration.ofMillis(100);
    /// Makes the names of services unique across all writers.
    private static final AtomicLong NAMES = new AtomicLong();

    private final ClientThreads threads = new ClientThreads();
    private final List<String> failures = new CopyOnWriteArrayList<>();
    private final AtomicLong answered = new AtomicLong();
    private final AtomicLong slowestNs = new AtomicLong();

    /// Starts clients that pause after each service.
    public BackgroundWriters(List<Lab> managers) {
        this(managers, PAUSE);
    }

    public BackgroundWriters(List<Lab> managers, Duration pause) {
        for (Lab manager : managers) {
            for (int i = 0; i < PER_MANAGER; i++) {
                threads.start(manager, api -> write(api, pause));
            }
        }
    }

    private void write(ApiClient api, Duration pause) throws IOException {
        String name = "steady" + NAMES.incrementAndGet();
        write(api, 201, "POST", "/services/create", "{\"Name\":\"" + name
                + "\",\"TaskTemplate\":{\"ContainerSpec\":{\"Image\":\"x\"}},"
                + "\"Mode\":{\"Replicated\":{\"Replicas\":0}}}");
        write(api, 200, "DELETE", "/services/" + name, "");
        Lab.pause(pause);
    }

    private void write(ApiClient api, int expected, String method, String target, String body)
            throws IOException {
        long begunNs = System.nanoTime();
        ApiClient.Response response = api.ask(method, target, body);
        slowestNs.accumulateAndGet(System.nanoTime() - begunNs, Math::max);
        answered.incrementAndGet();
        if (response.status() != expected) {
            failures.add(method + " " + target + ": " + response.status() + " " + response.text());
        }
    }

    /// Waits until each client has had time for two responses from now on.
    public void awaitMore() throws IOException {
        long before = answered.get();
        Lab.await("writes go on", () -> answered.get() > before + 2L * threads.count());
    }

    /// The writes that were not acknowledged, in words.
    public List<String> failures() {
        return List.copyOf(failures);
    }

    /// The slowest response since the last call of this method, in ms.
    public double slowestMs() {
        return slowestNs.getAndSet(0) / 1e6;
    }

    @Override public void close() throws IOException {
        threads.end();
    }
}
