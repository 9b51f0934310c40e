package e2e;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/// Clients that repeat a step while a test injects faults, each over a connection of its own. What
/// they write, and what a lost connection means, is left to the steps.
public final class ClientThreads {
    /// One round of a client's requests.
    public interface Step {
        void run(ApiClient api) throws IOException;
    }

    private final List<Thread> threads = new ArrayList<>();
    private final List<Throwable> problems = new CopyOnWriteArrayList<>();
    private volatile boolean stopped;

    /// Starts a client of a daemon. A step that throws stops all clients, and fails `end`.
    public void start(Lab daemon, Step step) {
        threads.add(Thread.ofPlatform().start(() -> {
            try (ApiClient api = new ApiClient(daemon)) {
                while (!stopped) {
                    step.run(api);
                }
            } catch (IOException | RuntimeException | AssertionError problem) {
                problems.add(problem);
                stop();
            }
        }));
    }

    public int count() {
        return threads.size();
    }

    /// Lets no further step begin.
    public void stop() {
        stopped = true;
    }

    /// Waits for the last steps. Afterwards new clients can be started.
    public void end() throws IOException {
        stop();
        try {
            while (!threads.isEmpty()) {
                threads.removeLast().join();
            }
        } catch (InterruptedException e) {
            throw new IOException(e);
        }
        stopped = false;
        if (!problems.isEmpty()) {
            throw new AssertionError("a client has failed: " + problems, problems.getFirst());
        }
    }
}
