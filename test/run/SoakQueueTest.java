package run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import run.SoakQueue.Item;

/// Soaks whose items are shell commands.
class SoakQueueTest {
    private static final Duration AMPLE = Duration.ofSeconds(Lab.PATIENCE_S);

    @TempDir
    private Path dir;
    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
    /// The commit, the number of runners and the time of the next run.
    private String commit = "c1";
    private int runners = 1;
    private Duration time = AMPLE;

    @Test void passesOutlastACommitAndOnlyTheFailedItemRunsAgain() throws Exception {
        assertFalse(soak(item("a", "true"), item("b", "echo why; false"), item("c", "true")));
        assertEnd("FAILED b at c1, see " + dir + "/b.failed", counts(2, 0, 0, 1, 0));
        commit = "c2";
        assertTrue(soak(item("a", "false"), item("b", "true"), item("c", "false")));
        assertEnd("FAILED BEFORE b at c1, see " + dir + "/b.failed", counts(3, 2, 1, 0, 0));
        assertEquals("abc" + "b", begun());
        assertEquals("c1 b\nwhy\n", Files.readString(dir.resolve("b.failed")));
    }

    @Test void passAtTheCommitOfTheFailureDoesNotCount() throws Exception {
        soak(item("a", "false"));
        assertFalse(soak(item("a", "true")));
        assertEnd("FLAKY a at c1, see " + dir + "/a.failed", counts(0, 0, 0, 1, 0));
        commit = "c2";
        assertFalse(soak(item("a", "false")));
        commit = "c3";
        assertTrue(soak(item("a", "true")));
    }

    @Test void failedItemRunsAfterThoseThatWereNeverTried() throws Exception {
        soak(item("a", "false"));
        soak(item("a", "false"), item("b", "true"), item("c", "true"));
        assertEquals("a" + "bca", begun());
    }

    @Test void itemsRunAtTheSameTime() throws Exception {
        runners = 3;
        String awaitAll = "until [ $(wc -c <begun) = 3 ]; do sleep 0.01; done";
        assertTrue(soak(item("a", awaitAll), item("b", awaitAll), item("c", awaitAll)));
    }

    /// Each item stays for a moment, in which a wrong queue would begin the next one.
    @Test void itemThatNeedsTheMachineRunsAlone() throws Exception {
        runners = 3;
        String stay = "sleep 0.1; printf . >>begun";
        Item alone = new Item("b", true, AMPLE, item("b", stay).command());
        assertTrue(soak(item("a", stay), alone, item("c", stay)));
        assertEquals("a.b.c.", begun());
    }

    @Test void interruptedSoakNamesWhatIsMissingAndContinuesThere() throws Exception {
        List<Item> items =
                List.of(item("a", "true"), item("b", "exec sleep 1d"), item("c", "true"));
        SoakQueue queue = queue(new SoakResults(dir, "soak", commit, Optional.of(items)));
        FutureTask<Boolean> run = new FutureTask<>(() -> {
            queue.run(items.iterator(), 1, AMPLE);
            return queue.end();
        });
        Thread.ofPlatform().start(run);
        Lab.await("b runs", () -> begun().equals("ab"));
        assertFalse(queue.end());
        assertFalse(run.get());
        assertEnd("a: passed", "MISSING b", "MISSING c", counts(1, 0, 0, 0, 2));
        assertTrue(soak(item("a", "true"), item("b", "true"), item("c", "true")));
        assertEquals("ab" + "bc", begun());
    }

    @Test void noItemBeginsAfterTheTime() throws Exception {
        time = Duration.ZERO;
        assertFalse(soak(item("a", "true")));
        assertEnd("MISSING a", counts(0, 0, 0, 0, 1));
        assertFalse(random(Stream.generate(() -> item("b", "true"))), "nothing was shown");
        assertEquals("", begun());
    }

    @Test void itemThatHangsFailsAndTheOthersRun() throws Exception {
        Item hangs = new Item("a", false, Duration.ofMillis(1), List.of("sleep", "1d"));
        assertFalse(soak(hangs, item("b", "true")));
        assertEnd("FAILED a at c1, see " + dir + "/a.failed", counts(1, 0, 0, 1, 0));
    }

    @Test void randomItemsLeaveOnlyFailuresWhichCountUntilTheyPass() throws Exception {
        assertFalse(random(Stream.of(item("a", "true"), item("b 7", "false"), item("c", "true"))));
        assertEnd("FAILED b 7 at c1, see " + dir + "/b-7.failed", counts(2, 0, 0, 1, 0));
        assertEquals(List.of("b-7.failed", "begun"),
                Stream.of(dir.toFile().list()).sorted().toList());
        commit = "c2";
        assertFalse(random(Stream.of(item("d", "true"))));
        assertTrue(random(Stream.of(item("b 7", "true"), item("e", "true"))));
        assertEnd("FAILED BEFORE b 7 at c1, see " + dir + "/b-7.failed", counts(2, 0, 1, 0, 0));
    }

    @Test void partWithoutItemsPasses() throws Exception {
        assertTrue(soak());
        assertEnd(counts(0, 0, 0, 0, 0));
    }

    private Item item(String name, String script) {
        return new Item(name, false, AMPLE, List.of("sh", "-c",
                "cd \"$0\"; printf %s \"$1\" >>begun; " + script, dir.toString(), name));
    }

    private boolean soak(Item... items) throws IOException, InterruptedException {
        SoakResults results = new SoakResults(dir, "soak", commit, Optional.of(List.of(items)));
        return run(results, results.left(List.of(items)).stream());
    }

    private boolean random(Stream<Item> items) throws IOException, InterruptedException {
        return run(new SoakResults(dir, "soak", commit, Optional.empty()), items);
    }

    private boolean run(SoakResults results, Stream<Item> items) throws InterruptedException {
        SoakQueue queue = queue(results);
        queue.run(items.iterator(), runners, time);
        return queue.end();
    }

    private SoakQueue queue(SoakResults results) {
        return new SoakQueue(results, new PrintStream(printed, true));
    }

    private String begun() throws IOException {
        return Files.exists(dir.resolve("begun")) ? Files.readString(dir.resolve("begun")) : "";
    }

    private String counts(int passed, int earlier, int fixed, int failed, int missing) {
        return "soak at %s: %d passed (%d at earlier commits, %d after a failure), %d failed, %d"
                .formatted(commit, passed, earlier, fixed, failed, missing) + " missing";
    }

    private void assertEnd(String... lines) {
        String text = printed.toString();
        assertTrue(text.endsWith(String.join("\n", lines) + "\n"), text);
    }
}
