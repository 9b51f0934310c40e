package tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import swarm.Program;

/// Each violation that is planted in a small tree is the only finding.
class TidyTest {
    private static final String HEAD = "package swarm.a;\n\n/// What it is.\n";

    @TempDir
    private Path scratch;

    @TestFactory
    Stream<DynamicTest> findsInLinesNamesAndSizes() {
        Map<String, String> planted = new TreeMap<>();
        planted.put("1 is wider than 100", body("// " + "x".repeat(100)));
        planted.put("1 has 501 lines without comments, at most 500",
                HEAD + "public final class A {\n" + "\n".repeat(497) + "}\n//\n");
        planted.put("1 continues a line: indent it by 8", body("int a =\n    1;"));
        planted.put("1 has a tab, or blanks at its end", body("int a = 1; "));
        planted.put("1 use has 61 lines, at most 60", HEAD + "public final class A {\n"
                + "    static void use() {\n" + "        use();\n".repeat(59) + "    }\n}\n");
        planted.put("1 use has 6 parameters, at most 5", HEAD + "public final class A {\n"
                + "    static void use(int a, int b, int c, int d, int e, int f) {\n"
                + "        use(a, b, c, d, e, f);\n    }\n}\n");
        planted.put("2 the name AImpl says nothing", body("record AImpl(int a) { }"));
        planted.put("2 the interface I has one implementation",
                body("interface I { }\nrecord R() implements I { }"));
        planted.put("10 cites nothing: write `§5.4`, `RFC 5280`, `Departs: reason`",
                body("// as in RFC" + "5280"));
        planted.put("11 leaves work undone", body("// TO" + "DO more"));
        planted.put("11 keeps dead code in a comment", body("// use();"));
        return each(planted);
    }

    /// Each tree also has a mark that has not expired. As text, 0.100.0 sorts before this version.
    @TestFactory
    Stream<DynamicTest> findsMarksThatHaveExpiredOrNameNoVersion() {
        String mark = "// COMP" + "AT";
        String waiting = mark + "(0.100.0): remove it\n";
        Map<String, String> planted = new TreeMap<>();
        for (String version : List.of(Program.VERSION, "0.9.0")) {
            planted.put("13 keeps code that was to go in " + version,
                    body(waiting + mark + "(" + version + "): remove it"));
        }
        planted.put("13 has an incomplete mark: write `COMP" + "AT(1.2.3): what to do`",
                body(waiting + mark + ": remove it soon"));
        return each(planted);
    }

    @TestFactory
    Stream<DynamicTest> findsInSyntaxAndTypes() {
        Map<String, String> planted = new TreeMap<>();
        planted.put("4 a switch over the sealed type of (i) has a default", HEAD + """
                public final class A {
                    sealed interface I { }

                    record R() implements I { }

                    record S() implements I { }

                    static void use(I i) {
                        switch (i) {
                            case R r -> use(r);
                            default -> use(i);
                        }
                    }
                }
                """);
        planted.put("4 a ladder of instanceof on o", body("""
                Object o = new Object();
                if (o instanceof String s) {
                    use();
                } else if (o instanceof Integer i) {
                    use();
                }"""));
        planted.put("5 a null in the core", body("String s = null;"));
        planted.put("6 imports by *", "package swarm.a;\n\nimport java.util.*;\n\n/// It.\n"
                + "final class A {\n}\n");
        planted.put("6 the annotation @java.lang.SuppressWarnings",
                body("@SuppressWarnings(\"x\") int a = 1;"));
        planted.put("7 getA begins with get", HEAD + "public final class A {\n"
                + "    static void getA() {\n        getA();\n    }\n}\n");
        planted.put("8 the file's first type has no /// that says what it is",
                "package swarm.a;\n\nfinal class A {\n}\n");
        planted.put("9 the mutable field a has no comment", HEAD + "public final class A {\n"
                + "    private int a;\n\n    @Override\n    public int hashCode() {\n"
                + "        return a;\n    }\n}\n");
        planted.put("11 nothing uses spare", HEAD + "public final class A {\n"
                + "    static void spare() {\n    }\n}\n");
        planted.put("11 nothing uses SPARE", HEAD + "public final class A {\n"
                + "    private static final int SPARE = 1;\n}\n");
        planted.put("12 an empty catch without a comment", body("try {\n    use();\n"
                + "} catch (IllegalStateException e) {\n}"));
        planted.put("12 the core catches Exception", body("try {\n    use();\n"
                + "} catch (Exception e) {\n    use();\n}"));
        return each(planted);
    }

    private Stream<DynamicTest> each(Map<String, String> planted) {
        return planted.entrySet().stream().map(plant -> DynamicTest.dynamicTest(
                plant.getKey(), () -> assertEquals(List.of(plant.getKey()),
                        check(plant.getValue(), List.of()))));
    }

    @Test
    void cleanFileHasNoFinding() throws IOException {
        assertEquals(List.of(), check(body("use();"), List.of()));
    }

    @Test
    void commentsDoNotMakeAFileTooLong() throws IOException {
        assertEquals(List.of(), check(body("use();") + "// A reason.\n".repeat(500), List.of()));
    }

    @Test
    void packageWithoutItsPageIsFound() throws IOException {
        PlantedViolation.write(scratch, Map.of("src/swarm/a/A.java", body("use();")));
        assertEquals(List.of("8 is missing"), rules(List.of()));
    }

    @Test
    void catchMayHaveOnlyAComment() throws IOException {
        String code = body("try {\n    use();\n} catch (IllegalStateException e) {\n"
                + "    // The caller tries again.\n}");
        assertEquals(List.of(), check(code, List.of()));
    }

    @Test
    void edgeMayCatchAllAndKeepNull() throws IOException {
        String code = body("try {\n    use();\n} catch (Exception e) {\n    String s = null;\n}");
        assertEquals(List.of(), check(code, List.of("edge swarm.a.A  is a thread's top")));
    }

    @Test
    void interfaceWithASimulatedTwinIsASeam() throws IOException {
        PlantedViolation.write(scratch,
                Map.of("test/swarm/a/Twin.java", "package swarm.a;\n\n/// It.\n"
                        + "record Twin() implements A.I {\n}\n"));
        assertEquals(List.of(), check(HEAD + "final class A {\n    interface I { }\n\n"
                + "    record R() implements I { }\n}\n", List.of()));
    }

    @Test
    void testsUseWindowsAlone() throws IOException {
        PlantedViolation.write(scratch,
                Map.of("test/swarm/a/Tested.java", "package swarm.a;\n\n/// It.\n"
                        + "final class Tested {\n    int both = A.window() + A.spare(1);\n}\n"));
        assertEquals(List.of("11 nothing uses spare"), check(HEAD + "final class A {\n"
                + "    static int window() {\n        return 1;\n    }\n\n"
                + "    static int spare(int a) {\n        return a;\n    }\n}\n", List.of()));
    }

    @Test
    void brokenSourceIsFound() throws IOException {
        assertEquals(1, check(body("int a = \"x\";"), List.of()).size());
    }

    /// A class without findings, whose one method has these statements.
    private static String body(String statements) {
        return HEAD + "public final class A {\n    static void use() {\n        use();\n"
                + statements + "\n    }\n}\n";
    }

    private List<String> check(String code, List<String> edges) throws IOException {
        PlantedViolation.write(scratch, Map.of("src/swarm/a/A.java", code,
                "src/swarm/a/package-info.java", "/// It.\npackage swarm.a;\n"));
        return rules(edges);
    }

    private List<String> rules(List<String> edges) throws IOException {
        return Tidy.check(scratch, Edges.parse(edges)).stream()
                .map(finding -> finding.rule() + " " + finding.text()).toList();
    }
}
