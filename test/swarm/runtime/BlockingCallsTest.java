package swarm.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/// A call that blocks holds neither a carrier nor more than one thread.
final class BlockingCallsTest {
    private static final long PATIENCE_MS = 60_000;

    private final BlockingCalls<String, Integer> calls = new BlockingCalls<>("test");

    @Test void callOfAVirtualThreadRunsOnAPlatformThread()
            throws InterruptedException, ExecutionException {
        try (ExecutorService virtual = Time.threads("caller-")) {
            assertFalse(virtual.submit(() ->
                    BlockingCalls.run("test", () -> Thread.currentThread().isVirtual())).get());
        }
    }

    @Test void attemptsShareTheBlockedCallAndOtherKeysDoNotWait() throws IOException {
        Semaphore share = new Semaphore(0);
        AtomicInteger made = new AtomicInteger();
        IoSupplier<Integer> stat = () -> {
            int number = made.incrementAndGet();
            share.acquireUninterruptibly();
            share.release();
            return number;
        };
        for (int attempt = 0; attempt < 100; attempt++) {
            assertEquals(Optional.empty(), calls.await("/nas", 0, stat));
        }
        assertEquals(Optional.of(7), calls.await("/etc", PATIENCE_MS, () -> 7));
        share.release();
        int first = calls.await("/nas", PATIENCE_MS, stat).orElseThrow();
        assertEquals(Optional.of(first + 1), calls.await("/nas", PATIENCE_MS, stat));
        assertFalse(first > 2, first + " calls were made");
    }

    @Test void callerGetsTheFailure() {
        IOException failure = new IOException("stale file handle");
        assertSame(failure, assertThrows(IOException.class, () ->
                calls.await("/nas", PATIENCE_MS, () -> {
                    throw failure;
                })));
    }
}
