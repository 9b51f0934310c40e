package swarm.http;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// The number of reads and writes that copy an upload, such as that of `docker cp`.
class LongBodyTest {
    /// The size in which Docker's client sends.
    private static final int CHUNK_BYTES = 32 << 10;
    private static final int CHUNKS = 100;

    /// The calls so far.
    private int reads;
    private int writes;

    @Test
    void aChunkNeedsLessThanOneReadAndTwoWrites() throws IOException {
        byte[] content = new byte[CHUNKS * CHUNK_BYTES];
        new Random(1).nextBytes(content);
        HttpReader reader = new HttpReader(new ByteArrayInputStream(chunked(content)) {
            @Override public synchronized int read(byte[] into, int offset, int length) {
                reads++;
                return super.read(into, offset, length);
            }
        });
        ByteArrayOutputStream copy = new ByteArrayOutputStream() {
            @Override public synchronized void write(byte[] bytes, int offset, int length) {
                writes++;
                super.write(bytes, offset, length);
            }
        };
        new HttpBody(reader, HttpReader.CHUNKED).transferTo(copy);
        assertArrayEquals(content, copy.toByteArray());
        assertTrue(reads < CHUNKS && writes < 2 * CHUNKS, reads + " reads, " + writes + " writes");
    }

    private static byte[] chunked(byte[] content) throws IOException {
        ByteArrayOutputStream sent = new ByteArrayOutputStream();
        HttpWriter writer = new HttpWriter(sent);
        for (int at = 0; at < content.length; at += CHUNK_BYTES) {
            writer.write(content, at, CHUNK_BYTES);
        }
        writer.end(Headers.NONE);
        return sent.toByteArray();
    }
}
