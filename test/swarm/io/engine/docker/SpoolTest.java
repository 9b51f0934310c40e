package swarm.io.engine.docker;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A reader gets all bytes from its position on, or an error.
class SpoolTest {
    @TempDir Path dir;

    private static byte[] rest(Spool spool, long from) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        spool.transferTo(out, from);
        return out.toByteArray();
    }

    @Test void readerCanReturnByOneFile() throws IOException {
        Spool spool = new Spool(dir);
        spool.put(new byte[Spool.FILE_BYTES]);
        spool.put(new byte[Spool.FILE_BYTES - 1]);
        spool.put(new byte[] {1, 2, 3});
        spool.finish("");
        assertArrayEquals(new byte[] {0, 1, 2, 3}, rest(spool, 2L * Spool.FILE_BYTES - 2));
        assertFalse(Files.exists(dir.resolve("0")));
        assertEquals("", spool.lossFrom(Spool.FILE_BYTES));
        assertThrows(IOException.class, () -> rest(spool, Spool.FILE_BYTES - 1));
    }

    @Test void onlyAFinishedSpoolOutlastsItsDaemon() throws IOException {
        Spool spool = new Spool(dir);
        spool.put(new byte[] {1, 2, 3});
        assertThrows(IOException.class, () -> rest(Spool.ended(dir), 1));
        spool.finish("");
        assertArrayEquals(new byte[] {2, 3}, rest(Spool.ended(dir), 1));
        Files.write(dir.resolve("0"), new byte[] {1, 2});
        assertThrows(IOException.class, () -> rest(Spool.ended(dir), 1));
        assertFalse(Spool.ended(dir).lossFrom(1).isEmpty());
    }

    @Test void lossStaysAlthoughTheCommandEnds() throws IOException {
        Spool spool = new Spool(dir);
        spool.finish("full");
        spool.finish("");
        assertEquals("full", Spool.ended(dir).lossFrom(0));
    }
}
