package swarm.core.agent;

import java.util.Optional;
import swarm.core.model.Ids;
import swarm.core.model.LoggedTask;
import swarm.core.model.TaskId;
import swarm.core.model.TaskState;
import swarm.core.model.TaskStatus;
import swarm.runtime.LogLine;

/// Turns an agent's events into lines of the daemon's log. Few are warnings, because the leader
/// logs the failures of tasks, and the node logs lost managers as its problem.
public final class AgentLog {
    /// The lines of a service before they are counted: the starts of about four tasks.
    private static final int MOVES_MAX = 20;
    /// The same for events that each retry repeats.
    private static final int REPEATS_MAX = 3;

    /// The line for a task's new status. Fields that are empty or 0 are left out.
    record TaskChanged(String slot, TaskId task, TaskState state, String container, long exitCode,
            String error) { }

    /// False while a new node waits for its first session: it has no managers to lose.
    private boolean hadManagers;
    /// Whether the last loss of the managers was logged.
    private boolean lossLogged;

    public AgentLog(boolean isNewNode) {
        hadManagers = !isNewNode;
    }

    /// Returns the line for the agent's next event; empty if it gets none.
    public Optional<LogLine> of(AgentEvent event) {
        LogLine line = LogLine.info((Record) event);
        return switch (event) {
            case AgentEvent.TaskMoved moved -> Optional.of(lineOf(moved));
            case AgentEvent.SessionGranted _ -> {
                hadManagers = true;
                yield Optional.of(line);
            }
            case AgentEvent.ManagersLost _ -> {
                lossLogged = hadManagers;
                yield Optional.of(line).filter(_ -> lossLogged);
            }
            case AgentEvent.ManagersBack _ -> Optional.of(line).filter(_ -> lossLogged);
            case AgentEvent.SessionRefused refused ->
                Optional.of(line.limited("refused " + refused.reason(), REPEATS_MAX));
            case AgentEvent.UnassignedContainerFound _ ->
                Optional.of(line.limited("unassigned", MOVES_MAX));
            case AgentEvent.EngineLost lost -> Optional.of(LogLine.warning(lost));
            case AgentEvent.EngineFound _, AgentEvent.ReadyToStop _,
                    AgentEvent.AssignmentsMissed _ -> Optional.of(line);
        };
    }

    /// Failures have a series of their own, so that a large deployment does not hide them.
    private static LogLine lineOf(AgentEvent.TaskMoved moved) {
        TaskStatus status = LoggedTask.status(moved.status());
        String container = status.containerStatus().map(TaskStatus.ContainerStatus::containerId)
                .map(Ids::shortId).orElse("");
        LogLine line = LogLine.info(new TaskChanged(moved.slot(), moved.task(), status.state(),
                container, LoggedTask.exitCode(status), status.err()));
        String service = LoggedTask.service(moved.slot());
        return moved.status().state().failure() ? line.limited("ended " + service, REPEATS_MAX)
                : line.limited("changed " + service, MOVES_MAX);
    }
}
