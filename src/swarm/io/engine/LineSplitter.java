package swarm.io.engine;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/// Splits output without frames (of a terminal or a file) into frames of one line each. Text after
/// the last line end is kept until `end`, or until it has reached Docker's maximum line length.
public final class LineSplitter extends OutputStream {
    private static final int LINE_BYTES_MAX = 16 << 10;

    private final LogFrame.Sink sink;
    private final int stream;
    /// The incomplete last line.
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();

    public LineSplitter(LogFrame.Sink sink, int stream) {
        this.sink = sink;
        this.stream = stream;
    }

    @Override public void write(int b) throws IOException {
        line.write(b);
        if (b == '\n' || line.size() == LINE_BYTES_MAX) {
            end();
        }
    }

    /// Passes on the incomplete last line.
    public void end() throws IOException {
        if (line.size() > 0) {
            byte[] text = line.toByteArray();
            line.reset();
            sink.put(new LogFrame(stream, text));
        }
    }
}
