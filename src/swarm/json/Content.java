package swarm.json;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;

/// Bytes that may be made while they are written, so that they are never in memory as a whole. As a
/// component of a record they are the same as `byte[]`.
public interface Content {
    void writeTo(OutputStream out) throws IOException;

    /// Returns all bytes at once.
    default byte[] bytes() {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        try {
            writeTo(all);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return all.toByteArray();
    }

    /// Bytes that exist already.
    record Whole(byte[] bytes) implements Content {
        @Override public void writeTo(OutputStream out) throws IOException {
            out.write(bytes);
        }
    }
}
