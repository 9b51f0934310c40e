package swarm.ca;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import run.TestPaths;

/// Reads the files of `test/golden/der`.
final class GoldenFiles {
    private GoldenFiles() {
    }

    static String text(String name) throws IOException {
        Path tests = TestPaths.dir();
        return Files.readString(tests.resolve("golden/der").resolve(name));
    }

    /// Returns the rows of a table. Columns are separated by bars; lines that
    /// begin with # are skipped.
    static List<List<String>> rows(String name) throws IOException {
        return text(name).lines().filter(line -> !line.startsWith("#"))
                .map(line -> List.of(line.split(" *\\| *", -1))).toList();
    }
}
