package sim;

import java.util.random.RandomGenerator;

/// One machine's monotonic clock. It begins with any value, runs slightly too fast or too slow, and
/// may leap forward (a suspended machine). It never runs backwards, as the JDK guarantees.
final class SimClock {
    private final Simulator time;

    /// The clock's own time in microseconds when its pace last changed, and the
    /// world's time at that moment.
    private long localUs;
    private long worldUs;

    /// Microseconds of the clock per million microseconds of the world.
    private long pace = 1_000_000;

    SimClock(Simulator time, RandomGenerator random) {
        this.time = time;
        localUs = random.nextLong(1_000_000_000_000L);
        worldUs = time.nowUs();
    }

    long nowMs() {
        return nowUs() / 1000;
    }

    private long nowUs() {
        return localUs + (time.nowUs() - worldUs) * pace / 1_000_000;
    }

    /// Returns how long the world must wait until this clock shows `ms`, in microseconds.
    long untilUs(long ms) {
        return Math.max(0, (ms * 1000 - nowUs()) * 1_000_000 / pace + 2);
    }

    /// Sets the pace, and moves the clock forward by `leapUs`.
    void change(long newPace, long leapUs) {
        localUs = nowUs() + leapUs;
        worldUs = time.nowUs();
        pace = newPace;
    }
}
