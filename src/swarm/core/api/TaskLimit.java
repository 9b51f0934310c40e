package swarm.core.api;

import java.util.Optional;
import swarm.core.model.Service;
import swarm.core.model.ServiceSpec;
import swarm.core.store.Totals;
import swarm.core.store.View;

/// Limits the number of tasks that the services of a swarm may request. The limit is above real
/// use and below the number that exhausts a manager's memory, so that a typing error in
/// `service scale` is refused at once.
final class TaskLimit {
    static final long TASKS_MAX = 100_000;

    private TaskLimit() { }

    /// Returns an error if a service requests more tasks than before and the swarm would exceed the
    /// limit; otherwise empty. `before` is empty for a new service.
    static Optional<ApiResponse> validate(View view, Optional<Service> before, ServiceSpec after) {
        long wanted = tasks(view, after);
        long now = before.map(service -> tasks(view, service.spec())).orElse(0L);
        if (wanted <= now) {
            return Optional.empty();
        }
        long others = view.totals().tasks(view.nodes().size()) - now;
        return others + wanted <= TASKS_MAX ? Optional.empty()
                : Optional.of(GrpcCode.INVALID_ARGUMENT.error("cannot run that many tasks: a swarm "
                        + "runs at most " + TASKS_MAX + ", and its other services have " + others
                        + "; ask for fewer replicas"));
    }

    private static long tasks(View view, ServiceSpec spec) {
        return Totals.of(spec, 0).tasks(view.nodes().size());
    }
}
