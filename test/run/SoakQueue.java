package run;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/// Runs those items of a soak that have not passed yet.
///
/// The idea: an item's output goes to `NAME.KEY.log` in a directory. When the item ends, the suffix
/// becomes `passed` or `failed`, so a later run knows what is left. It begins with the items that
/// were tried longest ago, or never: short runs starve none.
///
/// Invariants: also after a signal the last lines name every item without a pass, and the exit
/// status is 0 only if there is none. An item that passes after a failure is flaky, and fails the
/// soak until somebody has read `NAME.KEY.failed` and removed it.
final class SoakQueue {
    /// The time that a JVM gets to act on a signal.
    private static final Duration SIGNAL = Duration.ofSeconds(2);

    /// A command, which passes if it ends with status 0 before its deadline. Its result holds for
    /// as long as its `key` is the same.
    record Item(String name, String key, Duration deadline, List<String> command) { }

    private final List<Item> items;
    private final Path dir;

    SoakQueue(List<Item> items, Path dir) throws IOException {
        this.items = items;
        this.dir = Files.createDirectories(dir);
    }

    /// Runs this many items at a time until all have ended or the time is over, and ends the JVM.
    void run(int runners, Duration time) throws InterruptedException {
        Runtime.getRuntime().addShutdownHook(new Thread(this::end));
        List<Item> left = new ArrayList<>(items);
        left.removeIf(item -> file(item, "passed").exists());
        left.sort(Comparator.comparingLong(item ->
                Math.max(file(item, "log").lastModified(), file(item, "failed").lastModified())));
        System.out.println(left.size() + " of " + items.size() + " items to run; logs in " + dir);
        ExecutorService pool = Executors.newFixedThreadPool(runners);
        left.forEach(item -> pool.execute(() -> attempt(item)));
        pool.shutdown();
        pool.awaitTermination(time.toMillis(), TimeUnit.MILLISECONDS);
        end();
    }

    private void attempt(Item item) {
        try {
            long begunNs = System.nanoTime();
            Process process = start(item);
            boolean ended = process.waitFor(item.deadline);
            if (!ended) {
                dumpThreads(process);
                process.descendants().forEach(ProcessHandle::destroyForcibly);
                process.destroyForcibly().waitFor();
            } else if (process.exitValue() != 0) {
                // A terminal's interrupt may reach the item first. That is not a failure.
                Thread.sleep(SIGNAL);
            }
            String result = ended && process.exitValue() == 0 ? "passed" : "failed";
            synchronized (this) {
                Files.move(file(item, "log").toPath(), file(item, result).toPath(),
                        StandardCopyOption.REPLACE_EXISTING);
                System.out.printf("%4d s  %s: %s%n", (System.nanoTime() - begunNs) / 1_000_000_000,
                        item.name, ended ? result : "no end before its deadline");
            }
        } catch (IOException | InterruptedException e) {
            System.out.println("cannot run " + item.name + ": " + e.getMessage());
        }
    }

    private synchronized Process start(Item item) throws IOException {
        return new ProcessBuilder(item.command).redirectInput(new File("/dev/null"))
                .redirectErrorStream(true).redirectOutput(file(item, "log")).start();
    }

    private static void dumpThreads(Process item) throws IOException, InterruptedException {
        for (ProcessHandle process : item.descendants().toList()) {
            if (process.info().command().orElse("").endsWith("/java")) {
                new ProcessBuilder("sh", "-c", "kill -QUIT " + process.pid()).start().waitFor();
            }
        }
        item.waitFor(SIGNAL);
    }

    /// Kills the running items, prints the results and halts. The lock is never released, so no
    /// item begins or gets a result from now on.
    private synchronized void end() {
        ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
        List<Item> open = items.stream().filter(item -> !file(item, "passed").exists()).toList();
        List<Item> missing = open.stream().filter(item -> !file(item, "failed").exists()).toList();
        missing.forEach(item -> System.out.println("MISSING " + item.name));
        for (Item item : items) {
            if (file(item, "failed").exists()) {
                System.out.println((open.contains(item) ? "FAILED " : "FLAKY ") + item.name
                        + ", see " + file(item, "failed"));
            }
        }
        long failed = items.stream().filter(item -> file(item, "failed").exists()).count();
        System.out.println(items.size() - failed - missing.size() + " passed, " + failed
                + " failed, " + missing.size() + " missing");
        Runtime.getRuntime().halt(failed == 0 && missing.isEmpty() ? 0 : 1);
    }

    private File file(Item item, String state) {
        String name = item.name.replaceAll("[^\\w.]+", "-");
        return dir.resolve(name + "." + item.key + "." + state).toFile();
    }
}
