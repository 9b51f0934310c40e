package swarm.cli;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import swarm.cli.command.CommandException;
import swarm.io.engine.LogFrame;

/// Reads the daemon's answer to a request for logs. It has a [LogFrame] for each line, except for
/// tasks with a terminal.
final class LogReader {
    /// The stream of bytes that came without a frame. They need not end with a line.
    static final int TERMINAL = 0;
    private static final int CHUNK_BYTES = 32 << 10;

    /// Takes the frames of an answer.
    interface Sink {
        void put(LogFrame frame) throws CommandException;
    }

    private LogReader() {
    }

    /// Passes all of an answer to the sink, and closes it. Throws if output is missing.
    static void copy(InputStream answer, Sink sink) throws CommandException {
        try (BufferedInputStream lines = new BufferedInputStream(answer)) {
            while (atFrame(lines)) {
                LogFrame frame = LogFrame.read(lines).orElseThrow();
                if (frame.stream() == LogFrame.SYSTEM_ERROR) {
                    throw CommandException.of("error from daemon in stream: "
                            + new String(frame.line(), StandardCharsets.UTF_8).stripTrailing());
                }
                sink.put(frame);
            }
            byte[] rest = new byte[CHUNK_BYTES];
            for (int count = lines.read(rest); count > 0; count = lines.read(rest)) {
                sink.put(new LogFrame(TERMINAL, Arrays.copyOf(rest, count)));
            }
        } catch (IOException broken) {
            throw CommandException.of("connection to the daemon lost: "
                    + Objects.toString(broken.getMessage(), "the output ends within a line"));
        }
    }

    /// Whether a frame follows. Waits for no more bytes than it takes to tell.
    private static boolean atFrame(BufferedInputStream lines) throws IOException {
        lines.mark(Integer.BYTES);
        int stream = lines.read();
        boolean framed = stream >= LogFrame.STDOUT && stream <= LogFrame.SYSTEM_ERROR
                && lines.read() == 0 && lines.read() == 0 && lines.read() == 0;
        lines.reset();
        return framed;
    }
}
