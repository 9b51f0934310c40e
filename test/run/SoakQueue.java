package run;

import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Semaphore;

/// Runs the items of a soak in their order, several at a time, and gives their ends to
/// [SoakResults].
///
/// Invariants: an item that is `alone` never runs beside another. No item begins after the time is
/// over, but those that run may end, so a short run wastes no work. An item that is killed by `end`
/// has no result. The last lines are printed once.
final class SoakQueue {
    /// The time that a JVM gets to act on a signal.
    private static final Duration SIGNAL = Duration.ofSeconds(2);
    /// The statuses after SIGHUP, SIGINT and SIGTERM.
    private static final List<Integer> INTERRUPTED = List.of(129, 130, 143);

    /// A command, which passes if it ends with status 0 before its deadline.
    record Item(String name, boolean alone, Duration deadline, List<String> command) { }

    private final SoakResults results;
    private final PrintStream out;
    private final List<Process> running = new ArrayList<>();
    /// Whether `end` was called. No item then begins or gets a result.
    private boolean ended;

    SoakQueue(SoakResults results, PrintStream out) {
        this.results = results;
        this.out = out;
    }

    /// Runs at most `runners` items at a time, and returns when the last one has ended.
    void run(Iterator<Item> items, int runners, Duration time) throws InterruptedException {
        Instant over = Instant.now().plus(time);
        Semaphore free = new Semaphore(runners);
        while (items.hasNext()) {
            Item item = items.next();
            int taken = item.alone ? runners : 1;
            free.acquire(taken);
            if (hasEnded() || !Instant.now().isBefore(over)) {
                free.release(taken);
                break;
            }
            // The item's world ends with the thread that has started it.
            Thread.ofPlatform().start(() -> {
                try {
                    attempt(item);
                } finally {
                    free.release(taken);
                }
            });
        }
        free.acquire(runners);
    }

    /// Kills the running items, prints the last lines, and returns whether the part has passed.
    synchronized boolean end() {
        if (!ended) {
            ended = true;
            running.forEach(SoakQueue::kill);
            results.lastLines().forEach(out::println);
        }
        return results.green();
    }

    private synchronized boolean hasEnded() {
        return ended;
    }

    private void attempt(Item item) {
        try {
            Instant begun = Instant.now();
            Process process = start(item);
            boolean inTime = process.waitFor(item.deadline);
            if (!inTime) {
                dumpThreads(process);
                kill(process);
            }
            int status = process.waitFor();
            if (INTERRUPTED.contains(status)) {
                // A signal for the whole soak may reach the item first. That is not a failure.
                Thread.sleep(SIGNAL);
            }
            String result = status == 0 ? "passed" : "failed";
            finish(item, process, "%4d s  %s: %s".formatted(
                    Duration.between(begun, Instant.now()).toSeconds(), item.name,
                    inTime ? result : "no end before its deadline"));
        } catch (IOException | InterruptedException e) {
            out.println("cannot run " + item.name + ": " + e.getMessage());
        }
    }

    private synchronized Process start(Item item) throws IOException, InterruptedException {
        if (ended) {
            throw new InterruptedException("the soak has ended");
        }
        File log = results.begin(item.name).toFile();
        Process process = new ProcessBuilder(item.command).redirectInput(new File("/dev/null"))
                .redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.appendTo(log))
                .start();
        running.add(process);
        return process;
    }

    private synchronized void finish(Item item, Process process, String line) throws IOException {
        running.remove(process);
        if (!ended) {
            results.finish(item.name, process.exitValue() == 0);
            out.println(line);
        }
    }

    /// The item is killed first, so that it cannot pass because one of its children has ended.
    private static void kill(Process item) {
        List<ProcessHandle> descendants = item.descendants().toList();
        item.destroyForcibly();
        descendants.forEach(ProcessHandle::destroyForcibly);
    }

    private static void dumpThreads(Process item) throws IOException, InterruptedException {
        List<ProcessHandle> jvms = item.descendants()
                .filter(process -> process.info().command().orElse("").endsWith("/java")).toList();
        for (ProcessHandle jvm : jvms) {
            new ProcessBuilder("sh", "-c", "kill -QUIT " + jvm.pid()).start().waitFor();
        }
        item.waitFor(jvms.isEmpty() ? Duration.ZERO : SIGNAL);
    }
}
