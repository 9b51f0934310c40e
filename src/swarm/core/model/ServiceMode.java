package swarm.core.model;

import java.util.Optional;
import swarm.json.Unsigned;

/// The number of tasks of a service, and whether they run to completion. (Docker's `ServiceMode`)
public sealed interface ServiceMode {
    /// A number of tasks that are kept running; 1 if absent.
    record Replicated(@Unsigned Optional<Long> replicas) implements ServiceMode { }

    /// One task on every suitable node.
    record Global() implements ServiceMode { }

    /// A number of tasks that run to completion, at most `maxConcurrent` at a time.
    record ReplicatedJob(@Unsigned Optional<Long> maxConcurrent,
            @Unsigned Optional<Long> totalCompletions) implements ServiceMode {
        /// If `totalCompletions` is absent, it is the same as `maxConcurrent`.
        public ReplicatedJob {
            totalCompletions = totalCompletions.isPresent() ? totalCompletions : maxConcurrent;
        }
    }

    /// One task on every suitable node, run to completion.
    record GlobalJob() implements ServiceMode { }
}
