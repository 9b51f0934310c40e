package swarm.node.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import swarm.io.disk.StateDir;
import swarm.json.JsonView;
import swarm.json.RecordCodec;
import swarm.node.membership.Origin;

/// The engine and the name with which a daemon starts again.
class SavedOptionsTest {
    @TempDir
    private Path state;

    @BeforeEach void joinWithBothOptions() throws IOException {
        start(false, "--engine", "process", "--hostname", "one");
        Files.createFile(state.resolve(StateDir.NODE));
    }

    @Test void memberKeepsEachOptionUntilItGetsAnother() throws IOException {
        assertEquals("process one", start(false));
        assertEquals("docker one", start(false, "--engine", "docker"));
        assertEquals("docker one", start(false));
    }

    @Test void optionsDoNotReturnWithTheNextMembership() throws IOException {
        Files.delete(state.resolve(StateDir.NODE));
        assertEquals("docker host", start(false));
        Files.createFile(state.resolve(StateDir.NODE));
        assertEquals("docker host", start(false));
    }

    @Test void optionThatIsRemovedFromAUnitEnds() throws IOException {
        assertEquals("process two", start(true, "--hostname", "two"));
        assertEquals("process host", start(true));
    }

    @Test void copyHasTheNameOfItsOwnHost() throws IOException {
        Files.write(state.resolve(StateDir.ORIGIN),
                RecordCodec.toBytes(new Origin("other", 1, "one", List.of()), JsonView.LOG));
        assertEquals("process host", start(false));
    }

    @Test void oneFileHasAllOptionsWithAbsolutePaths() throws IOException {
        try (StateDir dir = StateDir.open(state)) {
            Settings given = Settings.of(List.of("--host", "unix:///s", "--data-dir", "d"));
            new SavedOptions(dir, given).save(Map.of("DOCKER_HOST", "tcp://e:1", "HOME", "/root"));
        }
        assertEquals(List.of("PID=" + ProcessHandle.current().pid(), "DOCKER_HOST=tcp://e:1",
                "SWARM_DATA_DIR=" + Path.of("d").toAbsolutePath(), "SWARM_HOST=unix:///s"),
                Files.readAllLines(state.resolve(StateDir.OPTIONS)));
    }

    /// Returns the engine and the name.
    private String start(boolean inUnit, String... flags) throws IOException {
        List<String> words = new ArrayList<>(List.of(flags));
        words.addAll(List.of("--host", "unix:///unused", "--data-dir", state.toString()));
        try (StateDir dir = StateDir.open(state)) {
            SavedOptions options = new SavedOptions(dir, Settings.of(words));
            options.save(inUnit ? Map.of("NOTIFY_SOCKET", "/unused") : Map.of());
            return options.engine() + " " + options.hostname().orElse("host");
        }
    }
}
