package swarm.io.engine;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import run.Fuzz;

/// Frames are read as they were written, and details of their source are added correctly.
class LogFrameTest {
    @Test
    void framesAreReadAsTheyWereWritten() throws IOException {
        byte[] hi = {1, 0, 0, 0, 0, 0, 0, 3, 'h', 'i', '\n'};
        assertArrayEquals(hi, frame(1, "hi\n").bytes());
        ByteArrayOutputStream both = new ByteArrayOutputStream();
        both.write(hi);
        both.write(frame(2, "").bytes());
        InputStream in = new ByteArrayInputStream(both.toByteArray());
        assertEquals("1 hi\n", shown(LogFrame.read(in).orElseThrow()));
        assertEquals("2 ", shown(LogFrame.read(in).orElseThrow()));
        assertEquals(Optional.empty(), LogFrame.read(in));
    }

    @Test
    void streamThatEndsWithinAFrameIsBroken() {
        byte[] hi = frame(1, "hi\n").bytes();
        assertThrows(EOFException.class,
                () -> LogFrame.read(new ByteArrayInputStream(hi, 0, 5)));
    }

    @Test
    void detailsPrecedeTheLineAfterItsTime() {
        assertEquals("1 a=1 hi there\n", shown(frame(1, "hi there\n").with("a=1 ", false)));
        assertEquals("1 2026-11-22T20:46:28.3Z a=1 hi there\n",
                shown(frame(1, "2026-11-22T20:46:28.3Z hi there\n").with("a=1 ", true)));
        assertEquals("2 2026-11-22T20:46:28.4Z\na=1 ",
                shown(frame(2, "2026-11-22T20:46:28.4Z\n").with("a=1 ", true)));
    }

    @Test
    void endlessLineIsTruncated() throws IOException {
        int length = LogFrame.LINE_BYTES_MAX + 1;
        ByteArrayOutputStream both = new ByteArrayOutputStream();
        both.write(frame(1, "x".repeat(length)).bytes());
        both.write(frame(1, "next").bytes());
        InputStream in = new ByteArrayInputStream(both.toByteArray());
        assertEquals(length - 1, LogFrame.read(in).orElseThrow().line().length);
        assertEquals("1 next", shown(LogFrame.read(in).orElseThrow()));
    }

    @Test
    void anyBytesMakeFramesOrAnError() {
        Random random = Fuzz.random(8);
        for (int i = 0; i < Fuzz.rounds(); i++) {
            byte[] bytes = new byte[random.nextInt(100)];
            random.nextBytes(bytes);
            try {
                assertTrue(LogFrame.read(new ByteArrayInputStream(bytes)).stream()
                        .allMatch(frame -> frame.with("", true).line().length < bytes.length));
            } catch (IOException broken) {
                assertTrue(broken instanceof EOFException, () -> "" + broken);
            }
        }
    }

    private static LogFrame frame(int stream, String line) {
        return new LogFrame(stream, line.getBytes(StandardCharsets.UTF_8));
    }

    private static String shown(LogFrame frame) {
        return frame.stream() + " " + new String(frame.line(), StandardCharsets.UTF_8);
    }
}
