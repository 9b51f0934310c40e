package sim;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;

/// Measures work by the bytes that it allocates. Unlike time, that does not depend on the load of
/// the machine.
public final class Allocation {
    /// Enough runs that one of them loads no class and grows no list.
    private static final int RUNS = 5;

    private Allocation() { }

    /// Returns the bytes that this thread allocates for the work.
    public static long of(Runnable work) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        work.run();
        return threads.getCurrentThreadAllocatedBytes() - before;
    }

    /// Repeats the work, and returns the least that a run has allocated.
    public static long leastOf(Runnable work) {
        long least = Long.MAX_VALUE;
        for (int run = 0; run < RUNS; run++) {
            least = Math.min(least, of(work));
        }
        return least;
    }
}
