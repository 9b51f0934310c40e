package swarm.io.wire;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.Random;
import org.junit.jupiter.api.Test;
import run.Fuzz;

/// Frames are read correctly however their bytes arrive, and a length alone allocates nothing.
final class FrameReaderTest {
    private static final int MANY = 1 << 20;

    /// Returns one byte at a time, with a failure before each of them.
    private static final class InterruptedInput extends InputStream {
        private final InputStream bytes;
        private boolean fails;

        InterruptedInput(byte[] bytes) {
            this.bytes = new ByteArrayInputStream(bytes);
        }

        @Override public int read() {
            throw new UnsupportedOperationException();
        }

        @Override public int read(byte[] into, int offset, int length) throws IOException {
            fails = !fails;
            if (fails) {
                throw new InterruptedIOException("not yet");
            }
            return bytes.read(into, offset, 1);
        }
    }

    /// Ends after the head of a frame, and records how much memory the reader had allocated.
    private static final class ClaimedLength extends InputStream {
        private final InputStream head;
        private int bufferBytesMax;

        ClaimedLength(int... head) {
            this.head = new ByteArrayInputStream(bytes(head));
        }

        @Override public int read() {
            throw new UnsupportedOperationException();
        }

        @Override public int read(byte[] into, int offset, int length) throws IOException {
            bufferBytesMax = into.length;
            return head.read(into, offset, length);
        }
    }

    private static byte[] bytes(int... values) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (int value : values) {
            out.write(value);
        }
        return out.toByteArray();
    }

    @Test void framesFollowEachOther() throws IOException {
        FrameReader reader = new FrameReader(new ByteArrayInputStream(
                bytes(0, 0, 0, 2, 'h', 'i', 0, 0, 0, 0, 0, 0, 0, 1, '!')), MANY);
        assertArrayEquals(bytes('h', 'i'), reader.next());
        assertArrayEquals(bytes(), reader.next());
        assertArrayEquals(bytes('!'), reader.next());
        assertThrows(EOFException.class, reader::next);
    }

    @Test void largeFrameIsWhole() throws IOException {
        byte[] large = new byte[MANY - 1];
        new Random(1).nextBytes(large);
        ByteArrayOutputStream stream = new ByteArrayOutputStream();
        stream.writeBytes(bytes(0, 0x0f, 0xff, 0xff));
        stream.writeBytes(large);
        stream.writeBytes(bytes(0, 0, 0, 1, 7));
        FrameReader reader =
                new FrameReader(new ByteArrayInputStream(stream.toByteArray()), MANY);
        assertArrayEquals(large, reader.next());
        assertArrayEquals(bytes(7), reader.next());
    }

    @Test void readContinuesAfterAFailure() throws IOException {
        FrameReader reader = new FrameReader(new InterruptedInput(
                bytes(0, 0, 0, 3, 1, 2, 3, 0, 0, 0, 0, 0, 0, 0, 1, 9)), MANY);
        assertArrayEquals(bytes(1, 2, 3), patiently(reader));
        assertArrayEquals(bytes(), patiently(reader));
        assertArrayEquals(bytes(9), patiently(reader));
    }

    private static byte[] patiently(FrameReader reader) throws IOException {
        while (true) {
            try {
                return reader.next();
            } catch (InterruptedIOException notYet) {
                assertEquals("not yet", notYet.getMessage());
            }
        }
    }

    @Test void truncatedFrameIsTheEnd() {
        for (byte[] cut : new byte[][] {bytes(), bytes(0, 0), bytes(0, 0, 0, 2), bytes(0, 0, 0, 2,
                'h')}) {
            FrameReader reader = new FrameReader(new ByteArrayInputStream(cut), MANY);
            assertThrows(EOFException.class, reader::next);
        }
    }

    @Test void frameAboveTheLimitIsRefused() throws IOException {
        assertEquals(3, new FrameReader(new ByteArrayInputStream(bytes(0, 0, 0, 3, 1, 2, 3)), 3)
                .next().length);
        refused("4 bytes", bytes(0, 0, 0, 4, 1, 2, 3, 4));
        refused("4294967295 bytes", bytes(255, 255, 255, 255));
    }

    private static void refused(String words, byte[] stream) {
        FrameReader reader = new FrameReader(new ByteArrayInputStream(stream), 3);
        for (int i = 0; i < 2; i++) {
            String refusal = assertThrows(IOException.class, reader::next).getMessage();
            assertTrue(refusal.contains(words) && refusal.contains("at most 3"), refusal);
        }
    }

    @Test void anyBytesAreFramesOrRefused() {
        Random random = Fuzz.random(7);
        for (int i = 0; i < Fuzz.rounds(); i++) {
            byte[] stream = new byte[random.nextInt(40)];
            random.nextBytes(stream);
            for (int at = 0; at + 2 < stream.length; at += random.nextInt(1, 6)) {
                stream[at] = 0;
            }
            FrameReader reader = new FrameReader(new ByteArrayInputStream(stream), 20);
            assertThrows(IOException.class, () -> {
                while (true) {
                    assertTrue(reader.next().length <= 20);
                }
            });
        }
    }

    @Test void memoryIsAllocatedAsBytesArrive() {
        ClaimedLength claimedLength = new ClaimedLength(0x03, 0xff, 0xff, 0xff);
        FrameReader reader = new FrameReader(claimedLength, 64 << 20);
        assertThrows(EOFException.class, reader::next);
        assertEquals(64 << 10, claimedLength.bufferBytesMax);
    }
}
