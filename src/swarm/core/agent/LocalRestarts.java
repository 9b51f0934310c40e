package swarm.core.agent;

import java.util.ArrayList;
import java.util.List;
import swarm.core.model.RestartPolicy;
import swarm.core.model.Task;
import swarm.core.model.TaskState;

/// Decides whether an agent may restart a task's container while no manager answers. Only a task
/// that should keep running is restarted, never a job. The service's restart policy applies, and
/// its attempts are counted over the runs of this task. (Static stability. Docker has nothing like
/// it: there a container that ends while there is no leader stays dead.)
final class LocalRestarts {
    private static final long NS_PER_MS = 1_000_000;

    /// When the runs after the first began, in monotonic ms. [#began] adds to it.
    private final List<Long> begun = new ArrayList<>();

    /// Runs from before a restart of the agent count as begun at the restart.
    LocalRestarts(long runsBefore, long now) {
        for (long run = 0; run < runsBefore; run++) {
            begun.add(now);
        }
    }

    void began(long now) {
        begun.add(now);
    }

    /// Returns when a task that ended may run again, or `Long.MAX_VALUE` if it may not.
    long dueAt(Task task, TaskState state, long endedAt) {
        RestartPolicy policy = task.spec().restart();
        boolean wanted = task.desiredState() == TaskState.RUNNING && task.jobIteration().isEmpty();
        if (!wanted || !follows(policy, state)) {
            return Long.MAX_VALUE;
        }
        long due = endedAt + policy.delayNs() / NS_PER_MS;
        return left(policy, due) ? due : Long.MAX_VALUE;
    }

    private static boolean follows(RestartPolicy policy, TaskState state) {
        return switch (policy.conditionOrAny()) {
            case NONE -> false;
            case ON_FAILURE -> state.failure();
            case ANY -> state.finished();
        };
    }

    private boolean left(RestartPolicy policy, long at) {
        long since = policy.windowNs() == 0 ? Long.MIN_VALUE
                : at - policy.windowNs() / NS_PER_MS;
        return policy.attempts() == 0
                || begun.stream().filter(began -> began >= since).count() < policy.attempts();
    }
}
