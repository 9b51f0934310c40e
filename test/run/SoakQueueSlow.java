package run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A soak of the items `a`, `b` and `c`, which are shell commands.
class SoakQueueSlow {
    private static final long AMPLE_MS = 1_000 * Lab.PATIENCE_S;

    @TempDir
    private Path dir;
    /// The key of `b` at the next start.
    private String key = "1";

    /// Runs the soak. Takes its directory and its time, and the command, deadline and key of `b`.
    public static void main(String[] args) throws IOException, InterruptedException {
        List<SoakQueue.Item> items = new ArrayList<>();
        for (String name : List.of("a", "b", "c")) {
            boolean given = name.equals("b");
            items.add(new SoakQueue.Item(name, given ? args[4] : "1",
                    Duration.ofMillis(given ? Long.parseLong(args[3]) : AMPLE_MS), List.of("sh",
                    "-c", "printf " + name + " >>$0/begun; " + (given ? args[2] : ""), args[0])));
        }
        new SoakQueue(items, Path.of(args[0])).run(1, Duration.ofMillis(Long.parseLong(args[1])));
    }

    @Test void interruptedSoakNamesWhatIsMissingAndItsSecondStartRunsOnlyThat() throws IOException {
        assertEnd(soak("kill $PPID; exec sleep 1d"), 1,
                "MISSING b", "MISSING c", "1 passed, 0 failed, 2 missing");
        assertEquals("ab", begun());
        assertEnd(soak("true"), 0, "3 passed, 0 failed, 0 missing");
        assertEquals("ab" + "cb", begun(), "the item that was never tried is the first");
        assertEnd(soak("false"), 0, "3 passed, 0 failed, 0 missing");
    }

    @Test void newKeyDiscardsTheResultOfItsItemAlone() throws IOException {
        soak("true").ok();
        key = "2";
        soak("true").ok();
        assertEquals("abc" + "b", begun());
    }

    @Test void soakWhoseTimeIsOverFails() throws IOException {
        CommandResult result = soak(1, "exec sleep 1d", AMPLE_MS);
        assertEquals(1, result.status());
        assertTrue(result.lines().containsAll(List.of("MISSING b", "MISSING c")), result.out());
    }

    @Test void itemThatHangsFailsAndTheOthersRun() throws IOException {
        assertEnd(soak(AMPLE_MS, "exec sleep 1d", 1), 1,
                "FAILED b, see " + dir + "/b.1.failed", "2 passed, 1 failed, 0 missing");
    }

    @Test void secondTryFailsTheSoak() throws IOException {
        assertEnd(soak("echo why; false"), 1, "2 passed, 1 failed, 0 missing");
        assertEnd(soak("true"), 1,
                "FLAKY b, see " + dir + "/b.1.failed", "2 passed, 1 failed, 0 missing");
        assertEquals("why\n", Files.readString(dir.resolve("b.1.failed")));
    }

    @Test void classesWithEnginesAreFoundThroughTheirHarnesses() throws IOException {
        List<String> found = SoakItems.engineClasses();
        assertTrue(found.containsAll(List.of("e2e.net.ClosedPortSlow", "e2e.net.HostSlow",
                "e2e.cli.SessionsSoak", "e2e.images.ImagesSlow")), found.toString());
        assertFalse(found.contains("e2e.cluster.RolesSlow"), found.toString());
    }

    /// The tests of an abstract class run in its subclasses.
    @Test void everyTestBelongsToARun() throws IOException {
        try (Stream<Path> files = Files.walk(TestPaths.dir())) {
            for (Path file : files.filter(each ->
                    each.toString().matches(".*(?<!Test|Slow|Soak)\\.java")).toList()) {
                String source = Files.readString(file);
                boolean isAbstract = source.contains("\nabstract class ");
                assertFalse(!isAbstract && source.matches("(?s).*@\\w*Test.*"),
                        file + " has tests, so its name must end in Test, Slow or Soak");
            }
        }
    }

    private CommandResult soak(String command) throws IOException {
        return soak(AMPLE_MS, command, AMPLE_MS);
    }

    private CommandResult soak(long timeMs, String command, long deadlineMs) throws IOException {
        return CommandResult.run(Map.of(), List.of(Lab.java(), "-XX:TieredStopAtLevel=1", "-cp",
                System.getProperty("java.class.path"), SoakQueueSlow.class.getName(),
                dir.toString(), "" + timeMs, command, "" + deadlineMs, key));
    }

    private String begun() throws IOException {
        return Files.readString(dir.resolve("begun"));
    }

    private static void assertEnd(CommandResult result, int status, String... lines) {
        assertTrue(result.text().endsWith(String.join("\n", lines)), result.out() + result.err());
        assertEquals(status, result.status());
    }
}
