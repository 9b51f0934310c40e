package sim;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import run.TestPaths;

/// Checks that the lines which planted bugs replace are still in the sources. A change of such a
/// line thus fails here, and not only when the bug is planted.
class MutantsTest {
    @Test
    void everyPlantedBugMatchesTheSourceAndHasATest() throws IOException {
        Path tests = TestPaths.dir();
        List<Mutants.Mutant> all = Mutants.all(tests);
        assertFalse(all.isEmpty());
        for (Mutants.Mutant each : all) {
            for (String name : Detector.classes(each.detector())) {
                String source = Files.readString(tests.resolve(name.replace('.', '/') + ".java"));
                String[] method = each.detector().split("[#(]");
                assertTrue(method.length == 1 || source.contains(" " + method[1] + "("),
                        each.detector());
            }
        }
    }
}
