package swarm.core.agent;

import static swarm.runtime.Deadline.NEVER;

import java.util.Optional;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall;
import swarm.core.model.TaskId;
import swarm.runtime.Backoff;
import swarm.runtime.Invariant;

/// Paces the engine calls of one task: one at a time, and with a growing pause after failures.
final class TaskCalls {
    private static final long RETRY_MS = 1_000;
    private static final long RETRY_MAX_MS = 8_000;

    private final Backoff backoff = new Backoff(RETRY_MS, RETRY_MAX_MS);
    /// The number of the last call, and the call itself while it is in progress.
    private long lastId;
    private Optional<EngineCall> call = Optional.empty();

    boolean inProgress() {
        return call.isPresent();
    }

    boolean startsContainer() {
        return call.filter(EngineCall.Start.class::isInstance).isPresent();
    }

    boolean mayCall(long now) {
        return call.isEmpty() && backoff.due(now);
    }

    void onStarted(TaskId task, long id, EngineCall made) {
        Invariant.check(call.isEmpty(), "one call at a time: task {}, calls {} and {}",
                task, lastId, id);
        lastId = id;
        call = Optional.of(made);
    }

    /// Ends the call with this number, and returns it; empty if it was abandoned.
    Optional<EngineCall> onAnswer(long id, EngineAnswer answer) {
        if (id != lastId || call.isEmpty()) {
            return Optional.empty();
        }
        EngineCall made = call.get();
        call = Optional.empty();
        // An inspection follows each failure, and does not show that the call will succeed.
        if (!(answer instanceof EngineAnswer.Failed || made instanceof EngineCall.Inspect)) {
            backoff.succeeded();
        }
        return Optional.of(made);
    }

    /// Abandons a pull or a copy that is in progress, and returns its number.
    Optional<Long> abandonPull() {
        if (call.filter(PendingCalls::isPull).isEmpty()) {
            return Optional.empty();
        }
        call = Optional.empty();
        return Optional.of(lastId);
    }

    void pause(long now) {
        backoff.failed(now);
    }

    void endPause() {
        backoff.succeeded();
    }

    /// Returns when the pause ends; NEVER if there is none.
    long deadline(long now) {
        return call.isPresent() ? NEVER : backoff.deadline(now);
    }
}
