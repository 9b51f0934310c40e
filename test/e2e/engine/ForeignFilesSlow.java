package e2e.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import swarm.io.disk.StateDir;
import swarm.io.engine.FileAccess;
import swarm.io.engine.TmpfsFiles;
import swarm.io.engine.docker.SharedSocket;

/// The daemon does not use what another user has made under one of its names. Needs root.
class ForeignFilesSlow {
    private static final int OTHER = 4_711;

    private static Path foreign(Path path) throws IOException {
        return Files.setAttribute(path, "unix:uid", OTHER, LinkOption.NOFOLLOW_LINKS);
    }

    @Test
    void secretsOfAnotherUserAreSweptOnlyIfItIsTheMappedRoot(@TempDir Path dir) throws IOException {
        UUID home = UUID.nameUUIDFromBytes(dir.toString().getBytes(StandardCharsets.UTF_8));
        Path made = foreign(Files.createDirectory(dir.resolve("swarm-" + home + "~a~1")));
        TmpfsFiles files = new TmpfsFiles(dir, List.of(dir));
        assertEquals(List.of(), files.old(FileAccess.SAME));
        assertEquals(List.of(made), files.old(new FileAccess(OTHER, OTHER, false)));
    }

    @Test
    void linkOfAnotherUserIsRefusedAsStateDirectory(@TempDir Path dir) throws IOException {
        Path target = Files.createDirectory(dir.resolve("target"));
        Path link = foreign(Files.createSymbolicLink(dir.resolve("state"), target));
        assertThrows(IOException.class, () -> StateDir.open(link).close());
        assertEquals(0, target.toFile().list().length);
        StateDir.open(Files.createSymbolicLink(dir.resolve("own"), target)).close();
    }

    @Test
    void socketIsNotLinkedThroughALinkOfAnotherUser(@TempDir Path dir) throws IOException {
        Path target = Files.createDirectory(dir.resolve("target"));
        foreign(Files.createSymbolicLink(dir.resolve("socket.d"), target));
        SharedSocket.renew(Files.createFile(dir.resolve("socket")));
        assertEquals(0, target.toFile().list().length);
    }
}
