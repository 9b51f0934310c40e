package swarm.core.raft;

import swarm.runtime.Invariant;

/// The times and limits of one server. All servers of a cluster should have the same times.
///
/// `fullChecks`: the invariants check the whole log after every step. Used by tests and simulators.
public record RaftConfig(Timing timing, Limits limits, boolean fullChecks) {
    /// The configuration of a manager.
    public static final RaftConfig STANDARD =
            new RaftConfig(Timing.STANDARD, Limits.STANDARD, false);

    /// Times in milliseconds. A follower waits for a random time between `electionMinMs` and
    /// `electionMaxMs` before it starts an election. It refuses to vote within `electionMinMs`
    /// after a leader's message (Ongaro §4.2.3). A leader steps down if no majority has replied for
    /// `quorumCheckMs` (Ongaro §6.2). An append without a reply is sent again after `resendMs`,
    /// which is longer than the sync of a slow disk and shorter than an election timeout.
    ///
    /// Departs: a leader at rest sends heartbeats only every `restingHeartbeatMs`, because they are
    /// most of what idle managers do.
    public record Timing(long heartbeatMs, long restingHeartbeatMs, long electionMinMs,
                         long electionMaxMs, long quorumCheckMs, long resendMs) {
        /// An election timeout spans ten heartbeats, and four at rest.
        public static final Timing STANDARD = new Timing(100, 250, 1000, 1500, 1000, 400);

        public Timing {
            Invariant.check(heartbeatMs > 0 && heartbeatMs <= restingHeartbeatMs
                    && restingHeartbeatMs < electionMinMs,
                    "a heartbeat must be shorter than an election: {}, at rest {}, and {} ms",
                    heartbeatMs, restingHeartbeatMs, electionMinMs);
            Invariant.check(electionMinMs < electionMaxMs,
                    "an election must have room for chance: {} to {} ms",
                    electionMinMs, electionMaxMs);
            Invariant.check(quorumCheckMs > restingHeartbeatMs && resendMs > 0,
                    "a quorum check must be longer than a heartbeat: {} and {} ms, resend {} ms",
                    quorumCheckMs, restingHeartbeatMs, resendMs);
        }
    }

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
