package swarm.core.routes;

import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import swarm.core.model.TaskId;
import swarm.core.protocol.AgentMessage;

/// The agent's part in stopping tasks without losing requests. It confirms to the leader that this
/// node has applied its [Routes], and knows the node's own tasks to which others may still send.
final class RouteConfirmations {
    /// The confirmations to send, by the number of the wait for the kernel that must end first.
    private final TreeMap<Long, AgentMessage.RoutesApplied> waiting = new TreeMap<>();
    private final TreeSet<TaskId> routed = new TreeSet<>();

    /// Drops what belongs to the previous session.
    void onSession() {
        waiting.clear();
        routed.clear();
    }

    void onRequest(AgentMessage.ConfirmRoutes request, long wait) {
        waiting.put(wait, new AgentMessage.RoutesApplied(request.session(), request.round()));
    }

    /// Returns the confirmations that are due now that this wait has ended.
    List<AgentMessage.RoutesApplied> onApplied(long wait) {
        List<AgentMessage.RoutesApplied> due = List.copyOf(waiting.headMap(wait, true).values());
        waiting.headMap(wait, true).clear();
        return due;
    }

    void onStillRouted(List<TaskId> tasks) {
        routed.clear();
        routed.addAll(tasks);
    }

    /// Returns whether some node may still route clients to a task that should stop.
    boolean stillRouted(TaskId task) {
        return routed.contains(task);
    }
}
