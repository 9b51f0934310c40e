package bench;

import e2e.ApiClient;
import e2e.Lab;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import swarm.http.ClientResponse;
import swarm.http.Endpoint;
import swarm.http.Headers;
import swarm.http.HttpClient;
import swarm.http.Request;
import swarm.http.Timeouts;
import swarm.runtime.Time;

/// The requests of a site's users to one manager. Counts those that are refused, and sends them
/// again. In the background it writes, reads and removes a config all the time, samples the
/// leader's memory, and counts the nodes that are marked down.
final class SiteUser implements Site.Client, AutoCloseable {
    private static final long PAUSE_MS = 200;
    private static final int TRIES_MAX = 50;

    private final ApiClient api;
    private final Thread background;
    private final Thread watcher;
    private final long leader;
    private final AtomicInteger down = new AtomicInteger();
    private volatile boolean closed;
    private volatile long peakMiB;
    /// The refusals since the last report, and the longest waits: for one object, and for the list
    /// of all of a kind. Guarded by this.
    private final List<String> refusals = new ArrayList<>();
    private double longestMs;
    private double listMs;

    record Report(List<String> refusals, double longestMs, double listMs, long peakMiB,
            int down) { }

    SiteUser(Lab manager, long leader) throws IOException {
        this.leader = leader;
        peakMiB = HostUsage.residentMiB(leader);
        watcher = Thread.startVirtualThread(() -> watchNodes(manager));
        api = new ApiClient(manager);
        background = Thread.ofPlatform().name("user").daemon().start(this::run);
    }

    private void watchNodes(Lab manager) {
        Request events = new Request("GET",
                "/events?filters=" + Request.escaped("{\"type\":[\"node\"]}"), Headers.NONE);
        try (HttpClient http = new HttpClient(Endpoint.parse(manager.host()), Timeouts.NONE, 0);
                ClientResponse stream = http.send(events, new byte[0])) {
            new BufferedReader(new InputStreamReader(stream.body(), StandardCharsets.UTF_8)).lines()
                    .filter(line -> line.contains("\"state.new\":\"down\""))
                    .forEach(_ -> down.incrementAndGet());
            note(false, 0, List.of("the events have ended"));
        } catch (IOException | UncheckedIOException ended) {
            note(false, 0, List.of(ended.toString()));
        }
    }

    private void run() {
        while (!closed) {
            try {
                peakMiB = Math.max(peakMiB, HostUsage.residentMiB(leader));
                String name = "user" + System.nanoTime();
                new Site(this).write(name);
                ask("GET", "/configs/" + name, "");
                ask("DELETE", "/configs/" + name, "");
            } catch (IOException | AssertionError failed) {
                note(false, 0, List.of(failed.toString()));
            }
            Time.pause(PAUSE_MS);
        }
    }

    /// A repeated write may find that its first attempt was performed; that is not an error.
    @Override public ApiClient.Response ask(String method, String target, String body)
            throws IOException {
        for (int tries = 1; true; tries++) {
            long begun = System.nanoTime();
            ApiClient.Response response = api.ask(method, target, body);
            boolean refused = response.status() == 503;
            boolean list = method.equals("GET") && target.lastIndexOf('/') == 0;
            note(list, (System.nanoTime() - begun) / 1e6, !refused ? List.of()
                    : List.of(method + " " + target + ": " + response.text().strip()));
            if (!refused || tries == TRIES_MAX) {
                return tries > 1 && !refused ? response : response.ok();
            }
            Time.pause(PAUSE_MS);
        }
    }

    private synchronized void note(boolean list, double ms, List<String> refused) {
        if (list) {
            listMs = Math.max(listMs, ms);
        } else {
            longestMs = Math.max(longestMs, ms);
        }
        refusals.addAll(refused);
    }

    /// Returns what has happened since the last call.
    synchronized Report report() {
        Report report =
                new Report(List.copyOf(refusals), longestMs, listMs, peakMiB, down.getAndSet(0));
        refusals.clear();
        longestMs = 0;
        listMs = 0;
        return report;
    }

    @Override public void close() throws IOException {
        closed = true;
        watcher.interrupt();
        Time.awaitEnd(background);
        api.close();
    }
}
