package swarm.core.protocol;

import java.util.List;
import java.util.Optional;

/// Messages with only the parts that most tests need.
public final class TestMessages {
    private TestMessages() { }

    /// Returns a heartbeat without the time.
    public static AgentMessage.Heartbeat heartbeat(String session) {
        return new AgentMessage.Heartbeat(session, Optional.empty(), List.of());
    }
}
