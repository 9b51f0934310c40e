package swarm.core.routes;

import java.util.List;
import java.util.Optional;
import swarm.core.model.TaskId;
import swarm.core.protocol.AgentMessage;

/// One agent's part in the rounds of [Withdrawals]: the rounds that it has confirmed, and which of
/// its tasks it was told to keep running.
final class SessionRounds {
    /// The last round that the agent was asked to confirm, and the last that it has; 0 for none.
    private long asked;
    private long confirmed;
    /// The tasks that the agent was last told to keep running; empty before the first message.
    private Optional<List<TaskId>> told = Optional.empty();

    void onConfirmed(long round) {
        confirmed = Math.max(confirmed, round);
    }

    /// Returns the last round that does not wait for this agent.
    long settled() {
        return confirmed < asked ? confirmed : Long.MAX_VALUE;
    }

    /// Returns the request to confirm the tables that were just sent, if a task waits for that.
    /// After `all` tables an earlier request is repeated, because it may have been lost.
    Optional<AgentMessage.ToAgent> ask(String session, Withdrawals withdrawals, boolean all) {
        if (!withdrawals.anyHeld() || asked == withdrawals.round() && !all) {
            return Optional.empty();
        }
        asked = withdrawals.round();
        return Optional.of(new AgentMessage.ConfirmRoutes(session, asked));
    }

    /// Returns the message with the tasks that the node must keep running, if they have changed
    /// or `all` is sent again.
    Optional<AgentMessage.ToAgent> held(String session, List<TaskId> tasks, boolean all) {
        if (tasks.equals(told.orElse(List.of())) && !(all && told.isPresent())) {
            return Optional.empty();
        }
        told = Optional.of(tasks);
        return Optional.of(new AgentMessage.StillRouted(session, tasks));
    }
}
