package swarm.core.agent;

import static swarm.core.model.Units.NANOS_PER_MS;

import java.util.ArrayList;
import java.util.List;
import swarm.core.model.RestartPolicy;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.model.TaskStatus;

/// Decides whether an agent may restart a task's container while no manager answers. Only a task
/// that should keep running is restarted, never a job. The service's restart policy applies, and
/// the slot's used attempts are in the task's status. (Static stability. Docker has nothing like
/// it: there a container that ends while there is no leader stays dead.)
final class LocalRestarts {
    /// When each attempt began, in monotonic ms.
    private final List<Long> begun = new ArrayList<>();

    /// Takes the number of used attempts. Those of earlier tasks, and from before a restart of the
    /// agent, count as begun now.
    void onAttempts(long attempts, long now) {
        while (begun.size() < attempts) {
            begun.add(now);
        }
    }

    /// Returns the number of used attempts once a task that has ended is restarted.
    static long attemptsAfter(Task task, TaskStatus end) {
        return end.attempts() + (usesAttempt(task, end) ? 1 : 0);
    }

    private static boolean usesAttempt(Task task, TaskStatus end) {
        return task.spec().restart().attempts() > 0 && task.withStatus(end).endedByItself();
    }

    /// Returns when a task that ended may run again, or `Long.MAX_VALUE` if it may not.
    long dueAt(Task task, TaskStatus end, long endedAt) {
        RestartPolicy policy = task.spec().restart();
        boolean wanted = task.desiredState() == TaskState.RUNNING && task.jobIteration().isEmpty();
        if (!wanted || !follows(policy, end.state())) {
            return Long.MAX_VALUE;
        }
        long due = endedAt + policy.delayNs() / NANOS_PER_MS;
        return !usesAttempt(task, end) || left(policy, due) ? due : Long.MAX_VALUE;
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
                : at - policy.windowNs() / NANOS_PER_MS;
        return begun.stream().filter(began -> began >= since).count() < policy.attempts();
    }
}
