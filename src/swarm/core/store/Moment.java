package swarm.core.store;

import java.time.Instant;
import java.util.function.LongFunction;
import java.util.random.RandomGenerator;

/// Time and randomness for one decision of the leader. `nowMs` is monotonic and drives deadlines;
/// `wallClock` is only recorded; `random` is for ids. The two clocks are never compared.
/// The times in the entries up to the index `electedAt` are those of former leaders' clocks.
/// `reachability` takes the raft id of a manager. With `isUpgraded`, all of them run this release.
public record Moment(long nowMs, Instant wallClock, RandomGenerator random, long electedAt,
        LongFunction<Reachability> reachability, boolean isUpgraded) {
    public Moment(long nowMs, Instant wallClock, RandomGenerator random) {
        this(nowMs, wallClock, random, 0, _ -> Reachability.UNKNOWN, true);
    }
}
