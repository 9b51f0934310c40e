package tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The fault numbers in the manual. Each fault is described once, the tests that it names exist,
/// and every fault number in the sources and of a planted bug is described.
class FaultsTest {
    private static final Path ROOT = Path.of(System.getProperty("test.dir")).getParent();
    private static final List<String> PAGES = List.of("man/swarm-raft.7", "man/swarm-faults.7");
    private static final Pattern NUMBER = Pattern.compile("\\bF\\d\\d\\b");
    private static final Pattern TEST =
            Pattern.compile("(?m)^\\.I ([a-z0-9.]+)\\.([A-Z]\\w+)(?:\\.(\\w+))?$");
    private static final Pattern PLANTED = Pattern.compile("[^(]+ \\(F\\d\\d(, F\\d\\d)*\\)");

    @Test
    void everyFaultIsListedOnceWithItsTest() throws IOException {
        List<String> wrong = new ArrayList<>();
        TreeSet<String> seen = new TreeSet<>();
        for (String fault : faults()) {
            boolean proof = TEST.matcher(fault).find() || fault.contains("It cannot: ");
            if (!seen.add(number(fault)) || !proof) {
                wrong.add(fault);
            }
        }
        assertEquals(List.of(), wrong);
    }

    @Test
    void everyTestThatIsNamedExists() throws IOException {
        String files = String.join("\n", sources("test").map(Path::toString).toList());
        List<String> missing = new ArrayList<>();
        for (String fault : faults()) {
            for (MatchResult test : TEST.matcher(fault).results().toList()) {
                String folder = test.group(1).replace('.', '/');
                MatchResult file = Pattern.compile("(?m)^.*/" + folder + "/" + test.group(2)
                        + "\\.java$").matcher(files).results().findFirst().orElse(null);
                if (file == null || test.group(3) != null && !Files.readString(
                        Path.of(file.group())).contains("void " + test.group(3) + "(")) {
                    missing.add(number(fault) + ": " + test.group());
                }
            }
        }
        assertEquals(List.of(), missing);
    }

    /// `make mutants NAME=F01` finds the bugs of a fault by the numbers at the end of their names.
    @Test
    void plantedBugsEndWithFaultsThatAreDescribed() throws IOException {
        List<String> known = faults().stream().map(FaultsTest::number).toList();
        List<String> numbered = new ArrayList<>();
        for (String block : read("test/sim/mutants.txt").split("\n\n")) {
            block.lines().filter(line -> !line.startsWith("#") && !line.isEmpty()).limit(1)
                    .filter(name -> name.matches(".*\\bF\\d.*")).forEach(numbered::add);
        }
        assertFalse(numbered.isEmpty());
        for (String name : numbered) {
            assertTrue(PLANTED.matcher(name).matches(), name);
            NUMBER.matcher(name).results()
                    .forEach(fault -> assertTrue(known.contains(fault.group()), name));
        }
    }

    @Test
    void everyNumberInTheSourcesIsOneOfThese() throws IOException {
        List<String> known = faults().stream().map(FaultsTest::number).toList();
        List<String> unknown = new ArrayList<>();
        for (Path file : Stream.concat(sources("src"), sources("test")).toList()) {
            NUMBER.matcher(Files.readString(file)).results().map(MatchResult::group)
                    .filter(number -> !known.contains(number))
                    .forEach(number -> unknown.add(file + ": " + number));
        }
        assertEquals(List.of(), unknown);
    }

    /// The paragraphs of the pages that begin with a fault number.
    private static List<String> faults() throws IOException {
        List<String> faults = new ArrayList<>();
        for (String page : PAGES) {
            Arrays.stream(read(page).split("(?m)^\\.(TP|SH.*)\n"))
                    .filter(paragraph -> paragraph.matches("(?s)\\.B F\\d\\d\n.*"))
                    .forEach(faults::add);
        }
        return faults;
    }

    private static String number(String fault) {
        return fault.substring(3, 6);
    }

    private static Stream<Path> sources(String folder) throws IOException {
        return Files.walk(ROOT.resolve(folder)).filter(file -> file.toString().endsWith(".java"));
    }

    private static String read(String file) throws IOException {
        return Files.readString(ROOT.resolve(file));
    }
}
