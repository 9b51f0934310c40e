package swarm.io.disk;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The checks of a state directory, and the message of every refusal.
class StateDirTest {
    @TempDir Path temporary;
    private Path root;

    @BeforeEach void name() {
        root = temporary.resolve("deep/state");
    }

    private String refusal() {
        String sentence = assertThrows(IOException.class, () -> StateDir.open(root)).getMessage();
        assertTrue(sentence.contains(root.toString()), sentence);
        assertTrue(sentence.indexOf('\n') < 0, sentence);
        return sentence;
    }

    private static String permissions(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }

    @Test void directoryIsCreatedForItsOwnerOnly() throws IOException {
        try (StateDir state = StateDir.open(root)) {
            state.log();
            state.dataKey(new Random(1));
            assertEquals("rwx------", permissions(root));
            assertEquals("rwx------", permissions(root.resolve("raft")));
            assertEquals("rw-------", permissions(root.resolve("data.key")));
            assertEquals("rw-------", permissions(root.resolve("lock")));
        }
    }

    @Test void openDirectoryIsClosedToOthers() throws IOException {
        Files.createDirectories(root);
        Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwxr-xr-x"));
        StateDir.open(root).close();
        assertEquals("rwx------", permissions(root));
    }

    @Test void secondDaemonIsRefusedWithTheProcessOfTheFirst() throws IOException {
        try (StateDir first = StateDir.open(root)) {
            assertTrue(first.files().read("format").isPresent());
            assertTrue(refusal().endsWith("process " + ProcessHandle.current().pid()));
        }
        StateDir.open(root).close();
    }

    @Test void otherFormatIsRefusedByName() throws IOException {
        try (StateDir state = StateDir.open(root)) {
            state.files().replace("format", "swarm-state 2\n".getBytes());
        }
        assertTrue(refusal().contains("\"swarm-state 2\""));
        assertTrue(refusal().contains("\"swarm-state 2\""), "and the lock was given back");
    }

    @Test void someoneElsesFilesAreNotTouched() throws IOException {
        Files.createDirectories(root);
        Files.writeString(root.resolve("letters.txt"), "dear");
        assertTrue(refusal().contains("letters.txt"));
        assertEquals("dear", Files.readString(root.resolve("letters.txt")));
    }

    @Test void logOfAStartingDaemonIsNotAForeignFile() throws IOException {
        Files.createDirectories(root);
        Files.writeString(root.resolve(StateDir.LOG_FILE), "");
        StateDir.open(root).close();
    }

    @Test void fileInTheWayIsRefused() throws IOException {
        Files.createDirectories(root.getParent());
        Files.writeString(root, "");
        assertTrue(refusal().contains("not a directory"));
    }

    @Test void dataKeyOfAnExistingLogIsNotReplaced() throws IOException {
        try (StateDir state = StateDir.open(root)) {
            byte[] key = state.dataKey(new Random(1));
            assertArrayEquals(key, state.dataKey(new Random(2)));
            state.log().create("log-0000000000000001").close();
            state.files().remove("data.key");
            assertThrows(CorruptLogException.class, () -> state.dataKey(new Random(3)));
            state.files().replace("data.key", new byte[5]);
            assertThrows(CorruptLogException.class, () -> state.dataKey(new Random(3)));
        }
    }

    @Test void wipeKeepsFilesOfARunningDaemon() throws IOException {
        try (StateDir state = StateDir.open(root)) {
            writeFiles(state);
            state.wipe();
            assertEquals(List.of("format", "lock", "swarm.log", "tasks"), names());
            assertEquals(Optional.empty(), state.files().read("data.key"));
        }
    }

    @Test void unknownFilesAreNeverDeleted() throws IOException {
        try (StateDir state = StateDir.open(root)) {
            writeFiles(state);
            Files.writeString(state.path("notes.txt"), "mine");
            state.wipe();
            assertEquals(List.of("format", "lock", "notes.txt", "swarm.log", "tasks"), names());
        }
    }

    @Test void interruptedWipeIsFinishedByTheNextStart() throws IOException {
        try (StateDir state = StateDir.open(root)) {
            writeFiles(state);
            state.files().replace("leaving", new byte[0]);
        }
        StateDir.open(root).close();
        assertEquals(List.of("format", "lock", "swarm.log", "tasks"), names());
    }

    @Test void stateOfARemovedNodeOutlastsAWipe() throws IOException {
        try (StateDir state = StateDir.open(root)) {
            writeFiles(state);
            byte[] key = state.dataKey(new Random(2));
            state.setAside();
            state.wipe();
            assertEquals(List.of("format", "lock", "removed", "swarm.log", "tasks"), names());
            assertArrayEquals(key, Files.readAllBytes(state.path("removed/data.key")));
            assertTrue(Files.exists(state.path("removed/raft/log-0000000000000001")));
            state.deleteRemoved();
            assertEquals(List.of("format", "lock", "swarm.log", "tasks"), names());
        }
    }

    @Test void keyOfARemovedNodeIsSetAsideAndStaysLocked() throws IOException {
        try (StateDir state = StateDir.open(root)) {
            for (String file : List.of("node.key", "locked.keys")) {
                state.dataKey(new Random(1));
                state.files().replace(StateDir.NODE_KEY, "-----BEGIN".getBytes());
                state.files().lock().follow(Optional.of(new byte[32])
                        .filter(_ -> file.equals("locked.keys")), new Random(2));
                state.setAside();
                assertEquals(Optional.empty(), state.files().read(StateDir.NODE_KEY));
                assertTrue(Files.exists(state.path("removed/" + file)));
            }
            assertFalse(Files.exists(state.path("removed/node.key")));
        }
    }

    @Test void interruptedMoveOfTheOldStateLosesNothing() throws IOException {
        try (StateDir state = StateDir.open(root)) {
            writeFiles(state);
            state.setAside();
            Files.move(state.path("removed/raft"), state.path("raft"));
            state.files().replace("leaving", "removed".getBytes());
        }
        StateDir.open(root).close();
        assertEquals(List.of("format", "lock", "removed", "swarm.log", "tasks"), names());
        assertTrue(Files.exists(root.resolve("removed/raft/log-0000000000000001")));
        assertTrue(Files.exists(root.resolve("removed/node.json")));
    }

    private void writeFiles(StateDir state) throws IOException {
        state.dataKey(new Random(1));
        state.log().create("log-0000000000000001").close();
        state.files().replace(StateDir.NODE, new byte[3]);
        Files.writeString(state.path("agent.json.tmp"), "");
        Files.createDirectories(state.path(StateDir.TASKS).resolve("abc/def"));
        Files.writeString(state.path(StateDir.TASKS).resolve("abc/def/pid"), "1");
        Files.writeString(state.path(StateDir.LOG_FILE), "");
    }

    private List<String> names() throws IOException {
        try (Stream<Path> there = Files.list(root)) {
            return there.map(path -> path.getFileName().toString()).sorted().toList();
        }
    }
}
