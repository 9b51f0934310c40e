package run;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;

import java.io.BufferedReader;
import java.io.FileReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import run.SoakQueue.Item;

/// The results of one part of a release's soak, which outlast runs and commits.
///
/// The idea: an item's output goes to `NAME.log` in a directory, after a line with the commit and
/// the name. When the item ends, the suffix becomes `passed` or `failed`.
///
/// Invariants: a pass holds at all later commits. A failure is kept, and is reported also after a
/// pass. A pass at the commit of the failure is *flaky*: nothing was fixed, so it does not count.
final class SoakResults {
    private enum State { MISSING, FAILED, FLAKY, FIXED, PASSED }

    private final Path dir;
    private final String title;
    private final String commit;
    /// The commit of each item's pass, and that of its last failure.
    private final TreeMap<String, String> passes;
    private final TreeMap<String, String> failures;
    /// The items that must pass. Absent if they are drawn at random: only failures are then kept.
    private final Optional<List<Item>> listed;
    /// The number of random items that have passed in this run, and left no file.
    private int discarded;

    SoakResults(Path dir, String title, String commit, Optional<List<Item>> listed)
            throws IOException {
        this.dir = Files.createDirectories(dir);
        this.title = title;
        this.commit = commit;
        this.listed = listed;
        passes = read("passed");
        failures = read("failed");
    }

    /// Returns those of the items that must run, in their order. The failed ones come last, so
    /// that they starve none in short runs.
    synchronized List<Item> left(List<Item> items) {
        return items.stream().filter(item -> mustRun(item.name()))
                .sorted(Comparator.comparing(item -> failures.containsKey(item.name()))).toList();
    }

    private boolean mustRun(String name) {
        return switch (state(name)) {
            case MISSING, FAILED -> true;
            case FLAKY -> !commit.equals(passes.get(name));
            case FIXED, PASSED -> false;
        };
    }

    /// Returns the names of the items that have ever failed.
    synchronized List<String> failed() {
        return List.copyOf(failures.keySet());
    }

    /// Returns the file to which the item's output must be appended.
    synchronized Path begin(String name) throws IOException {
        return Files.writeString(file(name, "log"), commit + " " + name + "\n");
    }

    synchronized void finish(String name, boolean passed) throws IOException {
        Path log = file(name, "log");
        if (!passed) {
            Files.deleteIfExists(file(name, "passed"));
            passes.remove(name);
            Files.move(log, file(name, "failed"), REPLACE_EXISTING);
            failures.put(name, commit);
        } else if (listed.isPresent() || failures.containsKey(name)) {
            Files.move(log, file(name, "passed"), REPLACE_EXISTING);
            passes.put(name, commit);
        } else {
            Files.delete(log);
            discarded++;
        }
    }

    /// Whether all items have passed. A random part in which nothing has passed has shown nothing.
    synchronized boolean green() {
        boolean isIdle = listed.isEmpty() && discarded == 0;
        return !isIdle && names().stream().allMatch(this::hasPassed);
    }

    /// Returns a line for each item that has not simply passed, and one with commit and counts.
    synchronized List<String> lastLines() {
        List<String> lines = new ArrayList<>();
        names().stream().sorted(Comparator.comparing(this::state))
                .forEach(name -> line(name).ifPresent(lines::add));
        List<String> passed = names().stream().filter(this::hasPassed).toList();
        long earlier = passed.stream().filter(name -> !commit.equals(passes.get(name))).count();
        long failed = count(State.FAILED) + count(State.FLAKY);
        lines.add(title + " at " + commit + ": " + (discarded + passed.size()) + " passed ("
                + earlier + " at earlier commits, " + count(State.FIXED) + " after a failure), "
                + failed + " failed, " + count(State.MISSING) + " missing");
        return lines;
    }

    private Optional<String> line(String name) {
        String failure = name + " at " + failures.get(name) + ", see " + file(name, "failed");
        return switch (state(name)) {
            case MISSING -> Optional.of("MISSING " + name);
            case FAILED -> Optional.of("FAILED " + failure);
            case FLAKY -> Optional.of("FLAKY " + failure);
            case FIXED -> Optional.of("FAILED BEFORE " + failure);
            case PASSED -> Optional.empty();
        };
    }

    private State state(String name) {
        if (!failures.containsKey(name)) {
            return passes.containsKey(name) ? State.PASSED : State.MISSING;
        }
        if (!passes.containsKey(name)) {
            return State.FAILED;
        }
        return passes.get(name).equals(failures.get(name)) ? State.FLAKY : State.FIXED;
    }

    private boolean hasPassed(String name) {
        return state(name) == State.PASSED || state(name) == State.FIXED;
    }

    private long count(State state) {
        return names().stream().filter(name -> state(name) == state).count();
    }

    private List<String> names() {
        return listed.map(items -> items.stream().map(Item::name).toList()).orElse(failed());
    }

    /// Returns the commit in each file with this suffix, by the item's name.
    private TreeMap<String, String> read(String suffix) throws IOException {
        TreeMap<String, String> commits = new TreeMap<>();
        try (Stream<Path> files = Files.list(dir)) {
            for (Path file : files.filter(each -> each.toString().endsWith(suffix)).toList()) {
                try (BufferedReader reader =
                        new BufferedReader(new FileReader(file.toFile(), UTF_8))) {
                    // A loss of power may leave an empty file, which is not a result.
                    String[] words = reader.lines().findFirst().orElse("").split(" ", 2);
                    if (words.length == 2) {
                        commits.put(words[1], words[0]);
                    }
                }
            }
        }
        return commits;
    }

    private Path file(String name, String suffix) {
        return dir.resolve(name.replaceAll("[^\\w.]+", "-") + "." + suffix);
    }
}
