package swarm.core.agent;

import static swarm.runtime.Deadline.NEVER;

import java.util.Optional;
import java.util.TreeMap;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall;

/// Slows down the requests for an image that the node could not get. A service replaces a rejected
/// task every few seconds, and registries limit or ban such clients.
///
/// After a failure the next try waits as long as the failures have lasted, up to a minute. The task
/// waits while it is PREPARING, so it uses up no restart attempt. Another version of the service,
/// or another registry login, is tried at once. Departs: Docker asks for each task.
final class FailedPulls {
    private static final long WAIT_MAX_MS = 60_000;
    /// A failure after this long begins a new series.
    private static final long KEEP_MS = 5 * WAIT_MAX_MS;

    /// The times of the first and the last failure in monotonic ms, and the last error.
    private record Series(long firstAt, long lastAt, String error) {
        long nextTryAt() {
            return lastAt + Math.min(lastAt - firstAt, WAIT_MAX_MS);
        }
    }

    /// By [#key]. A series is removed by a success, or after [#KEEP_MS].
    private final TreeMap<String, Series> failed = new TreeMap<>();

    void onAnswer(EngineCall call, EngineAnswer answer, long now) {
        if (!(call instanceof EngineCall.EnsureImage pull)) {
            return;
        }
        failed.values().removeIf(series -> now - series.lastAt() > KEEP_MS);
        switch (answer) {
            case EngineAnswer.Failed(EngineAnswer.Cause cause, String error)
                    when cause != EngineAnswer.Cause.UNAVAILABLE -> {
                long firstAt = find(pull).map(Series::firstAt).orElse(now);
                failed.put(key(pull), new Series(firstAt, now, error));
            }
            case EngineAnswer.Done _ -> failed.remove(key(pull));
            case EngineAnswer _ -> { }
        }
    }

    /// Returns why the call must wait; empty if it may be made.
    Optional<String> delay(EngineCall call, long now) {
        if (!(call instanceof EngineCall.EnsureImage pull)) {
            return Optional.empty();
        }
        return find(pull).filter(series -> now < series.nextTryAt())
                .map(series -> series.error() + "; the next try is within a minute");
    }

    /// Returns when the next wait ends; NEVER if there is none.
    long deadline(long now) {
        return failed.values().stream().mapToLong(Series::nextTryAt).filter(at -> at > now).min()
                .orElse(NEVER);
    }

    private Optional<Series> find(EngineCall.EnsureImage pull) {
        return Optional.ofNullable(failed.get(key(pull)));
    }

    private static String key(EngineCall.EnsureImage pull) {
        return pull.version() + " " + pull.image() + " " + pull.registryAuth();
    }
}
