package swarm.cli.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import run.TestPaths;

/// The flags with which the installed script and `init` start a JVM.
class DaemonFlagsTest {
    private static final Path ROOT = TestPaths.dir().getParent();

    /// The later JDK is a script that prints its arguments, and passes them on with other names.
    @Test
    void installedScriptStartsAJdkThatHasDroppedItsFlags(@TempDir Path dir) throws IOException {
        CommandResult.run("make", "-C", ROOT.toString(), "-o", "swarm.jar", "install", "DESTDIR=/",
                "PREFIX=" + dir).ok();
        Files.writeString(dir.resolve("release"), "JAVA_VERSION=\"99\"\n");
        Path java = Files.writeString(dir.resolve("bin/java"), """
                #!/bin/sh
                echo "$@"
                exec '%s' $(echo "$@" | sed 's/Threshold/Gone/g; s/sun[.]nio/gone/')
                """.formatted(Lab.java()));
        assertTrue(java.toFile().setExecutable(true));
        Map<String, String> later = Map.of("JAVA_HOME", dir.toString(),
                "SWARM_HOST", "unix://" + dir + "/none");

        CommandResult daemon =
                CommandResult.run(later, List.of(dir + "/bin/swarm", "daemon", "--help")).ok();
        assertTrue(daemon.out().startsWith(String.join(" ", JvmFlags.DAEMON)), daemon.out());
        CommandResult command = CommandResult.run(later, List.of(dir + "/bin/swarm", "node", "ls"));
        assertTrue(command.err().contains(dir + "/none"), command.err());
    }

    /// The JVM would ignore a mistyped flag.
    @Test
    void thisJdkKnowsTheFlags() throws IOException {
        String known = settings();
        List<String> unknown = JvmFlags.DAEMON.stream().filter(flag -> flag.startsWith("-XX:"))
                .map(flag -> flag.replaceAll("^-XX:[+-]?|=.*", ""))
                .filter(name -> !known.contains(" " + name + " ")).toList();
        assertEquals(List.of(), unknown);
    }

    @Test
    void largeHostKeepsCompressedPointers() throws IOException {
        assertTrue(settings().contains(" UseCompressedOops = true "));
    }

    /// Returns all settings of a daemon's JVM on a large host.
    private static String settings() throws IOException {
        List<String> command = new ArrayList<>(List.of(Lab.java()));
        command.addAll(JvmFlags.DAEMON);
        command.addAll(List.of("-XX:MaxRAM=128g", "-XX:+PrintFlagsFinal", "-version"));
        return CommandResult.run(Map.of(), command).ok().out().replaceAll(" +", " ");
    }
}
