package e2e.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// How `swarm backup` and `swarm restore` treat locales and special files. The one daemon is in a
/// swarm, so it refuses each backup that the command has opened.
class BackupFileSlow {
    static final String OPENED = "already part of a swarm";
    private static final String WRONG = "this is not the passphrase";

    static Lab lab;

    @BeforeAll static void start() throws IOException {
        lab = Lab.ofProcesses();
        lab.start().init();
    }

    @AfterAll static void close() throws IOException {
        lab.close();
    }

    /// Runs a script in a new directory, without a locale, and returns all of its output. The
    /// script is read from a file, because this JVM encodes arguments by its own locale.
    static String run(String script) throws IOException {
        Path dir = Files.createTempDirectory(lab.dir(), "run");
        Path file = Files.writeString(dir.resolveSibling("script"), script);
        return lab.shell("cd " + dir + "; export LC_ALL=C; set +e; . " + file + " 2>&1").out();
    }

    static void assertHas(String text, String output) {
        assertTrue(output.contains(text), output);
    }

    @Test
    void passphraseDoesNotDependOnTheLocale() throws IOException {
        List<String> lines = run("""
                echo парольй | swarm backup file
                echo приветы | swarm restore file
                export LC_ALL=C.UTF-8
                printf 'парольи\\314\\206\\r\\n' | swarm restore file
                """).lines().toList();
        assertEquals(3, lines.size(), lines.toString());
        assertHas(WRONG, lines.get(1));
        assertHas(OPENED, lines.get(2));
    }

    @Test
    void onlyARegularFileOfThatNameIsReplaced() throws IOException {
        assertEquals("""
                The state of the swarm is in file, sealed with the passphrase.
                cannot write the backup to link: it is a symbolic link; %1$s
                cannot write the backup to fifo: it is not a regular file; %1$s
                cannot restore the swarm: /dev/zero is not a backup
                precious
                fifo p
                file f
                file.tmp l
                link l
                other f
                """.formatted("name a regular file, or `-` for standard output"), run("""
                echo precious >other; ln -s other file.tmp; ln -s other link; ln other file
                mkfifo fifo
                for name in file link fifo; do echo pass | swarm backup $name; done
                swarm restore /dev/zero
                cat other; find . -mindepth 1 -printf '%f %y\\n' | sort
                """));
    }
}
