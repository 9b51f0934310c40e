package sim;

/// A simulation in one thread and virtual time, made and driven by one seed. Periods of faults
/// alternate with calms.
abstract class World {
    static final long SECOND_US = 1_000_000;
    private static final int TAIL_LINES = 60;

    final long seed;
    final Simulator time = new Simulator();
    final Timeline timeline = new Timeline();

    /// Whether faults are suspended.
    boolean calm;

    World(long seed) {
        this.seed = seed;
    }

    /// Runs the whole simulation. Throws a [Violation], or an exception of the code under test.
    abstract void run(long virtualSeconds);

    /// Returns the figures of a finished run in one line.
    abstract String summary();

    long ms() {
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
