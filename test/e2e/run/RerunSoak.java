package e2e.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import run.TestPaths;

/// How a test run treats tests that fail once. Planted tests are compiled into a scratch directory
/// and run as `make e2e` and `make test` run theirs.
class RerunSoak {
    private static final Map<String, String> NAMES =
            Map.of("quick", "PlantedTest", "long", "PlantedSlow", "soak", "PlantedSoak");
    /// The source of a test class. `once(name)` fails on its first call.
    private static final String PLANTED = """
            import java.nio.file.*;
            import java.util.stream.Stream;
            import org.junit.jupiter.api.*;
            class %s {
                static void once(String name) throws Exception {
                    Path calls = Path.of(System.getProperty("calls"), name);
                    boolean first = Files.notExists(calls);
                    Files.writeString(calls, "x", StandardOpenOption.CREATE,
                            StandardOpenOption.APPEND);
                    if (first) {
                        throw new AssertionError("the first call of " + name);
                    }
                }
                %s
            }
            """;
    private static final String SOUND = "@Test void sound() throws Exception {"
            + " try { once(\"sound\"); } catch (AssertionError first) { } }\n";
    private static final String FLAKY = """
            @Test void unsteady() throws Exception {
                once("unsteady");
            }
            @TestFactory Stream<DynamicTest> made() {
                return Stream.of("one", "two").map(name -> DynamicTest.dynamicTest(name,
                        () -> { if (name.equals("two")) { once(name); } }));
            }
            @Nested class Unready {
                @BeforeAll static void prepare() throws Exception {
                    once("prepare");
                }
                @Test void ready() {
                }
            }
            """;

    @TempDir
    private Path scratch;

    @Test
    void testThatPassesWhenRepeatedIsFlakyAndTheRunPasses() throws IOException {
        CommandResult result = run("long", SOUND + FLAKY);
        assertEnd(result, 0, "5 passed, 0 failed, 0 skipped");
        for (String name : List.of("unsteady()", "made().two", "Unready")) {
            assertTrue(result.out().contains("\nFLAKY PlantedSlow." + name
                    + "\njava.lang.AssertionError: the first call of "), result.out());
        }
        assertTrue(result.lines().contains("3 passed only at the second try"), result.out());
        assertTrue(result.out().contains("\n\tat PlantedSlow.once("), result.out());
        assertFalse(result.out().contains("\nFAILED"), result.out());
        assertEquals("x", calls("sound"), "a second look is at one test alone");
    }

    @Test
    void testThatFailsTwiceFailsTheRun() throws IOException {
        CommandResult result =
                run("long", SOUND + "@Test void broken() { Assertions.fail(\"always\"); }");
        assertEnd(result, 1, "1 passed, 1 failed, 0 skipped");
        assertTrue(result.out().contains("\nFAILED PlantedSlow.broken()\n"), result.out());
        assertFalse(result.out().contains("FLAKY"), result.out());
    }

    @Test
    void fourFailuresAreTooMany() throws IOException {
        CommandResult result =
                run("long", FLAKY + "@Test void fourth() throws Exception { once(\"4th\"); }");
        assertEnd(result, 1, "1 passed, 4 failed, 0 skipped");
        assertFalse(result.out().contains("FLAKY"), result.out());
        assertEquals("x", calls("4th"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"quick", "soak"})
    void otherTestsAreNotRepeated(String length) throws IOException {
        CommandResult result =
                run(length, SOUND + "@Test void first() throws Exception { once(\"1st\"); }");
        assertEnd(result, 1, "1 passed, 1 failed, 0 skipped");
        assertTrue(result.lines().contains("FAILED " + NAMES.get(length) + ".first()"));
        assertEquals("x", calls("1st"));
    }

    @Test
    void skippedTestFailsARunThatRequiresAll() throws IOException {
        CommandResult result = run("long", SOUND + "@Test void no() { Assumptions.abort(\"x\"); }");
        assertEnd(result, 1, "1 passed, 0 failed, 1 skipped");
        assertTrue(result.lines().contains("SKIPPED PlantedSlow.no(): x"), result.out());
    }

    @Test
    void runsThatShareADirectoryRunEachClassOnce() throws IOException {
        String shared = Files.createDirectory(scratch.resolve("shared")).toString();
        assertEnd(run("long", SOUND, "", shared), 0, "1 passed, 0 failed, 0 skipped");
        assertEnd(run("long", SOUND, "", shared), 0, "0 passed, 0 failed, 0 skipped");
    }

    /// Compiles a class with these members, and runs it as a test of this length.
    private CommandResult run(String length, String members, String... more) throws IOException {
        Path classes = scratch.resolve("test-classes");
        Path source = Files.writeString(scratch.resolve("Planted.java"),
                PLANTED.formatted(NAMES.get(length), members));
        String path = classes + ":" + System.getProperty("java.class.path");
        assertEquals(0, ToolProvider.findFirst("javac").orElseThrow().run(System.out, System.out,
                "-proc:none", "-cp", path, "-d", classes.toString(), source.toString()));
        List<String> command = new ArrayList<>(List.of(Lab.java(), "-XX:TieredStopAtLevel=1",
                "-cp", path, "-Dcalls=" + scratch, "-Dtest.dir=" + TestPaths.dir(),
                "run.Run", length));
        command.addAll(List.of(more));
        return CommandResult.run(Map.of("SWARM_TEST_REQUIRED", "1"), command);
    }

    private String calls(String name) throws IOException {
        return Files.readString(scratch.resolve(name));
    }

    /// Checks the exit status and the closing line, which must be the last line and
    /// the only one of its kind.
    private static void assertEnd(CommandResult result, int status, String closing) {
        assertEquals(status, result.status(), result.out() + result.err());
        assertEquals(List.of(closing), result.lines().stream()
                .filter(line -> line.matches("\\d+ passed, \\d+ failed, \\d+ skipped")).toList());
        assertEquals(closing, result.lines().getLast());
    }
}
