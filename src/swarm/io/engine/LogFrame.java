package swarm.io.engine;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/// A line of a container's output in Docker's stream format: 8 bytes (the stream, three
/// zeros, the length as big-endian) and the line. `01 00 00 00 00 00 00 03 68 69 0a` is
/// `hi` on standard output.
///
/// Source: Docker's Engine API, stream format of "attach to a container".
public record LogFrame(int stream, byte[] line) {
    public static final int STDOUT = 1;
    public static final int STDERR = 2;
    /// An error of the stream itself. Clients stop reading after it.
    public static final int SYSTEM_ERROR = 3;
    public static final int HEAD_BYTES = 8;
    private static final int LENGTH_AT = 4;
    /// Docker splits lines at 16 KiB, others do not. Lines longer than this are truncated.
    static final int LINE_BYTES_MAX = 1 << 20;

    /// Receives frames, from one thread at a time. Blocks while it has no room.
    public interface Sink {
        void put(LogFrame frame) throws IOException;
    }

    /// Returns the next frame of a stream. Absent at its end.
    ///
    /// @throws IOException also if the stream ends within a frame
    public static Optional<LogFrame> read(InputStream in) throws IOException {
        byte[] head = in.readNBytes(HEAD_BYTES);
        if (head.length == 0) {
            return Optional.empty();
        }
        if (head.length < HEAD_BYTES) {
            throw new EOFException("the output ends within a frame");
        }
        long length = Integer.toUnsignedLong(ByteBuffer.wrap(head).getInt(LENGTH_AT));
        byte[] line = in.readNBytes((int) Math.min(length, LINE_BYTES_MAX));
        in.skipNBytes(length - line.length);
        return Optional.of(new LogFrame(head[0], line));
    }

    /// Returns a frame with an error message.
    public static LogFrame error(String why) {
        return of(SYSTEM_ERROR, why);
    }

    /// Returns a frame with this text.
    public static LogFrame of(int stream, String text) {
        return new LogFrame(stream, text.getBytes(StandardCharsets.UTF_8));
    }

    /// Returns the bytes of the frame.
    public byte[] bytes() {
        return ByteBuffer.allocate(HEAD_BYTES + line.length).put((byte) stream)
                .position(LENGTH_AT).putInt(line.length).put(line).array();
    }

    /// Returns the line with details of its source added: at the start, or
    /// after the time and its blank.
    public LogFrame with(String details, boolean timed) {
        int at = 0;
        while (timed && at < line.length && line[at++] != ' ') {
            // the time contains no blank
        }
        byte[] added = details.getBytes(StandardCharsets.UTF_8);
        return new LogFrame(stream, ByteBuffer.allocate(line.length + added.length)
                .put(line, 0, at).put(added).put(line, at, line.length - at).array());
    }
}
