package swarm.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A daemon has the same JVM, whether the installed script or `init` starts it.
class DaemonFlagsTest {
    @Test
    void scriptHasTheFlagsOfTheLauncher() throws IOException {
        String script = Files.readString(
                Path.of(System.getProperty("test.dir"), "../src/install/swarm.sh"));
        String flags = script.substring(script.indexOf("daemon) flags=")).split("'")[1];
        assertEquals(DaemonLauncher.JVM_FLAGS, List.of(flags.split("\\s+")));
    }
}
