package run;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestExecutionResult.Status;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/// Prints the results of a test run, and a closing line with the counts.
///
/// The idea: nothing is printed for a test that passes, and the whole error at once for one that
/// fails. Skipped tests are listed with the reason. Each class that takes a second or more gets
/// a line with its time, so that a suite that becomes slow shows the cause. A test that fails and
/// then passes when it is repeated is listed as flaky, with the whole error of its first failure.
///
/// Leaves to others: the choice of tests (`Run`), and the repetition of one test (`Rerun`).
/// Invariants: a test counts once, as passed, failed or skipped. A flaky test counts as passed,
/// and on a line of its own. A container that fails, such as a class whose set-up fails, counts as
/// one test.
final class Report implements TestExecutionListener {
    private static final long NOTABLE_MS = 1_000;
    /// The most failed tests that are repeated. More failures in one run are no accident.
    private static final int FLAKY_MAX = 3;

    /// The clock and the processor time when a class began.
    private record Start(long ns, long processorMs) {
    }

    /// A failed test: JUnit's unique id, by which it can be repeated, its
    /// name, and the stack trace.
    private record Failure(String id, String name, String trace) {
    }

    private final Map<String, Start> started = new ConcurrentHashMap<>();
    private final List<Failure> failed = new ArrayList<>();
    private final List<Failure> flaky = new ArrayList<>();
    private final List<String> skipped = new ArrayList<>();
    /// The current test plan, which has the names of a test's parents; set when a pass begins.
    private TestPlan plan;
    /// The number of tests that passed at their first try.
    private int passed;

    @Override
    public synchronized void testPlanExecutionStarted(TestPlan next) {
        plan = next;
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        if (test.getSource().orElse(null) instanceof ClassSource) {
            started.put(test.getUniqueId(), new Start(System.nanoTime(), ProcessorTime.ms()));
        }
    }

    @Override
    public synchronized void executionSkipped(TestIdentifier test, String reason) {
        long tests = plan.getDescendants(test).stream().filter(TestIdentifier::isTest).count();
        for (long i = 0; i < Math.max(1, tests); i++) {
            skipped.add(name(test) + ": " + reason);
        }
    }

    @Override
    public synchronized void executionFinished(TestIdentifier test, TestExecutionResult result) {
        if (started.containsKey(test.getUniqueId())) {
            printTime(name(test), started.remove(test.getUniqueId()));
        }
        if (result.getStatus() == Status.SUCCESSFUL) {
            passed += test.isTest() ? 1 : 0;
        } else if (result.getStatus() == Status.ABORTED) {
            skipped.add(name(test) + ": " + result.getThrowable().map(Throwable::getMessage)
                    .orElse("no reason given"));
        } else {
            StringWriter trace = new StringWriter();
            result.getThrowable().ifPresent(e -> e.printStackTrace(new PrintWriter(trace, true)));
            failed.add(new Failure(test.getUniqueId(), name(test), trace.toString()));
            System.out.print("failed: " + name(test) + "\n" + trace);
        }
    }

    /// Prints the time of a class. The processor time includes that of concurrent classes.
    private static void printTime(String name, Start start) {
        long ms = (System.nanoTime() - start.ns) / 1_000_000;
        if (ms >= NOTABLE_MS) {
            System.out.printf("%4d s, processor %3d s  %s%n", ms / 1_000,
                    (ProcessorTime.ms() - start.processorMs) / 1_000, name);
        }
    }

    /// Repeats the failed tests once, unless there are more than FLAKY_MAX.
    void rerunFailures() throws IOException, InterruptedException {
        if (failed.size() > FLAKY_MAX) {
            return;
        }
        for (Failure failure : List.copyOf(failed)) {
            System.out.println("a second look at " + failure.name);
            if (Rerun.passes(failure.id)) {
                failed.remove(failure);
                flaky.add(failure);
            }
        }
    }

    /// Whether at least one test passed and none failed. With `SWARM_TEST_REQUIRED`, which the gate
    /// and the soak set, none may have been skipped.
    boolean green() {
        return failed.isEmpty() && passed + flaky.size() > 0
                && (skipped.isEmpty() || System.getenv("SWARM_TEST_REQUIRED") == null);
    }

    void print(PrintWriter out) {
        skipped.forEach(name -> out.println("SKIPPED " + name));
        flaky.forEach(failure -> out.print("FLAKY " + failure.name + "\n" + failure.trace));
        failed.forEach(failure -> out.println("FAILED " + failure.name));
        if (!flaky.isEmpty()) {
            out.println(flaky.size() + " passed only at the second try");
        }
        out.println(passed + flaky.size() + " passed, " + failed.size() + " failed, "
                + skipped.size() + " skipped");
    }

    private String name(TestIdentifier test) {
        String own = test.getDisplayName();
        return plan.getParent(test).filter(parent -> parent.getParentId().isPresent())
                .map(parent -> name(parent) + "." + own).orElse(own);
    }
}
