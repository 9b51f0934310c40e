package swarm.io.disk;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import swarm.runtime.IoSupplier;

/// A stream of bytes that are fetched in parts. An empty part ends it.
final class PartStream extends InputStream {
    private final IoSupplier<byte[]> parts;
    /// The unread bytes of the last part.
    private ByteBuffer rest = ByteBuffer.allocate(0);

    PartStream(IoSupplier<byte[]> parts) {
        this.parts = parts;
    }

    @Override public int read() throws IOException {
        return hasMore() ? Byte.toUnsignedInt(rest.get()) : -1;
    }

    @Override public int read(byte[] into, int offset, int length) throws IOException {
        if (length > 0 && !hasMore()) {
            return -1;
        }
        int count = Math.min(length, rest.remaining());
        rest.get(into, offset, count);
        return count;
    }

    private boolean hasMore() throws IOException {
        if (!rest.hasRemaining()) {
            rest = ByteBuffer.wrap(parts.get());
        }
        return rest.hasRemaining();
    }
}
