package e2e.install;

import static e2e.install.BuildSlow.JAR;
import static e2e.install.BuildSlow.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.CommandResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.jar.JarFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import swarm.Program;

/// The build is reproducible.
class BuildSoak {
    @TempDir
    private Path scratch;

    @Test
    void sameSourcesGiveTheSameBytes() throws IOException {
        Path copy = scratch.resolve("elsewhere");
        Files.createDirectories(copy);
        CommandResult.run("cp", "-r", ROOT + "/Makefile", ROOT + "/src", ROOT + "/man",
                copy.toString()).ok();
        CommandResult.run(Map.of("TZ", "Asia/Tokyo", "LC_ALL", "C"),
                List.of("make", "-C", copy.toString())).ok();
        try (JarFile jar = new JarFile(copy.resolve("swarm.jar").toFile())) {
            assertEquals(Program.VERSION,
                    jar.getManifest().getMainAttributes().getValue("Implementation-Version"));
        }
        assertEquals(-1, Files.mismatch(Path.of(JAR), copy.resolve("swarm.jar")));
    }
}
