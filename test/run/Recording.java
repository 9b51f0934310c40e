package run;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Compares a recording, which is a file below `test/golden`, with the present output of
/// the program. A difference fails the test and writes the new text below
/// `build/recorded`, for `make accept`.
public final class Recording {
    private static final Path TESTS = TestPaths.dir();
    private static final Path CHANGED = TESTS.resolveSibling("build").resolve("recorded");

    private Recording() { }

    /// Fails unless `now` is the text of the recording.
    public static void assertSame(String name, String now) throws IOException {
        Path changed = CHANGED.resolve(name);
        String recorded = Files.readString(TESTS.resolve("golden").resolve(name));
        if (recorded.equals(now)) {
            Files.deleteIfExists(changed);
        } else {
            Files.createDirectories(changed.getParent());
            Files.writeString(changed, now);
        }
        assertEquals(recorded, now, name + " has changed; `make accept` shows how");
    }
}
