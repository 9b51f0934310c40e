package swarm.io.transport;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;
import swarm.json.Content;
import swarm.runtime.IoConsumer;
import swarm.runtime.TimeSlice;

/// Sends the body of a response in parts while it is made, to a client or to another manager. A
/// short body is not sent here, because its receiver gets it faster in one message with the head.
public final class BodyParts extends OutputStream {
    private static final int PART_BYTES = 64 << 10;

    /// The receiver of a long body.
    public interface Receiver {
        /// Sends the response's head, and returns the destination of the parts. None is empty.
        IoConsumer<byte[]> begin() throws IOException;
    }

    private final Receiver receiver;
    /// The bytes that have not been sent yet.
    private final ByteArrayOutputStream part = new ByteArrayOutputStream();
    /// Present once the head was sent.
    private Optional<IoConsumer<byte[]>> parts = Optional.empty();
    private final TimeSlice slice = new TimeSlice();

    private BodyParts(Receiver receiver) {
        this.receiver = receiver;
    }

    /// Sends a long body, and returns empty. Returns the body, and sends nothing, if it is short or
    /// in memory already.
    public static Optional<byte[]> sendIfLong(Content body, Receiver receiver) throws IOException {
        if (body instanceof Content.Whole(byte[] bytes)) {
            return Optional.of(bytes);
        }
        BodyParts out = new BodyParts(receiver);
        body.writeTo(out);
        if (out.parts.isEmpty()) {
            return Optional.of(out.part.toByteArray());
        }
        if (out.part.size() > 0) {
            out.sendPart();
        }
        return Optional.empty();
    }

    @Override public void write(int single) {
        part.write(single);
    }

    @Override public void write(byte[] bytes, int offset, int length) throws IOException {
        part.write(bytes, offset, length);
        if (part.size() >= PART_BYTES) {
            sendPart();
        }
    }

    private void sendPart() throws IOException {
        if (parts.isEmpty()) {
            parts = Optional.of(receiver.begin());
        }
        parts.get().accept(part.toByteArray());
        part.reset();
        slice.yieldIfOver();
    }
}
