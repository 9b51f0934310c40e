package swarm.core.dispatcher;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import swarm.core.model.NodeId;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskState;
import swarm.core.model.TaskStatus;
import swarm.core.protocol.AgentMessage;
import swarm.core.store.Change;
import swarm.core.store.View;

/// Turns the agents' reports into task statuses in the store. (run, state) only increases, repeated
/// reports change nothing, and a node can only report its own tasks. Other reports are ignored
/// rather than refused, because the agent would repeat them for ever.
final class StatusUpdates {
    private StatusUpdates() { }

    /// Returns the changes that store the reports of one node, at most one for each task.
    static List<Change> changes(NodeId node, AgentMessage.UpdateTaskStatus batch, View latestView,
            Instant wallClock) {
        Map<TaskId, Task> updated = new LinkedHashMap<>();
        for (AgentMessage.StatusReport statusReport : batch.reports()) {
            latestView.task(statusReport.task()).map(task -> updated.getOrDefault(task.id(), task))
                    .filter(task -> isNewer(node, task, statusReport))
                    .ifPresent(task -> updated.put(task.id(),
                            task.withStatus(merged(task.status(), statusReport.status())
                                    .withAppliedAt(wallClock))));
        }
        return updated.values().stream().<Change>map(Change.TaskUpdate::new).toList();
    }

    /// Returns a report with the facts that only the leader has: the attempts, and an eviction.
    private static TaskStatus merged(TaskStatus stored, TaskStatus report) {
        TaskStatus status = report.withAttempts(stored.attempts());
        if (!stored.isEvicted()) {
            return status;
        }
        TaskState state = status.state().terminal() ? TaskState.REJECTED : status.state();
        return status.reached(status.timestamp(), state).evicted();
    }

    /// Returns whether the report has new information about a task of this node.
    static boolean isNewer(NodeId node, Task task, AgentMessage.StatusReport statusReport) {
        TaskStatus status = statusReport.status();
        boolean observable = status.state().after(TaskState.ASSIGNED)
                && status.state().before(TaskState.REMOVE);
        boolean explains = status.explains(task.status()) && !task.status().isEvicted();
        return observable && task.nodeId().filter(node::equals).isPresent()
                && (status.newerThan(task.status()) || explains);
    }
}
