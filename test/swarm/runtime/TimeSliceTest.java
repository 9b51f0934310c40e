package swarm.runtime;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/// Loops that never block, on more virtual threads than there are carriers.
class TimeSliceTest {
    @Test void busyThreadsAndThoseThatComeLaterGetTheirTurns() throws InterruptedException {
        int count = 8 * Runtime.getRuntime().availableProcessors();
        CountDownLatch running = new CountDownLatch(count);
        AtomicBoolean isOver = new AtomicBoolean();
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            threads.add(Thread.ofVirtual().start(() -> {
                running.countDown();
                for (TimeSlice slice = new TimeSlice(); !isOver.get();) {
                    slice.yieldIfOver();
                }
            }));
        }
        boolean allHaveRun = running.await(30, TimeUnit.SECONDS);
        boolean othersHaveRun = true;
        for (int i = 0; i < 10 && othersHaveRun; i++) {
            othersHaveRun = Thread.ofVirtual().start(() -> { }).join(Duration.ofSeconds(30));
        }
        isOver.set(true);
        threads.forEach(Time::awaitEnd);
        assertTrue(allHaveRun);
        assertTrue(othersHaveRun);
    }
}
