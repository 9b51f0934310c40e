package swarm.http;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import swarm.runtime.Time;

/// One thread that ends connections whose deadline has passed. SocketChannel has no time-outs, and
/// a unix socket has no adaptor that adds them. But shutting down or closing the channel from
/// another thread ends a blocked read, connect or write. The thread starts with the first deadline
/// and sleeps until the earliest one.
final class Watchdog implements Runnable {
    private static final Watchdog DOG = new Watchdog();

    private final Set<HttpConnection> watched = ConcurrentHashMap.newKeySet();
    /// Time of the next check, in ms; MAX_VALUE during a check. An earlier deadline wakes the
    /// thread.
    private volatile long wakesAt = Long.MAX_VALUE;
    private final Thread thread = Thread.ofPlatform().daemon().name("http-watchdog").start(this);

    static void watch(HttpConnection connection, long deadline) {
        DOG.watched.add(connection);
        if (deadline < DOG.wakesAt) {
            LockSupport.unpark(DOG.thread);
        }
    }

    static void forget(HttpConnection connection) {
        DOG.watched.remove(connection);
    }

    @Override
    public void run() {
        while (true) {
            wakesAt = Long.MAX_VALUE;
            long next = Long.MAX_VALUE;
            for (HttpConnection connection : watched) {
                next = Math.min(next, connection.expire(Time.now()));
            }
            wakesAt = next;
            if (next == Long.MAX_VALUE) {
                LockSupport.park(this);
            } else {
                LockSupport.parkNanos(this, Math.max(1, next - Time.now()) * 1_000_000);
            }
        }
    }
}
