package swarm.core.replies;

import java.util.Optional;
import java.util.SortedMap;
import swarm.core.model.Problem;
import swarm.core.model.TaskState;
import swarm.json.WriteEmpty;

/// What has become of the version that was last asked of a service. It is the member `Deployment`
/// of `GET /services/ID?deployment=1`, and its size does not grow with the tasks.
///
/// - `stage`: how far the service's present spec has come, which may be that of a rollback.
/// - `rolledBack`: the update has failed, and the swarm has restored the previous spec by itself.
/// - `cause`: the stage in words, such as `1 of 2 tasks run; web.2 waits for a suitable node`.
/// - `failure`: the task that has ended the deployment, or else its latest error.
/// - `wrongBuild`: a task has another build than the spec, on the node that is the subject. This is
///   not a stage, because the progress of `rollback` and `update` must still converge.
/// - `note`: advice about a result that may surprise; empty if there is none.
public record Deployment(Stage stage, boolean rolledBack, String cause, Counts counts,
        Optional<Failure> failure, Optional<Problem> wrongBuild, String note) {

    public enum State { RUNNING, WAITING, FAILED }

    /// The first stage that applies counts.
    public enum Stage {
        /// A failure has paused the update or the rollback.
        PAUSED,
        /// A slot lacks its task, and the restart policy allows no other.
        GIVEN_UP,
        /// Tasks are missing, or are yet to run or complete.
        STARTING,
        /// All run, but one for less than the monitoring time.
        MONITORING,
        /// The update has yet to end, or a replaced task to stop.
        FINISHING,
        /// All tasks run or have completed, and no other does.
        DONE
    }

    /// `running` and `completed` of the `desired` slots have reached their goal. `others` has the
    /// number of the other tasks of this version by their states.
    public record Counts(@WriteEmpty long desired, @WriteEmpty long running,
            @WriteEmpty long completed, SortedMap<String, Long> others) {
        public long reached() {
            return running + completed;
        }
    }

    /// A task with an error, and the name of its node; empty if it has none.
    public record Failure(TaskError task, String hostname) {
        /// A task that waits for its image, or has left its data, shows that as its error.
        public String heading() {
            if (task.has(Problem.Kind.DATA_LEFT)) {
                return "moved";
            }
            return task.status().state() == TaskState.PREPARING ? "waiting" : "last failure";
        }

        /// Returns which task it is, where it ran, and its error without a remedy.
        public String text() {
            String end = task.status().state() == TaskState.COMPLETE ? "exited with 0" : "stopped";
            String error = task.status().err().isEmpty() ? end : task.status().err();
            if (task.has(Problem.Kind.DATA_AWAITED)) {
                error = task.problem().orElseThrow().cause();
            }
            return "task" + (task.slot() > 0 ? " " + task.slot() : "")
                    + (hostname.isEmpty() ? "" : " on " + hostname) + ": " + error;
        }
    }

    /// Returns the result for a script. A rollback fails the deployment as soon as it begins.
    public State state() {
        if (rolledBack || isStuck() || wrongBuild.isPresent()) {
            return State.FAILED;
        }
        return stage == Stage.DONE ? State.RUNNING : State.WAITING;
    }

    /// Returns whether the present spec comes no further without another update.
    public boolean isStuck() {
        return stage == Stage.PAUSED || stage == Stage.GIVEN_UP;
    }

    /// Returns whether every slot runs the present spec, or has completed it.
    public boolean hasAllTasks() {
        return !isStuck() && stage != Stage.STARTING;
    }
}
