package e2e.cli;

import static e2e.cli.BackupFileSlow.OPENED;
import static e2e.cli.BackupFileSlow.assertHas;
import static e2e.cli.BackupFileSlow.lab;
import static e2e.cli.BackupFileSlow.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import run.TestPaths;

/// How `swarm backup` and `swarm restore` treat pipes, terminals and old passphrases, with the
/// daemon of `BackupFileSlow`.
class BackupFileSoak {
    @BeforeAll static void start() throws IOException {
        BackupFileSlow.start();
    }

    @AfterAll static void close() throws IOException {
        BackupFileSlow.close();
    }

    @Test
    void weakenedPassphraseOfTheThirdReleaseIsNamed() throws IOException {
        String output = run("echo пароль | LC_ALL=C.UTF-8 swarm restore '" + TestPaths.dir()
                + "/golden/state/023258c-passphrases/ascii-locale.backup'");
        assertHas("with a weakened passphrase", output);
        assertHas(OPENED, output);
    }

    @Test
    void dashIsStandardOutputAndInput() throws IOException {
        List<String> lines = run("""
                (echo pass; echo pass | swarm backup -) | swarm restore -
                echo pass | swarm backup - >/dev/full; echo status $?; ls
                """).lines().toList();
        assertEquals(4, lines.size(), lines.toString());
        assertHas(OPENED, lines.get(1));
        assertHas("cannot write the backup to standard output: No space left", lines.get(2));
        assertEquals("status 1", lines.get(3));
    }

    /// `script` provides the terminal. Each line is typed when its prompt is shown.
    @Test
    void terminalIsAskedWithoutEchoWhileTheBackupIsPiped() throws IOException {
        String swarm = "'" + Lab.java() + "' -XX:TieredStopAtLevel=1 -jar '"
                + TestPaths.jar() + "' -H " + lab.host();
        Path file = lab.dir().resolve("typed");
        Path screen = lab.dir().resolve("screen");
        Process terminal = new ProcessBuilder("script", "-qfc", "export LC_ALL=C; " + swarm
                + " backup - >" + file + "; " + swarm + " restore - <" + file + "; stty -a",
                "/dev/null").redirectOutput(screen.toFile()).start();
        try {
            for (String prompt : List.of("backup: ", "Again: ", "unlock key: ")) {
                Lab.await(prompt, () -> Files.readString(screen).endsWith(prompt));
                terminal.getOutputStream().write("пароль\n".getBytes(StandardCharsets.UTF_8));
                terminal.getOutputStream().flush();
            }
            assertTrue(CommandResult.await(terminal, Lab.PATIENCE_S));
        } finally {
            terminal.destroyForcibly();
        }
        String shown = Files.readString(screen);
        assertHas(OPENED, shown);
        assertHas(" echo ", shown);
        assertFalse(shown.contains("пароль") || shown.contains("weakened"), shown);
    }
}
