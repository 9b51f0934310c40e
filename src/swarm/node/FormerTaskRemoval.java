package swarm.node;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall;
import swarm.core.model.Problem;
import swarm.io.disk.StateDir;
import swarm.node.recovery.FormerTasks;
import swarm.runtime.Time;

/// Removes the [FormerTasks] when a node starts, on a thread that tries until they are gone. If a
/// working engine fails at that, the node reports a problem. After the second failure it creates
/// new containers nevertheless: some old ones cannot be removed before the host's next boot.
final class FormerTaskRemoval implements AutoCloseable {
    private static final long RETRY_MS = 5_000;
    /// How long a join waits for the first attempt.
    private static final long JOIN_MS = 60_000;
    private static final String LEFT = "containers of an earlier node on this host may still run";

    private final Membership self;
    /// The content of [StateDir#JOINING] at the start.
    private final Optional<byte[]> file;
    private final ExecutorService thread = Time.threads("former-tasks-");
    private final CompletableFuture<Void> attempted = new CompletableFuture<>();
    private final CompletableFuture<Void> mayCreate = new CompletableFuture<>();
    /// The last failure, also that of an earlier daemon; "" for none. Used by the thread.
    private String failure = "";

    FormerTaskRemoval(Membership self) throws IOException {
        this.self = self;
        file = self.host.files().read(StateDir.JOINING);
    }

    void start() {
        thread.execute(this::run);
    }

    void awaitFirstAttempt() {
        attempted.completeOnTimeout(null, JOIN_MS, TimeUnit.MILLISECONDS).join();
    }

    /// Waits until new containers may be created. So an engine that has just recovered loses the
    /// old writer of a volume before it gets a new one.
    void awaitRemoval() {
        mayCreate.join();
    }

    private void run() {
        try {
            file.ifPresent(this::resume);
        } catch (Error | RuntimeException e) {
            self.host.fail().accept(e);
        } finally {
            attempted.complete(null);
            mayCreate.complete(null);
        }
    }

    private void resume(byte[] saved) {
        failure = new String(saved, StandardCharsets.UTF_8);
        report(failure);
        while (!thread.isShutdown() && !attempt()) {
            attempted.complete(null);
            Time.pause(RETRY_MS);
        }
    }

    /// Returns whether the containers are gone. The agent reports an engine that does not work.
    private boolean attempt() {
        if (!engineWorks()) {
            return false;
        }
        try {
            new FormerTasks(self.host).clearAfterJoin(self.state());
            self.problems.accept(Problem.Kind.FORMER_TASKS, "");
            return true;
        } catch (IOException failed) {
            if (!thread.isShutdown() && engineWorks()) {
                report(LEFT + " (" + failed.getMessage() + ")");
            }
            return false;
        }
    }

    private void report(String cause) {
        self.problems.accept(Problem.Kind.FORMER_TASKS, cause);
        boolean failedBefore = !failure.isEmpty();
        if (failedBefore) {
            mayCreate.complete(null);
        }
        if (!cause.equals(failure)) {
            failure = cause;
            saveFailure();
        }
    }

    private void saveFailure() {
        self.host.log().info(failure);
        try {
            self.host.files().replace(StateDir.JOINING, failure.getBytes(StandardCharsets.UTF_8));
        } catch (IOException full) {
            self.host.log().warn("cannot save that for the next start", full);
        }
    }

    private boolean engineWorks() {
        return self.host.engine().perform(new EngineCall.Describe())
                instanceof EngineAnswer.Described;
    }

    @Override public void close() {
        thread.shutdownNow();
        thread.close();
    }
}
