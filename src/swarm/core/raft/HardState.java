package swarm.core.raft;

import java.util.Optional;

/// The state that a server must never lose: its current term and its vote in that term. They are
/// one record, so that they reach the disk together. (Raft Figure 2, persistent state)
///
/// Departs: the paper trusts the disk. Here a server also records what it has learned about disks
/// that were set back (F04), so that a restart does not hide it.
///
/// @param lostIndex the log has lost committed entries up to this index; 0 if it is complete
/// @param diverged  the log has committed entries that a leader lacks; the server has stopped
public record HardState(long term, Optional<MemberId> votedFor, long lostIndex, boolean diverged) {
    /// The state before the first election.
    public static final HardState START = new HardState(0, Optional.empty());

    /// The state of a server with a sound log.
    public HardState(long term, Optional<MemberId> votedFor) {
        this(term, votedFor, 0, false);
    }

    HardState withVote(long inTerm, Optional<MemberId> candidate) {
        return new HardState(inTerm, candidate, lostIndex, diverged);
    }

    /// Whether the server may vote, for itself or for another.
    public boolean mayVote() {
        return lostIndex == 0 && !diverged;
    }
}
