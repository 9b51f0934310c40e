package swarm.node.logs;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import swarm.io.engine.LogFrame;
import swarm.io.wire.FrameChannel;
import swarm.runtime.IoConsumer;
import swarm.runtime.TimeSlice;

/// Collects the lines of one task, so that they travel to the client together: a write on each hop
/// costs much more than a line. Lines that are followed are passed on at once. Owned by one thread.
final class LogBatch implements AutoCloseable {
    /// A line's cost is negligible from here on, and a thousand tasks need little memory.
    private static final int BYTES_MAX = 16 << 10;
    /// Counted for each line, for its head and its objects.
    private static final int LINE_BYTES = 32;

    private final int bytesMax;
    private final IoConsumer<List<LogFrame>> sink;
    private final TimeSlice slice = new TimeSlice();
    /// The lines that were not passed on yet, and their size in bytes.
    private List<LogFrame> lines = new ArrayList<>();
    private int bytes;

    LogBatch(boolean followed, IoConsumer<List<LogFrame>> sink) {
        this.bytesMax = followed ? 0 : BYTES_MAX;
        this.sink = sink;
    }

    void put(LogFrame frame) throws IOException {
        lines.add(frame);
        bytes += LINE_BYTES + frame.line().length;
        if (bytes > bytesMax) {
            flush();
            slice.yieldIfOver();
        }
    }

    /// Passes on the remaining lines.
    @Override public void close() throws IOException {
        flush();
    }

    private void flush() throws IOException {
        List<LogFrame> full = lines;
        lines = new ArrayList<>();
        bytes = 0;
        if (!full.isEmpty()) {
            sink.accept(full);
        }
    }

    /// Sends lines to a manager, which reads them with [#parse].
    static void send(FrameChannel link, List<LogFrame> lines) throws IOException {
        link.send(joined(lines, LogFrame::bytes));
    }

    static List<LogFrame> parse(byte[] frame) throws IOException {
        InputStream in = new ByteArrayInputStream(frame);
        List<LogFrame> lines = new ArrayList<>();
        for (Optional<LogFrame> next = LogFrame.read(in); next.isPresent();
                next = LogFrame.read(in)) {
            lines.add(next.get());
        }
        return lines;
    }

    static byte[] joined(List<LogFrame> lines, Function<LogFrame, byte[]> form) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (LogFrame line : lines) {
            all.writeBytes(form.apply(line));
        }
        return all.toByteArray();
    }
}
