package swarm.core.roles;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import swarm.core.protocol.Greeting;

/// What a node knows about epochs: the rivals' last greetings by address, the leader that this
/// node's manager knows, and that manager's state if it is paused.
public record EpochStatus(SavedEpoch saved, TreeMap<String, Greeting> rivals,
        Greeting.Leader leader, Optional<ManagerState> paused) {
    /// The state of this node's manager after a round. Both functions work on immutable data.
    ///
    /// @param hasWrite   whether the write with this request id is committed
    /// @param lastWrites the request ids of the last writes in the log, committed or not
    public record ManagerState(String addr, Greeting.Leader leader, Predicate<String> hasWrite,
            Supplier<List<String>> lastWrites) { }

    /// Whether there is a rival that the node may still follow.
    public boolean isOpen() {
        return rivals.values().stream().map(Greeting::epoch).anyMatch(saved::mayFollow);
    }
}
