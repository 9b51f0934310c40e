package swarm.core.model;

import java.time.Instant;
import java.util.random.RandomGenerator;

/// Identifies one history of the swarm: forcing a new cluster begins the next epoch. A node may
/// follow an epoch with a higher number. `lineage` distinguishes two epochs with the same number
/// that were begun independently. `by` is the node that began the epoch, and `since` is the time,
/// by that node's clock. Epochs are never ordered by it.
public record Epoch(long number, String lineage, String by, Instant since) {
    /// The epoch of a node that has not received the swarm's epoch yet.
    public static final Epoch NONE = new Epoch(0, "", "", Instant.EPOCH);

    /// Returns false for the epoch that `init` has begun.
    public boolean isForced() {
        return number > 1;
    }

    /// Returns the epoch after this one.
    public Epoch next(NodeId by, Instant at, RandomGenerator random) {
        return new Epoch(number + 1, Ids.random(random), by.text(), at);
    }
}
