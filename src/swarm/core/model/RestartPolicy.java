package swarm.core.model;

import java.util.Optional;
import swarm.json.JsonName;
import swarm.json.Unsigned;

/// Whether a stopped task is replaced, after which delay, and how often. Times are in nanoseconds.
/// Attempts are counted within `window`, or over all time if the window is 0. (Docker's
/// `RestartPolicy`)
public record RestartPolicy(Optional<Condition> condition, Optional<Long> delay,
        @Unsigned Optional<Long> maxAttempts, Optional<Long> window) {

    /// The policy of a service that sets none: every task that stops is replaced after five
    /// seconds, without a limit.
    public static final RestartPolicy DEFAULTS = new RestartPolicy(Optional.empty(),
            Optional.empty(), Optional.empty(), Optional.empty());

    private static final long DELAY_NS = 5_000_000_000L;
    /// Five minutes, which is longer than a server is left down on purpose.
    private static final long PERIOD_MIN_NS = 300_000_000_000L;

    /// The outcomes after which a task is replaced.
    public enum Condition {
        NONE, @JsonName("on-failure") ON_FAILURE, ANY
    }

    /// Returns the condition in force.
    public Condition conditionOrAny() {
        return condition.orElse(Condition.ANY);
    }

    /// Returns the delay in force, in nanoseconds.
    public long delayNs() {
        return delay.orElse(DELAY_NS);
    }

    /// Returns the number of restarts allowed within the window; 0 means no limit.
    public long attempts() {
        return maxAttempts.orElse(0L);
    }

    /// Returns whether a task is replaced. `used` counts the tasks of its slot that have ended by
    /// themselves within the window, this one included. Any other end is not limited.
    public boolean allowsAfter(Task task, long used) {
        boolean wanted = switch (conditionOrAny()) {
            case NONE -> false;
            case ON_FAILURE -> task.state() != TaskState.COMPLETE;
            case ANY -> true;
        };
        return wanted && (attempts() == 0 || used <= attempts() || !task.endedByItself());
    }

    /// Returns whether the delay is a schedule, by which a task that exits with 0 is repeated.
    /// A service that publishes a port is a server, whatever its delay.
    public boolean isPeriodic(EndpointSpec endpoint) {
        boolean hasSchedule = conditionOrAny() == Condition.ANY && delayNs() >= PERIOD_MIN_NS;
        return hasSchedule && endpoint.ports().isEmpty();
    }

    /// Returns whether an exit with 0 is a result, and not an outage.
    public boolean expectsCompletion(EndpointSpec endpoint) {
        return conditionOrAny() != Condition.ANY || isPeriodic(endpoint);
    }

    /// Returns whether the delay is too long to begin again under each leader.
    public boolean hasLongDelay() {
        return delayNs() > 2 * DELAY_NS;
    }

    /// Returns the window in nanoseconds; 0 means all time.
    public long windowNs() {
        return window.orElse(0L);
    }
}
