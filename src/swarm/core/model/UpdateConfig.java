package swarm.core.model;

import java.util.Optional;
import swarm.json.JsonName;
import swarm.json.Unsigned;
import swarm.json.WriteEmpty;

/// How a service's tasks are replaced in an update or a rollback. If `parallelism` is 0, all are
/// replaced at once. Times are in nanoseconds. The failure action is taken when the failures per
/// slot exceed `maxFailureRatio`. (Docker's `UpdateConfig`)
public record UpdateConfig(@WriteEmpty @Unsigned long parallelism, long delay,
        Optional<FailureAction> failureAction, long monitor, @WriteEmpty double maxFailureRatio,
        Optional<Order> order) {

    /// The settings of a service that sets none.
    public static final UpdateConfig DEFAULTS = new UpdateConfig(1, 0, Optional.empty(), 0, 0,
            Optional.empty());

    private static final long MONITOR_NS = 5_000_000_000L;

    /// The action after too many new tasks have failed.
    public enum FailureAction { PAUSE, CONTINUE, ROLLBACK }

    /// Whether the old task stops before or after the new one starts.
    public enum Order {
        @JsonName("stop-first") STOP_FIRST, @JsonName("start-first") START_FIRST
    }

    /// Returns the failure action in force.
    public FailureAction actionOrPause() {
        return failureAction.orElse(FailureAction.PAUSE);
    }

    /// Returns the order in force.
    public Order orderOrStopFirst() {
        return order.orElse(Order.STOP_FIRST);
    }

    /// Returns how long a new task is monitored for failure, in nanoseconds.
    public long monitorNs() {
        return monitor == 0 ? MONITOR_NS : monitor;
    }
}
