package swarm.io.disk;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A state directory that belongs to another user.
class StateDirSlow {
    @Test void directoryOfAnotherUserIsRefusedNamingBoth(@TempDir Path root) throws IOException {
        assumeTrue("root".equals(Files.getOwner(root).getName()), "only root can give files away");
        Files.setOwner(root, root.getFileSystem().getUserPrincipalLookupService()
                .lookupPrincipalByName("nobody"));
        String sentence = assertThrows(IOException.class, () -> StateDir.open(root)).getMessage();
        assertTrue(sentence.contains(root.toString()) && !sentence.contains("\n"), sentence);
        assertTrue(sentence.contains("user nobody") && sentence.contains("user root"), sentence);
    }
}
