package swarm.io.wire;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// Splits a stream of bytes into frames. A frame is its length in four bytes, big-endian, followed
/// by that many bytes. `00 00 00 02 68 69` is the frame `hi`; `00 00 00 00` is the empty one.
///
/// If a read fails, for example after a timeout, the bytes received so far are kept and `next`
/// continues from there. Memory is allocated as bytes arrive, never because of the length alone.
final class FrameReader {
    static final int HEAD_BYTES = 4;
    /// In place of a length: no frame, only a sign of life.
    static final int HEARTBEAT = -1;
    /// Bytes allocated for a frame at first. Doubled whenever they are full.
    private static final int PIECE_BYTES = 64 << 10;

    private final InputStream in;
    /// Maximum length of a frame.
    private int bytesMax;
    /// Whether heartbeats are skipped. Otherwise one is a frame that is too large.
    private boolean heartbeats;
    private final byte[] head = new byte[HEAD_BYTES];
    /// Number of bytes of the head received so far.
    private int headFilled;
    /// The memory allocated for the current frame, and the number of its bytes received so far. The
    /// number is 0 from the first byte of the head on.
    private byte[] frame = new byte[0];
    private int filled;

    FrameReader(InputStream in, int bytesMax) {
        this.in = in;
        this.bytesMax = bytesMax;
    }

    /// Sets the maximum length of a frame, from the next one on.
    void allow(int length) {
        bytesMax = length;
    }

    void allowHeartbeats() {
        heartbeats = true;
    }

    /// Waits for the next frame and returns it.
    ///
    /// @throws EOFException if the stream has ended, between frames or within one
    /// @throws IOException if a frame is too large; the rest of the stream cannot be read then
    byte[] next() throws IOException {
        while (headFilled < HEAD_BYTES) {
            headFilled += read(head, headFilled);
            filled = 0;
            if (headFilled == HEAD_BYTES && heartbeats
                    && ByteBuffer.wrap(head).getInt() == HEARTBEAT) {
                headFilled = 0;
            }
        }
        int length = checkedLength();
        if (filled == 0) {
            frame = new byte[Math.min(length, PIECE_BYTES)];
        }
        while (filled < length) {
            if (filled == frame.length) {
                frame = Arrays.copyOf(frame, (int) Math.min(length, 2L * filled));
            }
            filled += read(frame, filled);
        }
        headFilled = 0;
        return frame;
    }

    private int checkedLength() throws IOException {
        int length = ByteBuffer.wrap(head).getInt();
        if (Integer.compareUnsigned(length, bytesMax) > 0) {
            throw new IOException("a frame of " + Integer.toUnsignedString(length)
                    + " bytes came, at most " + bytesMax + " are read here");
        }
        return length;
    }

    private int read(byte[] into, int from) throws IOException {
        int count = in.read(into, from, into.length - from);
        if (count < 0) {
            throw new EOFException("the other end has closed the connection");
        }
        return count;
    }
}
