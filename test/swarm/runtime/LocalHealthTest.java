package swarm.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

/// The slack that follows from late timers.
class LocalHealthTest {
    private final LocalHealth health = new LocalHealth();
    private long now;

    /// Has timers fire 100 ms apart, each this late, and returns the slack.
    private long timers(int count, long lateMs) {
        for (int i = 0; i < count; i++) {
            now += 100 + lateMs;
            health.onTimer(now - lateMs, now);
        }
        return health.slackMs();
    }

    @Test void busyMachineAndPausesGiveNoSlack() {
        assertEquals(0, timers(1_000, 80));
        assertEquals(0, timers(20, 700));
        assertEquals(0, timers(4, 500));
        health.onTimer(now - 400, now);
        assertEquals(0, health.slackMs(), "another thread has woken from the same delay");
    }

    @Test void slackGrowsWithTheDelayUpToALimit() {
        assertEquals(800, timers(5, 100));
        assertEquals(4_800, timers(5, 200));
        assertEquals(10_000, timers(5, 500));
    }

    @Test void slackEndsThreeMinutesAfterTheDelays() {
        timers(5, 200);
        assertEquals(4_800, timers(1_780, 0));
        assertEquals(0, timers(20, 0));
    }
}
