package sim.worlds;

import sim.Simulator;

/// A simulation in one thread and virtual time, made and driven by one seed. Periods of faults
/// alternate with calms.
public abstract class World {
    static final long SECOND_US = 1_000_000;
    private static final int TAIL_LINES = 60;

    final long seed;
    public final Simulator time = new Simulator();
    public final Timeline timeline = new Timeline();

    /// Whether faults are suspended.
    public boolean calm;

    World(long seed) {
        this.seed = seed;
    }

    /// Runs the whole simulation. Throws a `Violation`, or an exception of the code under test.
    public abstract void run(long virtualSeconds);

    /// Returns the figures of a finished run in one line.
    public abstract String summary();

    public long ms() {
        return time.nowUs() / 1000;
    }

    /// Runs a period of faults, and begins a calm with their repair.
    void runFaults(FaultSchedule<?> faults, long lastsUs) {
        calm = false;
        faults.begin();
        time.runFor(lastsUs);
        calm = true;
        faults.heal();
    }

    /// Runs a test. A failure is reported with the title and the end of the timeline.
    void test(String title, Runnable test) {
        try {
            test.run();
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError(title + "\n" + timeline.tail(TAIL_LINES), e);
        }
    }
}
