package run;

import static org.junit.platform.engine.discovery.ClassNameFilter.includeClassNamePatterns;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClasspathRoots;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectUniqueId;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestSource;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/// Runs tests: the quick ones (`quick`), the long ones (`long`), those that are too long for the
/// gate (`soak`), the classes that are named, or one test again by its id (`again`). The first
/// three accept a pattern for class names; `quick` with a pattern runs all tests of these classes.
///
/// The idea: JUnit's own launcher, in two passes. Classes outside package `e2e` use no clock and
/// no socket and run concurrently. Classes inside it start real daemons and run one after the
/// other. Long tests that fail are repeated once, because the machine may have been busy; quick
/// tests are not. Several runs of `long` share the classes if each gets the same directory after
/// the pattern (`ClassQueue`).
///
/// Leaves to others: compilation (the Makefile), and skipping (a test's own
/// assumption gives the reason).
/// Invariants: the last line counts every test. The exit status is 1 if a test
/// failed or none was found.
public final class Run {
    /// The tests to run, by length.
    private enum TestKind { QUICK, LONG, SOAK, ANY }

    private final Launcher launcher = LauncherFactory.create();
    private final Report report = new Report();
    /// Whether other runs had taken every class; set by `longTests`.
    private boolean late;

    private Run() {
    }

    public static void main(String[] args) throws IOException, InterruptedException {
        Run run = new Run();
        String what = args.length == 0 ? "" : args[0];
        switch (what) {
            case "quick" -> {
                TestKind testKind = args.length > 1 ? TestKind.ANY : TestKind.QUICK;
                String only = args.length > 1 ? ".*(" + args[1] + ").*" : ".*";
                run.pass(everything(), testKind, "^(?!e2e\\.)" + only, true);
                run.pass(everything(), testKind, "^e2e\\." + only, false);
            }
            case "long", "soak" -> {
                run.longTests(what.equals("long") ? TestKind.LONG : TestKind.SOAK,
                        args.length > 1 ? args[1] : ".*",
                        Arrays.stream(args).skip(2).findFirst().map(Path::of));
                run.report.rerunFailures();
            }
            case "again" -> run.pass(List.of(selectUniqueId(args[1])), TestKind.ANY, ".*", false);
            default -> run.pass(named(args), TestKind.ANY, ".*", false);
        }
        if (!what.equals("again")) {
            run.report.print(new PrintWriter(System.out, true));
        }
        System.exit(run.report.green() || run.late ? 0 : 1);
    }

    /// Runs the long tests of the matching classes that no other run has taken.
    private void longTests(TestKind testKind, String names, Optional<Path> shared)
            throws IOException {
        TestPlan plan = launcher.discover(request(everything(), testKind, names, false));
        List<String> classes = plan.getRoots().stream()
                .flatMap(engine -> plan.getChildren(engine).stream())
                .map(type -> className(type.getSource())).toList();
        ClassQueue queue = new ClassQueue(classes, shared);
        Optional<String> next = queue.take();
        late = next.isEmpty() && !classes.isEmpty();
        for (; next.isPresent(); next = queue.take()) {
            pass(List.of(selectClass(next.get())), testKind, ".*", false);
        }
    }

    private void pass(List<DiscoverySelector> from, TestKind testKind, String names,
            boolean abreast) {
        launcher.execute(request(from, testKind, names, abreast), report);
    }

    private static LauncherDiscoveryRequest request(List<DiscoverySelector> from,
            TestKind testKind, String names, boolean abreast) {
        return LauncherDiscoveryRequestBuilder.request()
                .selectors(from)
                .filters(includeClassNamePatterns(names), lengthFilter(testKind))
                .configurationParameter("junit.jupiter.execution.parallel.enabled", "" + abreast)
                .configurationParameter(
                        "junit.jupiter.execution.parallel.mode.classes.default", "concurrent")
                .build();
    }

    private static List<DiscoverySelector> everything() {
        for (String entry : System.getProperty("java.class.path").split(":", -1)) {
            if (entry.endsWith("test-classes")) {
                return List.copyOf(selectClasspathRoots(Set.of(Path.of(entry))));
            }
        }
        throw new IllegalStateException("no test-classes on the class path");
    }

    private static List<DiscoverySelector> named(String[] names) {
        List<DiscoverySelector> named = new ArrayList<>();
        Arrays.stream(names).forEach(name -> named.add(selectClass(name)));
        return named;
    }

    private static PostDiscoveryFilter lengthFilter(TestKind testKind) {
        return test -> FilterResult.includedIf(testKind == TestKind.ANY || !ofMethod(test)
                || kindOf(test) == testKind);
    }

    /// Whether this is a test or a method that creates tests. Classes are always kept,
    /// because they contain tests.
    private static boolean ofMethod(TestDescriptor test) {
        return test.isTest() || test.getSource().map(s -> s instanceof MethodSource).orElse(false);
    }

    /// Returns the kind of a test, from its tags or from the end of the name of its class.
    private static TestKind kindOf(TestDescriptor test) {
        String owner = className(test.getSource());
        if (test.getTags().contains(TestTag.create("soak")) || owner.matches("e2e\\..*Soak")) {
            return TestKind.SOAK;
        }
        return test.getTags().contains(TestTag.create("e2e")) || owner.endsWith("Slow")
                ? TestKind.LONG : TestKind.QUICK;
    }

    private static String className(Optional<TestSource> test) {
        return test.map(source -> switch (source) {
            case MethodSource method -> method.getClassName();
            case ClassSource type -> type.getClassName();
            default -> "";
        }).orElse("");
    }
}
