package swarm.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A flood takes few lines, loses no event, and hides no other one.
final class LogLimiterTest {
    private final LogLimiter limiter = new LogLimiter();

    private record Crashed(String service) { }

    private boolean crash(String service, long now) {
        return limiter.admit(LogLine.warning(new Crashed(service)).limited(service, 3), now,
                Instant.ofEpochMilli(now));
    }

    @Test void crashLoopOfANightTakesFewLines() {
        long morning = Duration.ofHours(8).toMillis();
        List<LogLimiter.Count> counts = new ArrayList<>();
        for (long now = 0; now < morning; now += 5_000) {
            assertEquals(now < 15_000, crash("shop", now));
            counts.addAll(limiter.takeCounts(now));
        }
        assertTrue(crash("mail", morning));
        counts.addAll(limiter.takeCounts(morning + LogLimiter.PAUSE_MS));
        assertEquals(12, counts.size());
        assertEquals(morning / 5_000 - 3, counts.stream().filter(LogLimiter.Count::warning)
                .mapToLong(count -> Long.parseLong(count.text().split("Count=| Since")[1])).sum());
        assertTrue(crash("shop", morning + LogLimiter.PAUSE_MS));
    }
}
