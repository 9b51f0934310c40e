package swarm.core.deployment;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import swarm.core.model.Problem;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.replies.ServiceSummary.Waiting;
import swarm.core.replies.TaskError;

/// A task as it is stored, and as the API shows it.
///
/// - `upToDate`: the service's present spec needs no other task.
/// - `slotWait`: what its slot waits for, if this task shows that.
/// - `betweenRuns`: it is periodic and has exited with 0, and its slot's next run is not yet due.
/// - `proved`: its slot has stored that the present spec has served. Needed only after a pause.
public record ObservedTask(Task stored, TaskError shown, boolean upToDate, Optional<Wait> slotWait,
        boolean betweenRuns, boolean proved) {

    /// A task's `Status.Wait`.
    public record Wait(String name, String message) {
        boolean lastsUntilUpdate() {
            return Waiting.lastsUntilUpdate(name);
        }
    }

    Instant createdAt() {
        return stored.createdAt();
    }

    /// Returns when the leader stored the task's status, by the leader's clock.
    Instant reportedAt() {
        return stored.status().appliedAt().orElse(stored.updatedAt());
    }

    boolean hasHadStatusFor(long durationNs, Instant now) {
        return Duration.between(reportedAt(), now).compareTo(Duration.ofNanos(durationNs)) >= 0;
    }

    /// Returns the node's warning that the container has another build than the spec.
    Optional<Problem> wrongBuild() {
        return stored.status().warnings().stream()
                .filter(warning -> warning.is(Problem.Kind.BUILD_DELETED)).findFirst();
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
