package swarm.io.engine.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import swarm.runtime.Subprocess;

/// The host's `tar` on file systems with and without ACLs.
class HostTarSlow {
    @TempDir private Path dir;
    private Path source;
    private Path target;

    @BeforeEach void fill() throws IOException {
        source = Files.createDirectory(dir.resolve("source"));
        target = Files.createDirectory(dir.resolve("target"));
        Files.writeString(source.resolve("rows"), "rows");
    }

    private String sh(String script) throws IOException {
        return Subprocess.run("", 60, "sh", "-ec", "cd \"$0\"; " + script, dir.toString())
                .orFail(script);
    }

    private void copy() throws IOException {
        HostTar.pack(source, tar -> HostTar.unpack(() -> tar.readNBytes(4_096), target, "."));
    }

    @Test void fileSystemWithoutAclsTakesOnlyFilesThatHaveNone() throws IOException {
        sh("mount -t ramfs none target");
        try {
            copy();
            assertEquals("rows", Files.readString(target.resolve("rows")));
            sh("rm target/rows; setfacl -m u:4711:r source/rows");
            assertThrows(IOException.class, this::copy);
        } finally {
            sh("umount target");
        }
    }

    @Test void fullDiskIsNamedAlsoAfterAShortWrite() throws IOException {
        sh("yes | head -c 300000 > source/rows; mount -t tmpfs -o size=100k none target");
        try {
            String message = assertThrows(IOException.class, this::copy).getMessage();
            assertTrue(message.contains("space"), message);
        } finally {
            sh("umount target");
        }
    }

    @Test void aclsArrive() throws IOException {
        sh("setfacl -m u:4711:r source/rows; setfacl -dm g:4712:rx source");
        copy();
        String acls = sh("cd target; getfacl -n . rows");
        assertTrue(acls.contains("user:4711:r--") && acls.contains("default:group:4712:r-x"), acls);
        assertEquals(sh("cd source; getfacl -n . rows"), acls);
    }
}
