package swarm.core.raft;

import swarm.runtime.Invariant;

/// The limits of one server. Its times are set by [RaftInput.SetTimeouts].
///
/// `fullChecks`: the invariants check the whole log after every step. Used by tests and simulators.
public record RaftConfig(Limits limits, boolean fullChecks) {
    /// The configuration of a manager.
    public static final RaftConfig STANDARD = new RaftConfig(Limits.STANDARD, false);

    /// `appendBytesMax` limits the entries of one message, but one entry always fits.
    /// `appendsInFlightMax` limits the unanswered messages per follower. A leader with more than
    /// `uncommittedBytesMax` of uncommitted entries refuses commands with Busy. `chunkBytes` is the
    /// size of one chunk of a snapshot.
    public record Limits(int appendBytesMax, int appendsInFlightMax, long uncommittedBytesMax,
                         int chunkBytes) {
        /// Every message fits into a frame of 4 MiB.
        public static final Limits STANDARD = new Limits(15 << 17, 16, 64L << 20, 1 << 18);

        public Limits {
            Invariant.check(appendBytesMax > 0 && appendsInFlightMax > 0 && chunkBytes > 0,
                    "an append and a chunk must be able to carry something: {} x {}, {} bytes",
                    appendsInFlightMax, appendBytesMax, chunkBytes);
            Invariant.check(uncommittedBytesMax > 0,
                    "a leader must be able to take something: {} bytes", uncommittedBytesMax);
        }
    }
}
