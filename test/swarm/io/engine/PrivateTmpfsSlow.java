package swarm.io.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.TempDirectory;
import e2e.TestEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import swarm.core.engine.EngineCall.ContainerFile;
import swarm.io.disk.Directories;

/// The places that secrets are written to. Needs root.
class PrivateTmpfsSlow {
    private static final int MAPPED_ROOT = 231_072;
    private static final ContainerFile KEY = new ContainerFile("/key", "7", "", 0400, new byte[1]);

    private final Path dir = TempDirectory.make("swt");
    private final Path shared = Files.createTempDirectory(TmpfsFiles.SHARED, "test");
    private final Path mountPoint = PrivateTmpfs.mountPoint(dir);
    private final TmpfsFiles files = new TmpfsFiles(dir.resolve("tasks"), List.of(shared));

    PrivateTmpfsSlow() throws IOException {
        TestEngine.need(PrivateTmpfs.canMount(), "mounting needs root");
    }

    @AfterEach void remove() throws IOException {
        PrivateTmpfs.unmount(mountPoint);
        Files.deleteIfExists(mountPoint);
        TempDirectory.remove(dir);
        TempDirectory.remove(shared);
    }

    private Path write(String container, FileAccess access) throws IOException {
        Path written = files.write(container, List.of(KEY), access);
        files.made(written);
        return written;
    }

    @Test void tmpfsIsMountedOutsideTheStateDirectoryWhileItHasFiles() throws IOException {
        assertTrue(files.avoidShared());
        Path first = write("a", FileAccess.SAME);
        Path second = write("b", FileAccess.SAME);
        assertEquals(mountPoint, first.getParent());
        assertEquals(0, dir.toFile().list().length);
        assertEquals("tmpfs", Files.getFileStore(first).type());
        TmpfsFiles.sweep(List.of(first), List.of());
        assertTrue(Files.exists(second));
        TmpfsFiles.sweep(List.of(second), List.of());
        assertFalse(PrivateTmpfs.isMounted(mountPoint));
    }

    @Test void emptyMountIsRemovedAtTheStart() throws IOException {
        PrivateTmpfs.mount(Files.createDirectories(mountPoint));
        assertTrue(files.avoidShared());
        assertFalse(PrivateTmpfs.isMounted(mountPoint));
    }

    @Test void linkOfTheOperatorChoosesThePlace() throws IOException {
        Files.createSymbolicLink(dir.resolve("secrets"), shared);
        assertFalse(files.avoidShared());
        assertEquals(shared, files.write("a", List.of(KEY), FileAccess.SAME).getParent());
        assertEquals(List.of(), files.old(FileAccess.SAME));
    }

    @Test void sharedFilesAreSweptUnlessAnotherUserHasMadeThem() throws IOException {
        FileAccess mapped = new FileAccess(MAPPED_ROOT, MAPPED_ROOT, false);
        Path old = write("a", mapped);
        Path foreign = Files.createDirectory(Path.of(old + "1"));
        Files.setAttribute(foreign, "unix:uid", 4_711);
        Files.setAttribute(foreign, "unix:gid", 4_711);
        assertTrue(files.avoidShared());
        assertEquals(MAPPED_ROOT + 7, Directories.owner(TmpfsFiles.at(old, KEY)));
        TmpfsFiles.sweep(files.old(mapped), List.of());
        assertEquals(List.of(foreign.toFile()), List.of(shared.toFile().listFiles()));
    }
}
