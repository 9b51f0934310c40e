package swarm.runtime;

import java.time.Instant;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;

/// The two clocks, and the ways to wait. Monotonic milliseconds drive every deadline and have no
/// meaning outside this process. The wall clock is only recorded.
public final class Time {
    private static final long NANOS_PER_MS = 1_000_000;
    private static final long START = System.nanoTime();

    private Time() { }

    /// Returns monotonic milliseconds since the start of the process.
    public static long now() {
        return (System.nanoTime() - START) / NANOS_PER_MS;
    }

    /// Returns the time of the wall clock.
    public static Instant wall() {
        return Instant.now();
    }

    /// Waits for a condition under the lock of `on`, whose owner notifies of changes. Returns false
    /// if the deadline passes or the thread is interrupted first.
    public static boolean await(Object on, long deadline, BooleanSupplier met) {
        try {
            for (long now = now(); !met.getAsBoolean() && now < deadline; now = now()) {
                on.wait(deadline - now);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return met.getAsBoolean();
    }

    /// Waits for a condition whose changes are not notified, and tests it every `intervalMs`.
    /// Returns false if the deadline passes first.
    public static boolean poll(long deadline, long intervalMs, BooleanSupplier met) {
        while (!met.getAsBoolean()) {
            if (now() >= deadline) {
                return false;
            }
            pause(intervalMs);
        }
        return true;
    }

    /// Waits for the end of a thread, even if the caller is interrupted meanwhile.
    public static void awaitEnd(Thread thread) {
        boolean told = Thread.interrupted();
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                told = true;
            }
        }
        if (told) {
            Thread.currentThread().interrupt();
        }
    }

    /// Waits for the end of a thread. Returns false after `ms`, or if the caller is interrupted.
    public static boolean awaitEnd(Thread thread, long ms) {
        try {
            thread.join(ms);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return !thread.isAlive();
    }

    /// Returns an executor whose `close` waits for all threads, and interrupts them if
    /// the caller is interrupted.
    public static ExecutorService threads(String name) {
        return Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name(name, 0).factory());
    }

    /// Sleeps for `ms`; returns early if the thread is interrupted.
    public static void pause(long ms) {
        try {
            Thread.sleep(ms);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
