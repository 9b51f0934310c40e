package tidy;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import run.TestPaths;

/// The tree has no findings. The check compiles all sources and tests once more, which takes too
/// long for `make test`.
class TidySlow {
    @Test
    void treeIsTidy() throws IOException {
        Path root = TestPaths.dir().getParent();
        PurityTest.assertNone(
                Tidy.check(root, Edges.read(root.resolve("test/tidy/edges.txt"))));
    }
}
