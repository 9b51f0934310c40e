package swarm.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import run.TestPaths;
import swarm.Program;
import swarm.core.api.SystemInfo;
import swarm.json.Json;

/// The command, the API and the manual show the same version. `e2e.install.BuildSlow` checks the
/// jar.
class VersionTest {
    @Test
    void commandShowsIt() {
        ScriptedEnvironment world = new ScriptedEnvironment("world.json");
        assertEquals(0, world.run("version"));
        assertEquals("swarm version " + Program.VERSION + "\n",
                ScriptedEnvironment.text(world.out));
    }

    @Test
    void apiShowsIt() {
        assertEquals(Program.VERSION,
                SystemInfo.version(Json.obj()).arr("Components").getLast().asObj().str("Version"));
    }

    @Test
    void pagesShowIt() throws IOException {
        Path tests = TestPaths.dir();
        String page = Files.readString(tests.resolveSibling("man/swarm.1.md"));
        assertEquals(List.of(Program.VERSION), Pattern.compile("swarm (\\d[\\d.]*\\d)")
                .matcher(page).results().map(found -> found.group(1)).distinct().toList());
        assertTrue(Files.readString(tests.resolveSibling("README.md"))
                .contains("This is swarm " + Program.VERSION + ","));
    }
}
