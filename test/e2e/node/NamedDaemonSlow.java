package e2e.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import swarm.cli.LabEnvironment;

/// A command acts on the daemon that it names, or refuses. All commands have the variables of the
/// usual daemon, which stand in for the defaults.
class NamedDaemonSlow {
    private Lab usual;
    private Lab trial;

    @BeforeEach void start() throws IOException {
        usual = Lab.ofProcesses().init();
        trial = Lab.ofProcesses().init();
    }

    @AfterEach void close() throws IOException {
        trial.close();
        usual.close();
    }

    @Test void commandsReachTheDaemonOfTheirDirectoryOrSocket() throws IOException {
        String state = trial.state().toString();
        assertEquals(trial.swarm("node", "ls", "-q").ok().text(),
                usual.swarm("-H", trial.host(), "node", "ls", "-q").ok().text());
        usual.swarm("leave", "--force", "--data-dir", state).ok();
        assertFalse(isManager(trial));
        assertTrue(isManager(usual));
        usual.swarm("--data-dir", state, "daemon", "--stop").ok();
        assertTrue(isManager(usual));
    }

    @Test void namesOfTwoDaemonsOrOfNoneAreRefused() throws IOException {
        String mistyped = trial.state() + "x";
        Path copy = Files.createDirectory(usual.dir().resolve("copy"));
        for (String file : List.of("lock", "options")) {
            Files.copy(usual.state().resolve(file), copy.resolve(file));
        }
        assertRefused("-H", trial.host(), "daemon", "--stop");
        assertRefused("--data-dir", trial.state().toString(), "-H", usual.host(), "leave", "-f");
        assertRefused("--data-dir", mistyped, "leave", "--force");
        assertRefused("--data-dir", mistyped, "init", "--force-new-cluster");
        assertRefused("--data-dir", mistyped, "stack", "rm", "shop");
        assertRefused("--data-dir", copy.toString(), "leave", "--force");
        assertEquals(1, LabEnvironment.run(Map.of("SWARM_HOST", usual.host(), "SWARM_DATA_DIR",
                mistyped), List.of("leave", "--force"), System::nanoTime).status());
        assertTrue(isManager(usual) && isManager(trial));
    }

    private void assertRefused(String... words) throws IOException {
        CommandResult result = usual.swarm(words);
        assertEquals(1, result.status(), result::toString);
        assertTrue(result.err().contains("its state directory is not"), result::toString);
    }

    private static boolean isManager(Lab lab) throws IOException {
        return lab.swarm("node", "ls").status() == 0;
    }
}
