package swarm.core.deployment;

import java.time.Instant;
import java.util.Optional;
import swarm.core.model.Problem;
import swarm.core.model.TaskState;
import swarm.core.replies.ServiceSummary.Waiting;
import swarm.core.replies.TaskError;

/// What the API shows of a task.
///
/// - `reportedAt`: when the leader stored its status, by the leader's clock.
/// - `upToDate`: the service's present spec needs no other task.
/// - `slotWait`: what its slot waits for, if this task shows that.
public record ObservedTask(TaskError shown, Instant createdAt, Instant reportedAt,
        boolean upToDate, Optional<Wait> slotWait) {

    /// A task's `Status.Wait`.
    public record Wait(String name, String message) {
        boolean lastsUntilUpdate() {
            return Waiting.lastsUntilUpdate(name);
        }
    }

    TaskState state() {
        return shown.status().state();
    }

    boolean wanted() {
        return !shown.desiredState().after(TaskState.COMPLETE);
    }

    /// Returns whether the task should run, does, and has not failed its health check.
    boolean serves() {
        return shown.desiredState() == TaskState.RUNNING && state() == TaskState.RUNNING
                && !shown.has(Problem.Kind.UNHEALTHY);
    }

    boolean hasContainerThatMayRun() {
        return state() == TaskState.STARTING || state() == TaskState.RUNNING;
    }
}
