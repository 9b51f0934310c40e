package swarm.core.replies;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import swarm.core.model.Ids;
import swarm.core.model.Problem;
import swarm.core.model.TaskState;
import swarm.core.model.TaskStatus;
import swarm.json.JsonName;
import swarm.json.WriteEmpty;

/// The members of a task that describe its error. The slots of jobs count from 0, and the task of a
/// global service has none. `nodeId` is empty while no node takes the task. `id` is empty if
/// it is not known.
public record TaskError(@JsonName("ID") String id, @WriteEmpty long slot,
        @WriteEmpty @JsonName("NodeID") String nodeId, TaskState desiredState, Status status) {

    /// Docker's members of a [TaskStatus], and its error as a problem if that has a kind.
    public record Status(Instant timestamp, TaskState state, String message, String err,
            Optional<TaskStatus.ContainerStatus> containerStatus, TaskStatus.PortStatus portStatus,
            List<Problem> problems) {
        public static Status of(TaskStatus status) {
            return new Status(status.timestamp(), status.state(), status.message(), status.err(),
                    status.containerStatus(), status.portStatus(),
                    status.problem().stream().toList());
        }
    }

    /// Returns the name by which `service logs` finds this task of a service: `web.1.ID`. Without
    /// an id it is the service's name.
    public String nameIn(String service) {
        return id.isEmpty() ? service
                : service + "." + (slot > 0 ? slot : nodeId) + "." + Ids.shortId(id);
    }

    public Optional<Problem> problem() {
        return status.problems.stream().findFirst();
    }

    public boolean has(Problem.Kind kind) {
        return kind.isIn(status.problems);
    }

    /// Returns whether the task's program has run, so that it may have output.
    public boolean hasRun() {
        boolean hasStarted = exitedWithError() || has(Problem.Kind.UNHEALTHY)
                || List.of(TaskState.RUNNING, TaskState.COMPLETE, TaskState.FAILED)
                        .contains(status.state);
        return hasStarted && !has(Problem.Kind.START_FAILED);
    }

    public boolean exitedWithError() {
        return status.containerStatus.filter(container -> container.exitCode() != 0).isPresent();
    }
}
