package swarm.io.disk;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/// A backup has the whole content and opens only with its passphrase. Each derivation of the key
/// takes long, so only a few damages are tried: the records are those of a snapshot.
class BackupTest {
    private static final byte[] CONTENT = new byte[(1 << 20) + 5];

    static {
        new Random(1).nextBytes(CONTENT);
    }

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    private byte[] written() throws IOException {
        Backup.write(out, "päss", new Random(2), new ByteArrayInputStream(CONTENT));
        return out.toByteArray();
    }

    private static String refusal(byte[] file, String passphrase) {
        return assertThrows(IOException.class, () -> content(file, passphrase)).getMessage();
    }

    private static byte[] content(byte[] file, String... passphrases) throws IOException {
        return Backup.read("f", file, List.of(passphrases)).content(new ByteArrayInputStream(file))
                .readAllBytes();
    }

    @Test void contentIsReadBackWithThePassphraseAlone() throws IOException {
        byte[] file = written();
        assertArrayEquals(CONTENT, content(file, "other", "päss"));
        assertEquals("this is not the passphrase or unlock key of f", refusal(file, "pass"));
    }

    @Test void damagedFileIsRefused() throws IOException {
        byte[] file = written();
        assertEquals("f: its end is missing", refusal(Arrays.copyOf(file, file.length - 64),
                "päss"));
        assertEquals("f is damaged at byte 0: it ends in its header", refusal(new byte[9], "päss"));
        file[file.length / 2] ^= 1;
        assertEquals("f is damaged at byte 64: record 0 of the snapshot is damaged or missing",
                refusal(file, "päss"));
        file[30] ^= 1;
        assertEquals("f is damaged at byte 0: the header's checksum does not match",
                refusal(file, "päss"));
    }

    /// Anybody can compute the checksums, so only the cipher's tag finds this change.
    @Test void changedFileWithRightChecksumsIsRefused() throws IOException {
        byte[] file = written();
        int header = FileHeader.BYTES;
        int body = header + RecordHeader.HEADER_BYTES;
        int bodyBytes = RecordHeader.at(file, header).orElseThrow().bytes() - (body - header);
        file[file.length / 2] ^= 1;
        ByteBuffer.wrap(file).putInt(header + 20, RecordHeader.crc(file, body, bodyBytes))
                .putInt(header + 28, RecordHeader.crc(file, header, 28));
        assertTrue(RecordHeader.at(file, header).orElseThrow().intact(file, header));
        assertTrue(refusal(file, "päss").startsWith("f is damaged at byte 64: "));
    }

    @Test void fileOfAnotherVersionIsRefused() throws IOException {
        byte[] header = Arrays.copyOf(written(), FileHeader.BYTES);
        header[9] = 2;
        CRC32C crc = new CRC32C();
        crc.update(header, 0, FileHeader.BYTES - 4);
        ByteBuffer.wrap(header).putInt(FileHeader.BYTES - 4, (int) crc.getValue());
        assertEquals("f: it has format 2 and cipher 1, this program reads format 1 and cipher 1",
                refusal(header, "päss"));
    }

    @Test void contentThatBreaksOffIsNotTakenForWhole() {
        InputStream broken = new InputStream() {
            @Override public int read() throws IOException {
                throw new IOException("connection lost");
            }
        };
        assertThrows(IOException.class, () -> Backup.write(out, "päss", new Random(3),
                new SequenceInputStream(new ByteArrayInputStream(CONTENT), broken)));
        assertEquals("f: its end is missing", refusal(out.toByteArray(), "päss"));
    }
}
