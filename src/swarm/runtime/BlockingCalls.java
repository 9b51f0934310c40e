package swarm.runtime;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Runs system calls that another machine or program can block for ever, such as those on a file
/// share. Each gets a platform thread. On a virtual thread it would hold a carrier, and a small
/// host has only one for all heartbeats and requests.
///
/// A blocked call cannot be cancelled. So callers with the same key share the call in progress, and
/// repeated attempts add no threads. (Go's `singleflight`)
public final class BlockingCalls<K, V> {
    private final String name;
    /// The calls in progress. Each removes itself before it has a result.
    private final Map<K, Future<V>> inProgress = new ConcurrentHashMap<>();

    /// `name` is that of the threads.
    public BlockingCalls(String name) {
        this.name = name;
    }

    /// Runs a single call, and waits for its result without a limit. A platform thread runs the
    /// call itself.
    public static <T> T run(String name, IoSupplier<T> call) throws IOException {
        if (!Thread.currentThread().isVirtual()) {
            return call.get();
        }
        return await(start(name, call), Long.MAX_VALUE).orElseThrow();
    }

    /// Returns the result of the call with this key, which is started unless it is in progress.
    /// Empty if it has not ended within `timeoutMs`; it then continues.
    public Optional<V> await(K key, long timeoutMs, IoSupplier<V> call) throws IOException {
        return await(inProgress.computeIfAbsent(key, _ -> start(name, () -> {
            try {
                return call.get();
            } finally {
                inProgress.remove(key);
            }
        })), timeoutMs);
    }

    private static <T> Future<T> start(String name, IoSupplier<T> call) {
        FutureTask<T> result = new FutureTask<>(call::get);
        Thread.ofPlatform().daemon().name(name).start(result);
        return result;
    }

    private static <T> Optional<T> await(Future<T> result, long timeoutMs) throws IOException {
        try {
            return Optional.of(result.get(timeoutMs, TimeUnit.MILLISECONDS));
        } catch (TimeoutException blocked) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for a system call");
        } catch (ExecutionException failed) {
            switch (failed.getCause()) {
                case IOException cause -> throw cause;
                case Error cause -> throw cause;
                case Throwable cause -> throw (RuntimeException) cause;
            }
        }
    }
}
