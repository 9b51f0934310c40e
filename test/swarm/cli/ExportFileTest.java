package swarm.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import swarm.cli.command.GlobalFlags;
import swarm.cli.host.HostEnvironment;
import swarm.io.disk.Backup;

/// The file that `swarm export` leaves on the disk.
class ExportFileTest {
    private static final String DATA = "c2VjcmV0IHdvcmRz";

    @Test void exportOpensOnlyWithItsPassphrase(@TempDir Path dir) throws Exception {
        MemorySwarm swarm = new MemorySwarm("old", "a");
        swarm.call("POST /secrets/create", "{'Name':'key','Data':'" + DATA + "'}");
        Mover mover = new Mover();
        mover.export(swarm);
        String[] passphraseAndContent = mover.world.files.get("f").split(": ", 2);
        Path file = dir.resolve("export");
        new HostEnvironment(new GlobalFlags()).writeBackup(file.toString(), passphraseAndContent[0],
                new ByteArrayInputStream(passphraseAndContent[1].getBytes(StandardCharsets.UTF_8)));
        assertFalse(Files.readString(file, StandardCharsets.ISO_8859_1).contains(DATA));
        Backup.Opened opened = Backup.read("f", Files.readAllBytes(file), List.of("x", "word"));
        assertEquals("word", opened.passphrase());
        byte[] content =
                opened.content(new ByteArrayInputStream(Files.readAllBytes(file))).readAllBytes();
        assertTrue(new String(content, StandardCharsets.UTF_8).contains(DATA));
    }
}
