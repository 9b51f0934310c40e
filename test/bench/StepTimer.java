package bench;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;

/// Measures the processor time of a real manager's steps and rounds. [TimedJar] adds the calls, so
/// the product needs no code for this. Each long one gets a line in the daemon's log, such as
/// `long step 12.5` with the time in ms.
public final class StepTimer {
    private static final long LONG_NS = 1_000_000;
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    /// The processor time of the manager's thread when its current step and round began.
    private static long stepNs;
    private static long roundNs;

    private StepTimer() {
    }

    public static void beginStep() {
        if (onRaftThread()) {
            stepNs = THREADS.getCurrentThreadCpuTime();
        }
    }

    public static void endStep() {
        if (onRaftThread()) {
            report("step", stepNs);
        }
    }

    public static void beginRound() {
        roundNs = THREADS.getCurrentThreadCpuTime();
    }

    public static void endRound() {
        report("round", roundNs);
    }

    /// Another thread steps a manager of its own, as a warm-up.
    private static boolean onRaftThread() {
        return Thread.currentThread().getName().equals("manager");
    }

    private static void report(String kind, long begunNs) {
        long ns = THREADS.getCurrentThreadCpuTime() - begunNs;
        if (ns >= LONG_NS) {
            System.err.println("long " + kind + " " + ns / 1e6);
        }
    }
}
