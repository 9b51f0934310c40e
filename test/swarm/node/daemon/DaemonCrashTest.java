package swarm.node.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import run.TestPaths;

/// A bug in the main thread is logged before the log is closed.
class DaemonCrashTest {
    /// The command line never passes a flag without its value.
    @Test void bugDuringTheStartLeavesItsStackTrace() throws IOException {
        CommandResult crash = CommandResult.run(Lab.java(), "-XX:TieredStopAtLevel=1", "-cp",
                TestPaths.jar(), Daemon.class.getName(), "--host");
        assertEquals(1, crash.status());
        assertTrue(crash.err().contains("\tat swarm.node.daemon.Settings.of("), crash.err());
    }
}
