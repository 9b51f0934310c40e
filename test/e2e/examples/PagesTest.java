package e2e.examples;

import static e2e.examples.Document.read;
import static e2e.examples.Document.section;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import run.TestPaths;
import swarm.core.model.Problem;

/// The kinds of problem, the messages and the tests that the pages name exist in the code.
class PagesTest {
    private static final Path ROOT = TestPaths.dir().getParent();

    @Test void manualListsEachKindOfProblemAndMarksAdvice() throws IOException {
        List<String> kinds = Stream.of(Problem.Kind.values()).map(kind -> kind.of(""))
                .map(problem -> problem.kind() + (problem.advice() ? " *" : "")).sorted().toList();
        String tables = section(read("man/swarm-problems.7.md"), "KINDS").replaceAll("[`\\\\]", "");
        assertEquals(kinds, find("(?m)^\\| ([a-z_ *]+) \\|", tables));
    }

    @Test void troubleshootingQuotesMessagesOfTheProgram() throws IOException {
        List<String> missing =
                find("“(.*?)”", section(read("man/swarm-guide.7.md"), "TROUBLESHOOTING"));
        for (Path file : sources("src")) {
            String joined = Files.readString(file).replaceAll("\"\\s+\\+ \"", "");
            missing.removeIf(joined::contains);
        }
        assertEquals(List.of(), missing);
    }

    @Test void promisesOfSecurityNameExistingTests() throws IOException {
        List<String> comments = find("<!-- (\\w+\\.\\w.*) -->", read("man/swarm-security.7.md"));
        assertTestsExist(find("(\\S+)", String.join(" ", comments)));
    }

    @Test void faultsNameExistingTests() throws IOException {
        assertTestsExist(find("(?m)^- `[a-z0-9.]*(\\S+)`$", read("test/FAULTS.md")));
    }

    /// Each name is a class without its package, and may continue with a dot and a method.
    private static void assertTestsExist(List<String> names) throws IOException {
        List<String> missing = new ArrayList<>(names);
        for (Path file : sources("test")) {
            String type = file.getFileName().toString().replace(".java", "");
            String text = Files.readString(file);
            missing.removeIf(name -> name.equals(type) || name.startsWith(type + ".")
                    && text.contains(" " + name.substring(type.length() + 1) + "("));
        }
        assertEquals(List.of(), missing);
    }

    /// Returns the first group of each match, sorted. There must be a match.
    private static List<String> find(String pattern, String text) {
        List<String> found = new ArrayList<>();
        Pattern.compile(pattern).matcher(text).results().forEach(one -> found.add(one.group(1)));
        assertFalse(found.isEmpty(), pattern);
        found.sort(null);
        return found;
    }

    private static List<Path> sources(String folder) throws IOException {
        try (Stream<Path> files = Files.walk(ROOT.resolve(folder))) {
            return files.filter(file -> file.toString().matches(".*\\.(java|sh)")).toList();
        }
    }
}
