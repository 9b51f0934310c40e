package swarm.io.engine.docker;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.function.Consumer;
import swarm.json.Json;
import swarm.json.JsonException;

/// Reads a stream of JSON objects, one per line, that may never end. Docker sends events and the
/// progress of a pull in this way.
public final class JsonLines {
    /// An event has all labels of its container. They may have a megabyte, and Go may escape one
    /// character with six bytes. A longer line is an error of the engine.
    public static final int LINE_BYTES_MAX = 16 << 20;

    private final InputStream in;

    public JsonLines(InputStream in) {
        this.in = in;
    }

    /// Waits for the next object and returns it. Absent at the end of the stream.
    ///
    /// @throws IOException if the stream fails or contains anything else
    public Optional<Json.Obj> next() throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        for (int b = in.read(); b >= 0; b = in.read()) {
            if (b != '\n' && b != '\r') {
                line.write(b);
            } else if (line.size() > 0) {
                return Optional.of(parse(line));
            }
            if (line.size() > LINE_BYTES_MAX) {
                throw new IOException("the engine sent a line longer than " + LINE_BYTES_MAX
                        + " bytes");
            }
        }
        return line.size() == 0 ? Optional.empty() : Optional.of(parse(line));
    }

    /// Reads the progress of a call, where errors arrive too. Returns the first one; "" if the call
    /// has succeeded. `progress` gets each object.
    String error(Consumer<Json.Obj> progress) throws IOException {
        for (Optional<Json.Obj> line = next(); line.isPresent(); line = next()) {
            progress.accept(line.get());
            String detail = line.get().obj("errorDetail").str("message");
            String error = detail.isEmpty() ? line.get().str("error") : detail;
            if (!error.isEmpty()) {
                return error;
            }
        }
        return "";
    }

    private static Json.Obj parse(ByteArrayOutputStream line) throws IOException {
        try {
            return Json.parse(line.toByteArray()).asObj();
        } catch (JsonException e) {
            throw new IOException("the engine sent no JSON: " + e.getMessage(), e);
        }
    }
}
