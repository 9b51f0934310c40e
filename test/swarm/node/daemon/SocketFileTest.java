package swarm.node.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The daemon's socket makes its clients root, so other users must not connect.
class SocketFileTest {
    @Test void onlyOwnerAndGroupHaveAccess(@TempDir Path dir) throws IOException {
        Path path = dir.resolve("s");
        try (SocketFile _ = SocketFile.bind(path, Optional.empty())) {
            assertEquals("rw-rw----",
                    PosixFilePermissions.toString(Files.getPosixFilePermissions(path)));
        }
    }
}
