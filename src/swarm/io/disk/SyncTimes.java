package swarm.io.disk;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// How long the syncs of a disk take. The result is only shown to users. Any thread may call.
public final class SyncTimes {
    /// The median of this many syncs counts, so that a single slow one does not.
    private static final int SAMPLES = 3;
    /// A node at rest makes no sync that could show that its disk is fast again.
    private static final long MEMORY_MS = 5 * 60_000;

    /// The lengths of the last syncs, as a ring.
    private final long[] tookMs = new long[SAMPLES];
    /// The place of the next one.
    private int next;
    /// When the last sync has ended, and when those in progress began, in monotonic ms.
    private long endedAt;
    private final List<Long> inProgress = new ArrayList<>();

    synchronized void begin(long now) {
        inProgress.add(now);
    }

    synchronized void end(long begunAt, long now) {
        inProgress.remove(Long.valueOf(begunAt));
        tookMs[next] = now - begunAt;
        next = (next + 1) % SAMPLES;
        endedAt = now;
    }

    /// Returns the median length of the last syncs; 0 if they are long past.
    public synchronized long medianMs(long now) {
        long[] sorted = tookMs.clone();
        Arrays.sort(sorted);
        return now - endedAt > MEMORY_MS ? 0 : sorted[SAMPLES / 2];
    }

    /// Returns the age of the oldest sync in progress; 0 if there is none.
    public synchronized long waitingMs(long now) {
        return inProgress.isEmpty() ? 0 : now - inProgress.getFirst();
    }
}
