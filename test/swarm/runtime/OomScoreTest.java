package swarm.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.CommandResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The adjustments of the daemon and of its children. A file stands in for the kernel's, which
/// only a privileged process may lower.
class OomScoreTest {
    @ParameterizedTest
    @CsvSource({"0,-500,0", "200,-500,200", "-500,-500,0", "-900,-900,0"})
    void daemonIsProtectedAndItsChildrenAreNot(String inherited, String daemon, String child,
            @TempDir Path dir) throws IOException {
        Path file = Files.writeString(dir.resolve("score"), inherited + "\n");
        OomScore.protect(file);
        assertEquals(daemon, Files.readString(file).strip());

        Files.writeString(file, inherited + "\n");
        CommandResult.run("sh", "-c",
                OomScore.RESET.replace(OomScore.OWN.toString(), file.toString()) + "true").ok();
        assertEquals(child, Files.readString(file).strip());
    }
}
