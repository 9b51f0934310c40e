package swarm.core.raft;

import static swarm.runtime.Deadline.NEVER;

/// Doubles the election timeout after each term that has committed nothing.
///
/// Raft needs a timeout that is much longer than a round of messages (Raft §5.6). On slow disks a
/// fixed one may end every election before the votes are saved. All servers see the terms pass, so
/// all of them wait longer. A pre-vote begins no term: a server that was cut off is not slowed.
final class ElectionBackoff {
    /// Bounds the wait for a leader whose disk hangs for good.
    private static final long TIMEOUT_MAX_MS = 20_000;
    /// Enough to reach that bound from the shortest timeout.
    private static final int FAILURES_MAX = 5;
    /// The failures no longer count once a term has worked for this time.
    private static final long STABLE_MS = 60_000;

    /// The number of failed terms since the last stable one.
    private int failures;
    /// When the present term counts as stable, in ms; NEVER until it has committed an entry.
    private long stableAt = Long.MIN_VALUE;

    /// Ends the present term.
    void onNewTerm(long now) {
        boolean failed = stableAt == NEVER;
        failures = Math.min(failures(now) + (failed ? 1 : 0), FAILURES_MAX);
        stableAt = NEVER;
    }

    /// Takes the commit of an entry of the present term.
    void onCommit(long now) {
        stableAt = Math.min(stableAt, now + STABLE_MS);
    }

    long timeoutMs(long firstMs, long now) {
        return Math.min(firstMs << failures(now), TIMEOUT_MAX_MS);
    }

    private int failures(long now) {
        return now >= stableAt ? 0 : failures;
    }
}
