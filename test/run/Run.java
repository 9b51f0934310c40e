package run;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectUniqueId;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/// Runs tests: the classes whose names end in `Test` (`quick`), `Slow` (`long`) or `Soak` (`soak`),
/// the classes that are named, or one test again by its id (`again`). The first three accept a
/// pattern for a part of the name. The whole name of a class selects it whatever its suffix is.
///
/// The idea: JUnit's own launcher. Quick classes run concurrently, all others one after the other.
/// Long tests that fail are repeated once, because the machine may have been busy. Several runs
/// share the classes if each gets the same directory after the pattern (`ClassQueue`).
///
/// Leaves to others: compilation (the Makefile), and the verdict (`Report`).
/// Invariants: the last line counts every test. The exit status is 1 if a test
/// failed or none was found.
public final class Run {
    private static final String EXECUTION = "junit.jupiter.execution.";
    /// A test of the gate that takes this long hangs. It fails with a dump of all threads.
    private static final Map<String, String> BOUNDED = Map.of(
            EXECUTION + "timeout.default", "10 m",
            EXECUTION + "timeout.threaddump.enabled", "true");

    private final Launcher launcher = LauncherFactory.create();
    private final Report report = new Report();
    private final Map<String, String> settings = new TreeMap<>();
    /// Whether other runs had taken every class; set by `inTurn`.
    private boolean late;

    private Run() {
    }

    public static void main(String[] args) throws IOException, InterruptedException {
        Run run = new Run();
        String what = args.length == 0 ? "" : args[0];
        String only = args.length > 1 ? args[1] : "";
        Optional<Path> shared = Arrays.stream(args).skip(2).findFirst().map(Path::of);
        switch (what) {
            case "quick" -> run.concurrently(classes("Test", only));
            case "long" -> {
                run.settings.putAll(BOUNDED);
                run.inTurn(classes("Slow", only), shared);
                run.report.rerunFailures();
            }
            case "soak" -> run.inTurn(classes("Soak", only), shared);
            case "again" -> run.execute(List.of(selectUniqueId(only)));
            default -> run.execute(named(List.of(args)));
        }
        if (!what.equals("again")) {
            run.report.print(new PrintWriter(System.out, true));
        }
        System.exit(run.report.green() || run.late ? 0 : 1);
    }

    private void concurrently(List<String> classes) {
        settings.putAll(BOUNDED);
        settings.put(EXECUTION + "parallel.enabled", "true");
        settings.put(EXECUTION + "parallel.mode.classes.default", "concurrent");
        // The tests of sockets mostly wait.
        settings.put(EXECUTION + "parallel.config.dynamic.factor", "2");
        execute(named(classes));
    }

    /// Runs those of the classes that no other run takes.
    private void inTurn(List<String> classes, Optional<Path> shared) throws IOException {
        ClassQueue queue = new ClassQueue(classes, shared);
        Optional<String> next = queue.take();
        late = next.isEmpty() && !classes.isEmpty();
        for (; next.isPresent(); next = queue.take()) {
            execute(List.of(selectClass(next.get())));
        }
    }

    private void execute(List<? extends DiscoverySelector> tests) {
        launcher.execute(LauncherDiscoveryRequestBuilder.request().selectors(tests)
                .configurationParameters(settings).build(), report);
    }

    /// Returns the sorted names of the classes that a suffix and a pattern select.
    static List<String> classes(String suffix, String only) throws IOException {
        Path root = Arrays.stream(System.getProperty("java.class.path").split(":"))
                .filter(entry -> entry.endsWith("test-classes")).findFirst().map(Path::of)
                .orElseThrow(() -> new IOException("no test-classes on the class path"));
        Pattern part = Pattern.compile(only);
        try (Stream<Path> files = Files.walk(root)) {
            return files.map(file -> root.relativize(file).toString())
                    .filter(file -> file.matches("[^$]+(Test|Slow|Soak)\\.class"))
                    .map(file -> file.replace(".class", "").replace('/', '.'))
                    .filter(name -> name.endsWith(suffix) && part.matcher(name).find()
                            || ("." + name).endsWith("." + only))
                    .sorted().toList();
        }
    }

    private static List<? extends DiscoverySelector> named(List<String> classes) {
        return classes.stream().map(name -> selectClass(name)).toList();
    }
}
