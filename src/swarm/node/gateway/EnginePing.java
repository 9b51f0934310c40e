package swarm.node.gateway;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import swarm.runtime.IoAction;
import swarm.runtime.Time;

/// Finds out whether the whole engine hangs. Many requests about the swarm also ask the engine, and
/// can do without one that is gone. They must not each wait for a timeout if it hangs instead.
final class EnginePing {
    /// How long a ping is awaited if the last one has timed out.
    private static final long RECOVERY_MS = 1_000;

    private final IoAction ping;
    /// Whether the ping in progress, or else the last one, times out. Guarded by this.
    private CompletableFuture<Boolean> timesOut = CompletableFuture.completedFuture(false);
    /// Until when that ping is awaited, in monotonic ms; MAX_VALUE for its end. Guarded by this.
    private long awaitedUntil;

    /// `ping` has a timeout that a busy engine meets.
    EnginePing(IoAction ping) {
        this.ping = ping;
    }

    /// Returns whether the engine accepts a ping without answering it. Only the first callers wait
    /// for the timeout.
    boolean hangs() {
        return verdict().join();
    }

    private synchronized CompletableFuture<Boolean> verdict() {
        if (timesOut.isDone()) {
            awaitedUntil = timesOut.join() ? Time.now() + RECOVERY_MS : Long.MAX_VALUE;
            timesOut = CompletableFuture.supplyAsync(this::send, Thread::startVirtualThread);
        }
        return awaitedUntil == Long.MAX_VALUE ? timesOut : timesOut.copy()
                .completeOnTimeout(true, awaitedUntil - Time.now(), TimeUnit.MILLISECONDS);
    }

    private boolean send() {
        try {
            ping.run();
            return false;
        } catch (IOException failed) {
            return failed instanceof SocketTimeoutException;
        }
    }
}
