package swarm.core.store;

import java.time.Instant;
import java.util.random.RandomGenerator;

/// Time and randomness for one decision of the leader. `nowMs` is monotonic and drives deadlines;
/// `wallClock` is only recorded; `random` is for ids. The two clocks are never compared.
public record Moment(long nowMs, Instant wallClock, RandomGenerator random) { }
