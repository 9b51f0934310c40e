package swarm.core.agent;

import java.util.List;
import swarm.core.protocol.AgentMessage;

/// Follows the numbers of a session's assignments. A change applies only to the set before it, so
/// after a gap the agent ignores changes until it has a full set again.
final class AssignmentNumbers {
    private final ManagerSession session;
    /// The number of the last assignments; 0 before the first, and after a full set was requested.
    private long lastNumber;

    AssignmentNumbers(ManagerSession session) {
        this.session = session;
    }

    void onSession() {
        lastNumber = 0;
    }

    /// Returns true if a message is the next one. If messages were missed, requests all assignments
    /// again, once.
    boolean follows(long number, List<AgentOutput> out) {
        if (lastNumber != 0 && number != lastNumber + 1) {
            out.add(new AgentOutput.Event(
                    new AgentEvent.AssignmentsMissed(number, lastNumber + 1)));
            askForAll(out);
        }
        return lastNumber != 0;
    }

    void acknowledge(long number, List<AgentOutput> out) {
        lastNumber = number;
        out.add(new AgentOutput.ToManager(new AgentMessage.AssignmentsAck(session.id(), number)));
    }

    void askForAll(List<AgentOutput> out) {
        lastNumber = 0;
        out.add(new AgentOutput.ToManager(new AgentMessage.AssignmentsAck(session.id(), 0)));
    }
}
