package run;

import java.nio.file.Files;
import java.nio.file.Path;

/// The absolute paths that tests need. The Makefile gives them as system properties. Without
/// these, as in an IDE, the working directory must be in the tree.
public final class TestPaths {
    private TestPaths() { }

    /// Returns the folder `test`.
    public static Path dir() {
        String named = System.getProperty("test.dir", "");
        return named.isEmpty() ? findTop().resolve("test") : Path.of(named);
    }

    /// Returns the jar that real daemons run, as a word of a command.
    public static String jar() {
        String named = System.getProperty("swarm.jar", "");
        return named.isEmpty() ? dir().resolveSibling("swarm.jar").toString() : named;
    }

    private static Path findTop() {
        for (Path dir = Path.of("").toAbsolutePath(); dir != null; dir = dir.getParent()) {
            if (Files.isDirectory(dir.resolve("test/golden"))) {
                return dir;
            }
        }
        throw new IllegalStateException("cannot find the folder test; run the tests in the tree");
    }
}
