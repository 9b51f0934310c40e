package swarm.core.slots;

import java.util.Optional;
import swarm.core.model.Node;
import swarm.core.model.SlotRecord;
import swarm.core.model.Task;

/// The causes for which a slot's record changes. Times are measured by the leader's own monotonic
/// clock and arrive as events, so the record has no time of day.
public sealed interface SlotEvent {
    /// The slot's tasks or its service may have changed.
    record Observed() implements SlotEvent { }

    /// A task on probation has run for long enough to become the holder.
    record Proved(Task task) implements SlotEvent { }

    /// The operator has chosen the home.
    record Moved(Node home) implements SlotEvent { }

    /// A rebalance has planned a step for the slot, or has ended it.
    record Rebalanced(Optional<SlotRecord.Transfer> transfer) implements SlotEvent { }

    /// This many attempts are outside the restart window now.
    record Expired(long attempts) implements SlotEvent { }

    /// This much of the restart delay is left.
    record Delayed(long leftMs) implements SlotEvent { }
}
