package swarm.core.agent;

import static swarm.runtime.Deadline.NEVER;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import swarm.core.model.TaskId;
import swarm.core.model.TaskStatus;
import swarm.core.protocol.AgentMessage;

/// Sends statuses to the managers until they have stored them. Only the newest status of each task
/// is kept. One batch is sent at a time, and repeated until it is acknowledged. (swarmkit
/// agent/reporter.go)
final class StatusReporter {
    private static final int BATCH = 100;
    private static final long RESEND_MS = 2_000;

    /// The newest unacknowledged status of each task. Removed when it is stored.
    private final SortedMap<TaskId, TaskStatus> waiting = new TreeMap<>();

    /// The batch that is not acknowledged yet; empty for none.
    private List<AgentMessage.StatusReport> sent = List.of();

    /// The number of the last batch, which increases with each batch, and when to send it again.
    private long number;
    private long resendAt = NEVER;

    void put(TaskId task, TaskStatus status) {
        waiting.put(task, status);
    }

    /// Drops the status of a task that is no longer assigned.
    void drop(TaskId task) {
        waiting.remove(task);
    }

    /// Makes the next tick send everything again. After a change of the link or the session, the
    /// last batch may be lost.
    void resendAll() {
        sent = List.of();
        resendAt = NEVER;
    }

    void stored(long acknowledged) {
        if (acknowledged != number) {
            return;
        }
        for (AgentMessage.StatusReport statusReport : sent) {
            waiting.remove(statusReport.task(), statusReport.status());
        }
        resendAll();
    }

    void tick(String session, long now, List<AgentOutput> out) {
        if (waiting.isEmpty()) {
            resendAll();
        }
        if (waiting.isEmpty() || (!sent.isEmpty() && now < resendAt)) {
            return;
        }
        List<AgentMessage.StatusReport> batch = waiting.entrySet().stream().limit(BATCH)
                .map(status -> new AgentMessage.StatusReport(status.getKey(), status.getValue()))
                .toList();
        // A repetition keeps its number, so that a slow acknowledgement still counts.
        number += batch.equals(sent) ? 0 : 1;
        sent = batch;
        resendAt = now + RESEND_MS;
        out.add(new AgentOutput.ToManager(
                new AgentMessage.UpdateTaskStatus(session, number, sent)));
    }

    /// True if the managers have stored every status.
    boolean idle() {
        return waiting.isEmpty();
    }

    long deadline() {
        return resendAt;
    }
}
