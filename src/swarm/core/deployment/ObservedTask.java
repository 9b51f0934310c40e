package swarm.core.deployment;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import swarm.core.model.Problem;
import swarm.core.model.TaskState;
import swarm.core.replies.ServiceSummary.Waiting;
import swarm.core.replies.TaskError;

/// What the API shows of a task, and what its slot has stored.
///
/// - `reportedAt`: when the leader stored its status, by the leader's clock.
/// - `warnings`: those of its node about its container.
/// - `upToDate`: the service's present spec needs no other task.
/// - `slotWait`: what its slot waits for, if this task shows that.
/// - `betweenRuns`: it is periodic and has exited with 0, and its slot's next run is not yet due.
/// - `proved`: its slot has stored that the present spec has served. Needed only after a pause.
public record ObservedTask(TaskError shown, Instant createdAt, Instant reportedAt,
        List<Problem> warnings, boolean upToDate, Optional<Wait> slotWait, boolean betweenRuns,
        boolean proved) {

    /// A task's `Status.Wait`.
    public record Wait(String name, String message) {
        boolean lastsUntilUpdate() {
            return Waiting.lastsUntilUpdate(name);
        }
    }

    boolean endedByItself() {
        return state().finished() && !shown.has(Problem.Kind.INTERRUPTED);
    }

    boolean hasHadStatusFor(long durationNs, Instant now) {
        return Duration.between(reportedAt(), now).compareTo(Duration.ofNanos(durationNs)) >= 0;
    }

    /// Returns the node's warning that the container has another build than the spec.
    Optional<Problem> wrongBuild() {
        return warnings.stream()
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
