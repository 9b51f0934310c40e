package swarm.io.engine;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import swarm.io.engine.docker.DockerApi;
import swarm.io.engine.docker.JsonLines;

/// Streams are split correctly into frames and lines, however their bytes arrive.
class FramesTest {
    @Test
    void linesAreFramedWhateverTheirChunks() throws IOException {
        byte[] text = "one\ntwo\n\nthree".getBytes(StandardCharsets.UTF_8);
        byte[] whole = framed(text, text.length);
        assertArrayEquals(new byte[] {1, 0, 0, 0, 0, 0, 0, 4, 'o', 'n', 'e', '\n'},
                Arrays.copyOf(whole, 12));
        assertEquals(text.length + 4 * 8, whole.length);
        for (int piece = 1; piece < text.length; piece++) {
            assertArrayEquals(whole, framed(text, piece));
        }
    }

    @Test
    void aLineWithoutEndIsCut() throws IOException {
        byte[] frames = framed(new byte[(16 << 10) + 1], 1000);
        assertEquals((16 << 10) + 1 + 2 * 8, frames.length);
        assertArrayEquals(new byte[] {1, 0, 0, 0, 0, 0, 64, 0}, Arrays.copyOf(frames, 8));
    }

    @Test
    void objectsAreReadWhateverTheirChunks() throws IOException {
        String text = "{\"a\":1}\r\n\n{\"a\":2}\n{\"a\":3}";
        for (int piece = 1; piece <= text.length(); piece++) {
            JsonLines lines = new JsonLines(chunked(text, piece));
            for (int a = 1; a <= 3; a++) {
                assertEquals(a, lines.next().orElseThrow().num("a"));
            }
            assertTrue(lines.next().isEmpty());
        }
    }

    @Test
    void malformedOrEndlessLineIsRefused() {
        assertThrows(IOException.class, () -> new JsonLines(chunked("{\"a\":\n", 3)).next());
        assertThrows(IOException.class, () -> new JsonLines(chunked(
                "x".repeat(JsonLines.LINE_BYTES_MAX + 1), 1 << 13)).next());
    }

    @Test
    void apiVersionIsLimitedToOurs() {
        assertEquals("/v1.24", DockerApi.prefix("1.24"));
        assertEquals("/v1.47", DockerApi.prefix("1.52"));
        assertEquals("", DockerApi.prefix(""));
        assertEquals("", DockerApi.prefix("1.x"));
        assertEquals("", DockerApi.prefix("3.0"));
    }

    @Test
    void aProcessIsReadWhateverItsName() {
        String fields = " 1 1 1 0 -1 4194560 1 0 0 0 0 0 0 0 20 0 1 0 4242 1 1\n";
        assertEquals(new ProcessStat('S', "4242"), ProcessStat.parse("7 (sh) S" + fields));
        assertEquals(new ProcessStat('T', "4242"), ProcessStat.parse("7 (a) Z (b) T" + fields));
        assertEquals(ProcessStat.NONE, ProcessStat.parse(""));
        assertEquals(ProcessStat.NONE, ProcessStat.parse("7 (sh) S 1"));
    }

    private static byte[] framed(byte[] text, int piece) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        LineSplitter frames = new LineSplitter(frame -> out.write(frame.bytes()),
                LogFrame.STDOUT);
        for (int at = 0; at < text.length; at += piece) {
            frames.write(text, at, Math.min(piece, text.length - at));
        }
        frames.end();
        return out.toByteArray();
    }

    private static InputStream chunked(String text, int piece) {
        return new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)) {
            @Override public int read(byte[] into, int from, int count) {
                return super.read(into, from, Math.min(piece, count));
            }
        };
    }
}
