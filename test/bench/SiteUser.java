package bench;

import e2e.ApiClient;
import e2e.Lab;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import swarm.runtime.Time;

/// The requests of a site's users to one manager. Counts those that are refused, and sends them
/// again. In the background it writes, reads and removes a config all the time.
final class SiteUser implements Site.Client, AutoCloseable {
    private static final long PAUSE_MS = 200;
    private static final int TRIES_MAX = 50;

    private final ApiClient api;
    private final Thread background;
    private volatile boolean closed;
    /// The refusals and the longest wait since the last report. Guarded by this.
    private final List<String> refusals = new ArrayList<>();
    private double longestMs;

    record Report(List<String> refusals, double longestMs) { }

    SiteUser(Lab manager) {
        api = new ApiClient(manager);
        background = Thread.ofPlatform().name("user").daemon().start(this::run);
    }

    private void run() {
        while (!closed) {
            try {
                String name = "user" + System.nanoTime();
                new Site(this).write(name);
                ask("GET", "/configs/" + name, "");
                ask("DELETE", "/configs/" + name, "");
            } catch (IOException | AssertionError failed) {
                note(0, List.of(failed.toString()));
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
            note((System.nanoTime() - begun) / 1e6, !refused ? List.of()
                    : List.of(method + " " + target + ": " + response.text().strip()));
            if (!refused || tries == TRIES_MAX) {
                return tries > 1 && !refused ? response : response.ok();
            }
            Time.pause(PAUSE_MS);
        }
    }

    private synchronized void note(double ms, List<String> refused) {
        longestMs = Math.max(longestMs, ms);
        refusals.addAll(refused);
    }

    /// Returns what has happened since the last call.
    synchronized Report report() {
        Report report = new Report(List.copyOf(refusals), longestMs);
        refusals.clear();
        longestMs = 0;
        return report;
    }

    @Override public void close() throws IOException {
        closed = true;
        Time.awaitEnd(background);
        api.close();
    }
}
