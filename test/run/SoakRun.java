package run;

import e2e.upgrade.ReleasedJar;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;
import run.SoakQueue.Item;
import swarm.Program;

/// `make soak`: runs or continues one part of the coming release's soak.
///
/// Leaves to others: the items (`SoakItems`), their processes (`SoakQueue`), and the verdict
/// (`SoakResults`).
/// Invariants: also after a signal the last line names the commit. The exit status is 0 only if
/// every selected item has passed.
public final class SoakRun {
    private static final Path ROOT = TestPaths.dir().getParent();
    private static final List<String> PARTS = List.of("classes", "changed", "random");
    /// The items wait for about a third of their time. More runners only make them miss deadlines.
    private static final int RUNNERS = Math.min(8, Runtime.getRuntime().availableProcessors() + 1);
    private static final long MINUTES_MAX = 99_999;
    private static final long RANDOM_MINUTES = 60;
    /// After this many new failures of random items, more would only show the same fault.
    private static final int FAILURES_MAX = 10;
    /// The number of random items among which `ONLY` must find one. Each kind is among them.
    private static final int SAMPLE = 100;

    private final SoakItems items;
    private final String part;
    private final Argument minutes;
    private final Argument only;

    private SoakRun(String[] args) {
        minutes = Argument.of("MINUTES", args, 0);
        only = Argument.of("ONLY", args, 1);
        items = new SoakItems(List.of(args[2].split("\\s+")), List.of(args[3].split("\\s+")));
        part = Argument.of("PART", args, 4).among(PARTS).getFirst();
    }

    /// Takes the minutes, a pattern for a part of the items' names, the commands that start a JVM
    /// for tests and one for the simulator, and the part.
    public static void main(String[] args) throws InterruptedException {
        SoakRun soak = new SoakRun(args);
        try {
            boolean passed = switch (soak.part) {
                case "classes" -> soak.runListed(soak.items.classes());
                case "changed" -> soak.runListed(
                        soak.items.changed(new SoakChanges(ROOT, ReleasedJar.LAST)));
                default -> soak.runRandom();
            };
            System.exit(passed ? 0 : 1);
        } catch (PatternSyntaxException _) {
            soak.only.refuse("a regular expression");
        } catch (IOException failure) {
            System.err.println("cannot run the soak: " + failure.getMessage());
            System.exit(1);
        }
    }

    private boolean runListed(List<Item> all) throws IOException, InterruptedException {
        Duration time = time(MINUTES_MAX);
        List<Item> selected = requireSelected(all);
        SoakResults results = results(Optional.of(selected));
        List<Item> left = results.left(selected);
        System.out.println(left.size() + " of " + selected.size() + " items to run, " + RUNNERS
                + " at a time; logs in " + dir());
        return run(results, left.iterator(), time);
    }

    /// Repeats the earlier failures first.
    private boolean runRandom() throws IOException, InterruptedException {
        Duration time = time(RANDOM_MINUTES);
        long first = System.currentTimeMillis();
        requireSelected(items.random(first).limit(SAMPLE).toList());
        SoakResults results = results(Optional.empty());
        List<Item> failed = results.failed().stream().map(items::ofSeed).toList();
        Stream<Item> drawn = items.random(first)
                .takeWhile(_ -> results.failed().size() < failed.size() + FAILURES_MAX);
        System.out.println("items begin for " + time.toMinutes() + " min, " + RUNNERS
                + " at a time; logs in " + dir());
        return run(results, Stream.concat(results.left(failed).stream(), drawn)
                .filter(this::isSelected).iterator(), time);
    }

    private static boolean run(SoakResults results, Iterator<Item> items, Duration time)
            throws InterruptedException {
        SoakQueue queue = new SoakQueue(results, System.out);
        Runtime.getRuntime().addShutdownHook(new Thread(queue::end));
        queue.run(items, RUNNERS, time);
        return queue.end();
    }

    private Duration time(long usualMinutes) {
        return Duration.ofMinutes(minutes.number(1, MINUTES_MAX, usualMinutes));
    }

    private List<Item> requireSelected(List<Item> all) {
        List<Item> selected = all.stream().filter(this::isSelected).toList();
        if (selected.isEmpty() && !only.word().isEmpty()) {
            only.refuse("a part of the name of an item in PART=" + part);
        }
        return selected;
    }

    private boolean isSelected(Item item) {
        return Pattern.compile(only.word()).matcher(item.name()).find();
    }

    private SoakResults results(Optional<List<Item>> listed) throws IOException {
        String title = "soak of " + Program.VERSION + ", PART=" + part
                + (only.word().isEmpty() ? "" : " ONLY=" + only.word());
        return new SoakResults(dir(), title, SoakChanges.commit(ROOT), listed);
    }

    private Path dir() {
        return Path.of("build", "soak", Program.VERSION, part);
    }
}
