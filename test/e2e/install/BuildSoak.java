package e2e.install;

import static e2e.install.BuildSlow.JAR;
import static e2e.install.BuildSlow.ROOT;
import static e2e.install.BuildSlow.make;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.jar.JarFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import swarm.Program;

/// The build is reproducible, and the installation makes class caches.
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

    @Test
    void installedLauncherRunsAndUninstallRemovesEverything() throws IOException {
        make("install", "PREFIX=" + scratch);
        CommandResult result = CommandResult.run(scratch + "/bin/swarm", "--version").ok();
        assertTrue(result.out().startsWith("swarm version "), result.out());
        assertTrue(Files.exists(scratch.resolve("lib/swarm/swarm.aot")));
        assertTrue(Files.exists(scratch.resolve("lib/swarm/daemon.aot")));
        assertEquals("", result.err());
        assertTrue(usesCache());
        Path jar = scratch.resolve("lib/swarm/swarm.jar");
        Instant installed = Files.getLastModifiedTime(jar).toInstant();
        for (int days : List.of(-1, 1)) {
            Files.setLastModifiedTime(jar, FileTime.from(installed.plus(Duration.ofDays(days))));
            assertFalse(usesCache(), "a jar that was replaced runs with the old classes");
        }
        assertTrue(Files.readString(scratch.resolve("lib/systemd/system/swarm.service"))
                .contains("ExecStart=" + scratch + "/bin/swarm daemon\n"));
        make("uninstall", "PREFIX=" + scratch);
        assertEquals("", CommandResult.run("find", scratch.toString(), "-type", "f").text());
    }

    /// Whether the installed launcher gives Java a class cache.
    private boolean usesCache() throws IOException {
        return CommandResult.run("sh", "-x", scratch + "/bin/swarm", "--version").ok().err()
                .contains("-XX:AOTCache=");
    }

    @Test
    void interruptedInstallationLeavesNoDaemon() throws IOException {
        Files.copy(Path.of(JAR), scratch.resolve("swarm.jar"));
        CommandResult.run(Map.of("TMPDIR", scratch.toString()), List.of("sh", "-c", """
                sh "$1/src/install/cache.sh" "$2" "$TMPDIR" &
                until [ -S "$(echo "$TMPDIR"/*/1.sock)" ]; do sleep 0.1; done
                kill $!
                """, "sh", ROOT.toString(), Lab.java())).ok();
        Lab.await("the daemon has stopped", () -> ProcessHandle.allProcesses().noneMatch(process ->
                process.info().commandLine().orElse("").contains(scratch.toString())));
    }
}
