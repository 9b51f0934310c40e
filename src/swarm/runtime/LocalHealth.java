package swarm.runtime;

import java.util.ArrayDeque;

/// Measures how short of processor time this process is, by how late its timers wake their threads.
/// A starved process answers late and notices answers late, so it adds a *slack* to its timeouts.
/// Otherwise it would replace working leaders and links, which costs still more processor time.
///
/// A slow disk, a slow network or a peer that is down does not delay a timer, and pauses are
/// ignored. A healthy process therefore has no slack.
///
/// Threads: any. Source: Dadgar, Phillips and Currey, Lifeguard: Local Health Awareness for More
/// Accurate Failure Detection, 2018.
final class LocalHealth {
    /// A timer may be this late on a machine that is only busy.
    private static final long NORMAL_MS = 80;
    /// A timer that is later than this shows a suspended process, not a slow one.
    private static final Suspension SUSPENSION = new Suspension(600);
    /// The number of late timers in a window that do not count.
    private static final int IGNORED = 4;
    /// Long enough to span the calm between two joins or deployments.
    private static final long WINDOW_MS = 180_000;
    /// An answer passes about ten threads on two nodes, and some of them compute for several turns.
    private static final int FACTOR = 40;
    private static final long SLACK_MAX_MS = 10_000;

    private record LateTimer(long atMs, long excessMs) { }

    /// The timers that were later than normal, oldest first. Guarded by this.
    private final ArrayDeque<LateTimer> late = new ArrayDeque<>();
    /// The slack that follows from them. Guarded by this.
    private long slackMs;

    /// Records a timer that was due at `deadline` and has woken its thread at `now`.
    synchronized void onTimer(long deadline, long now) {
        boolean changed = late.removeIf(timer -> now - timer.atMs() > WINDOW_MS);
        boolean sameDelay = !late.isEmpty() && deadline < late.getLast().atMs();
        if (now - deadline > NORMAL_MS && !SUSPENSION.between(deadline, now) && !sameDelay) {
            changed = late.add(new LateTimer(now, now - deadline - NORMAL_MS));
        }
        if (changed) {
            long[] excess = late.stream().mapToLong(LateTimer::excessMs).sorted().toArray();
            slackMs = excess.length <= IGNORED ? 0
                    : Math.min(FACTOR * excess[excess.length - 1 - IGNORED], SLACK_MAX_MS);
        }
    }

    synchronized long slackMs() {
        return slackMs;
    }
}
