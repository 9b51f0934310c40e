package swarm.io.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import swarm.core.model.NodeProblems;
import swarm.runtime.NodeTimeouts;

/// When a disk is reported as slow, and with which remedy.
class SyncTimesTest {
    private final SyncTimes syncs = new SyncTimes();
    private long now;

    private void sync(long ms) {
        syncs.begin(now);
        syncs.end(now, now + ms);
        now += ms;
    }

    private String problem(NodeTimeouts timeouts) {
        return NodeProblems.slowDisk(syncs.medianMs(now), syncs.waitingMs(now), timeouts).text();
    }

    @Test void repeatedSlowSyncsAreReportedUntilTheRemedyIsFollowed() {
        sync(900);
        assertEquals("", problem(NodeTimeouts.SHORTEST));
        sync(900);
        assertTrue(problem(NodeTimeouts.SHORTEST).endsWith("--dispatcher-heartbeat 4s`."));
        assertEquals("", problem(NodeTimeouts.STANDARD));
        now += 300_001;
        assertEquals("", problem(NodeTimeouts.SHORTEST));
    }

    @Test void diskThatNoSettingSuitsGetsAnotherRemedy() {
        sync(5_000);
        sync(5_000);
        assertTrue(problem(NodeTimeouts.STANDARD).contains("Use a faster disk"));
        syncs.begin(now);
        now += 10_000;
        assertTrue(problem(NodeTimeouts.STANDARD).contains("hangs"));
    }
}
