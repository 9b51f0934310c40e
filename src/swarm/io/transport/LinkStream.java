package swarm.io.transport;

import java.io.IOException;
import java.util.Arrays;
import swarm.http.ByteStream;
import swarm.io.wire.FrameChannel;
import swarm.runtime.Time;

/// A link that carries bytes in both directions. Each write is a frame, and a goodbye ends one
/// direction.
///
/// Virtual threads are not time-sliced, and a fast stream always has more bytes. Each direction
/// therefore sleeps now and then, so that the heartbeats of agents do not wait.
public final class LinkStream implements ByteStream {
    /// Encrypting this many bytes takes less than a millisecond.
    private static final int BURST_BYTES = 256 << 10;

    private final FrameChannel link;
    /// The last frame received, and how much of it was read. Used by the reading thread.
    private byte[] frame = {};
    private int taken;
    /// Whether the other end has ended its direction. Used by the reading thread.
    private boolean inputEnded;
    /// Whether this end has ended its direction. Used by the writing thread.
    private boolean outputEnded;
    /// The bytes of each direction since its last sleep.
    private long received;
    private long sent;

    public LinkStream(FrameChannel link) {
        this.link = link;
    }

    @Override public int read(byte[] into, int offset, int length) throws IOException {
        if (taken == frame.length && !inputEnded) {
            received = paced(received + frame.length);
            frame = link.receive();
            taken = 0;
            inputEnded = frame.length == 0;
        }
        int count = Math.min(length, frame.length - taken);
        System.arraycopy(frame, taken, into, offset, count);
        taken += count;
        return inputEnded ? -1 : count;
    }

    @Override public void write(byte[] bytes, int offset, int length) throws IOException {
        if (length > 0) {
            link.send(Arrays.copyOfRange(bytes, offset, offset + length));
            sent = paced(sent + length);
        }
    }

    /// Sleeps if a direction has carried a burst. Returns its bytes since the last sleep.
    private static long paced(long bytes) {
        if (bytes < BURST_BYTES) {
            return bytes;
        }
        Time.pause(1);
        return 0;
    }

    @Override public void shutdownOutput() throws IOException {
        if (!outputEnded) {
            outputEnded = true;
            link.goodbye();
        }
    }

    @Override public void close() {
        link.close();
    }
}
