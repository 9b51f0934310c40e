package swarm.io.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import swarm.core.engine.Container;

/// The sweep of secrets deletes the directories of ended containers, and nothing else.
class TmpfsFilesTest {
    /// The prefix that every release derives from `/var/lib/swarm`.
    private static final String OURS = "swarm-dbbf8ceb-f6c7-397e-802e-02a37fa2b730~";

    private final Path memory;
    private final Path outside;
    private final TmpfsFiles files;

    TmpfsFilesTest(@TempDir Path memory, @TempDir Path other) throws IOException {
        this.memory = memory;
        this.outside = Files.createFile(other.resolve("file"));
        this.files = new TmpfsFiles(Path.of("/var/lib/swarm"), List.of(memory));
    }

    private Path directory(String name) throws IOException {
        return Files.createDirectory(memory.resolve(OURS + name));
    }

    private void sweep(Container... containers) throws IOException {
        TmpfsFiles.sweep(files.old(FileAccess.SAME), List.of(containers));
    }

    @Test
    void secretsAreKeptUntilTheirContainerEnds() throws IOException {
        Path dir = directory("web.1.a~1234");
        Path secret = Files.createFile(dir.resolve("key"));
        sweep(new Container("id", "web.1.a", new TreeMap<>(), Container.State.RUNNING, 1, 0, false,
                "", Optional.empty(), List.of()));
        assertTrue(Files.exists(secret));
        sweep();
        assertFalse(Files.exists(dir));
    }

    private void sweep(Container.State state) throws IOException {
        TmpfsFiles.sweep(files.old(FileAccess.SAME), List.of(new Container("id", "web.1.a",
                new TreeMap<>(), state, 1, 0, false, "", Optional.empty(), List.of())));
    }

    /// The engine would start the container again with any file in the secret's place.
    @Test
    void noFileStaysOnceItsContainerHasEnded() throws IOException {
        Path dir = directory("web.1.a~1234");
        Path secret = Files.writeString(dir.resolve("key"), "word");
        sweep(Container.State.CREATED);
        sweep(Container.State.RUNNING);
        assertEquals("word", Files.readString(secret));
        sweep(Container.State.EXITED);
        assertFalse(Files.exists(dir));
    }

    @Test
    void linksAreNotFollowed() throws IOException {
        Files.createSymbolicLink(memory.resolve(OURS + "a~1"), outside.getParent());
        Path dir = directory("b~1");
        Files.createSymbolicLink(dir.resolve("link"), outside.getParent());
        sweep();
        files.delete("a");
        assertTrue(Files.exists(outside));
        assertFalse(Files.exists(dir));
    }

    @Test
    void linkThatReplacesAListedDirectoryIsNotFollowed() throws IOException {
        Path dir = directory("a~1");
        List<Path> old = files.old(FileAccess.SAME);
        Files.delete(dir);
        Files.createSymbolicLink(dir, outside.getParent());
        TmpfsFiles.sweep(old, List.of());
        assertTrue(Files.exists(outside));
    }

    /// Moves the directory once its first file is gone, and leaves a link to files of equal names.
    @Test
    void linkThatReplacesADirectoryDuringTheWalkIsNotFollowed() throws Exception {
        Path inner = Files.createDirectory(directory("a~1").resolve("inner"));
        int count = 3_000;
        for (int i = 0; i < count; i++) {
            Files.createLink(inner.resolve("" + i), outside);
            Files.createLink(outside.resolveSibling("" + i), outside);
        }
        Path first = inner.resolve(inner.toFile().list()[0]);
        Path link = Files.createSymbolicLink(memory.resolve("link"), outside.getParent());
        Thread swap = Thread.ofPlatform().daemon().start(() -> {
            while (Files.exists(first)) {
                Thread.onSpinWait();
            }
            inner.toFile().renameTo(memory.resolve("moved").toFile());
            link.toFile().renameTo(inner.toFile());
        });
        sweep();
        swap.join(60_000);
        assertEquals(count + 1, outside.getParent().toFile().list().length);
    }

    @Test
    void oddEntriesDoNotStopTheSweep() throws IOException {
        for (String name : List.of("", "~", "\n", "a~1")) {
            directory(name);
        }
        Files.createFile(memory.resolve(OURS + "file~1"));
        sweep();
        assertEquals(List.of(OURS + "file~1"), List.of(memory.toFile().list()));
    }

    @Test
    void treeThatIsDeeperThanAnyPathIsDeleted() throws IOException {
        Path dir = directory("a~1");
        for (int i = 0; i < 500; i++) {
            Path outer = Files.createDirectory(memory.resolve("outer"));
            Files.move(dir, outer.resolve("a-level-of-the-tree"));
            Files.move(outer, dir);
        }
        sweep();
        assertFalse(Files.exists(dir));
    }
}
