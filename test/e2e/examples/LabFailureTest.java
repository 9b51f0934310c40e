package e2e.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import run.TestPaths;

/// What `make lab` leaves when it cannot start. Its Java is a script that logs a line and fails.
class LabFailureTest {
    private static final Path ROOT = TestPaths.dir().getParent();

    @Test
    void labThatFailsIsRemovedAndKeepsItsLogs(@TempDir Path dir) throws IOException {
        Path java = Files.writeString(dir.resolve("java"), """
                #!/bin/sh
                [ -n "$SWARM_DATA_DIR" ] && mkdir "$SWARM_DATA_DIR" || exit 1
                echo why > "$SWARM_DATA_DIR/swarm.log"
                exit 3
                """);
        assertTrue(java.toFile().setExecutable(true));
        CommandResult up = CommandResult.run(Map.of("JAVA", java.toString(), "SWARM_DATA_DIR", "",
                "SWARM_LAB", dir + "/lab", "DOCKER_HOST", "unix://" + dir + "/none"),
                List.of("sh", ROOT + "/examples/lab.sh", "up"));
        assertEquals(3, up.status(), up.err());
        Path kept = Path.of(up.err().replaceFirst("(?s).* are kept in (\\S+).*", "$1"));
        assertEquals("why\n", Files.readString(kept.resolve("node1.log")));
        assertFalse(Files.exists(dir.resolve("lab")));
    }

    @Test
    void labOfAnImpossibleSizeIsRefused(@TempDir Path dir) throws IOException {
        for (String size : List.of("0 0", "3", "3 18", "3 x", "08 1", "3 2 1", "--demo")) {
            CommandResult up = CommandResult.run(Map.of("JAVA", "false", "SWARM_LAB", dir + "/lab"),
                    List.of("sh", "-c", "sh \"$0\" up " + size, ROOT + "/examples/lab.sh"));
            assertTrue(up.status() == 1 && up.err().startsWith("usage: "), size + ": " + up.err());
            assertFalse(Files.exists(dir.resolve("lab")));
        }
    }
}
