package e2e.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import run.TestPaths;

/// `examples/Minimal.java` stays small and compiles against the jar, and the tour's table leads
/// from its methods to methods that exist. `MinimalSlow` runs it.
class MinimalTest {
    static final Path ROOT = TestPaths.dir().getParent();
    private static final Path SOURCE = ROOT.resolve("examples/Minimal.java");
    private static final int LINES_MAX = 500;

    @Test void fitsIntoFiveHundredLinesWithItsComments() throws IOException {
        int lines = Files.readAllLines(SOURCE).size();
        assertTrue(lines <= LINES_MAX, "lines: " + lines);
    }

    @Test void compilesWithoutWarnings(@TempDir Path classes) {
        compile(classes);
    }

    /// The second column has `method`, of the example, and the third [Class.method](file).
    @Test void tourLeadsFromItsMethodsToRealOnes() throws IOException {
        String table = Files.readString(ROOT.resolve("src/README.md"))
                .split("## From the small swarm to the real one")[1].split("\n## ")[0];
        List<String> missing = new ArrayList<>();
        List<String[]> rows = table.lines().filter(line -> line.contains("](swarm/"))
                .map(line -> line.split("\\|")).toList();
        for (String[] row : rows) {
            for (var name : Pattern.compile("`(\\w+)`").matcher(row[2]).results().toList()) {
                missing.addAll(lacking(SOURCE, name.group(1)).toList());
            }
            for (var link : Pattern.compile("\\[\\w+[.]?(\\w*)]\\((.*?)\\)").matcher(row[3])
                    .results().toList()) {
                missing.addAll(lacking(ROOT.resolve("src/" + link.group(2)), link.group(1))
                        .toList());
            }
        }
        assertEquals(List.of(), missing);
        assertTrue(rows.size() >= 10, "rows: " + rows.size());
    }

    private static Stream<String> lacking(Path file, String method) throws IOException {
        return Files.readString(file).contains(method.isEmpty() ? "" : " " + method + "(")
                ? Stream.empty() : Stream.of(file.getFileName() + " " + method);
    }

    static void compile(Path classes) {
        ByteArrayOutputStream messages = new ByteArrayOutputStream();
        int status = ToolProvider.getSystemJavaCompiler().run(null, messages, messages,
                "-Xlint:all", "-Werror", "-proc:none", "-cp", TestPaths.jar(),
                "-d", classes.toString(), SOURCE.toString());
        assertEquals(0, status, messages.toString(StandardCharsets.UTF_8));
    }
}
