package swarm.io.transport;

import java.io.IOException;
import java.util.Arrays;
import swarm.http.ByteStream;
import swarm.io.wire.FrameChannel;
import swarm.runtime.TimeSlice;

/// A link that carries bytes in both directions. Each write is a frame, and a goodbye ends one
/// direction.
public final class LinkStream implements ByteStream {
    private final FrameChannel link;
    /// The last frame received, and how much of it was read. Used by the reading thread.
    private byte[] frame = {};
    private int taken;
    /// Whether the other end has ended its direction. Used by the reading thread.
    private boolean inputEnded;
    /// Whether this end has ended its direction. Used by the writing thread.
    private boolean outputEnded;
    private final TimeSlice reading = new TimeSlice();
    private final TimeSlice writing = new TimeSlice();

    public LinkStream(FrameChannel link) {
        this.link = link;
    }

    @Override public int read(byte[] into, int offset, int length) throws IOException {
        if (taken == frame.length && !inputEnded) {
            reading.yieldIfOver();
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
            writing.yieldIfOver();
        }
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
