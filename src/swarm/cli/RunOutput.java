package swarm.cli;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import swarm.cli.command.CommandContext;
import swarm.cli.command.CommandException;
import swarm.http.Headers;
import swarm.io.engine.LogFrame;
import swarm.json.Json;

/// Prints the output of the task of `service run`, each byte once.
///
/// The log is followed while the task runs. That stream breaks with a leader or a daemon, and an
/// engine that restarts ends it without an error. So the log is read once more after the task's
/// end. Each stream begins with the first byte, and what was printed before is skipped.
final class RunOutput implements AutoCloseable {
    private final CommandContext context;
    /// The numbers of bytes of standard output (0) and standard error (1): those that were printed,
    /// and those that the present stream has had.
    private final long[] printed = new long[2];
    private final long[] received = new long[2];
    /// The present stream; empty if none is open.
    private Optional<LogStreams> stream = Optional.empty();
    /// Whether that stream was opened while the task ran.
    private boolean follows;

    RunOutput(CommandContext context) {
        this.context = context;
    }

    /// Prints output for at most this time. Returns whether more may come. Throws if the stream is
    /// broken; the next call opens another.
    boolean copy(Json.Obj task, boolean hasEnded, long ms) throws CommandException {
        if (stream.isEmpty() || follows && hasEnded) {
            open(task, !hasEnded);
        }
        try {
            return stream.orElseThrow().copy(ms, frame -> print(task, frame));
        } catch (CommandException broken) {
            close();
            throw broken;
        }
    }

    private void open(Json.Obj task, boolean follow) throws CommandException {
        close();
        LogStreams opened = new LogStreams();
        opened.add(context.ask("GET", "/tasks/" + task.str("ID") + "/logs?stderr=1&stdout=1"
                + (follow ? "&follow=1" : ""), Json.NULL, Headers.NONE).body());
        stream = Optional.of(opened);
        follows = follow;
        Arrays.fill(received, 0);
    }

    private void print(Json.Obj task, LogFrame frame) throws CommandException {
        boolean isError = frame.stream() == LogFrame.STDERR;
        if (isError && follows) {
            failIfDaemonsNote(task, new String(frame.line(), StandardCharsets.UTF_8));
        }
        int index = isError ? 1 : 0;
        int length = frame.line().length;
        received[index] += length;
        int fresh = Math.clamp(received[index] - printed[index], 0, length);
        printed[index] += fresh;
        context.environment.write(isError,
                Arrays.copyOfRange(frame.line(), length - fresh, length));
    }

    /// A stream that follows has the daemon's notes about missing output among the task's lines.
    private static void failIfDaemonsNote(Json.Obj task, String line) throws CommandException {
        if (line.startsWith("task " + task.str("ID") + ": ")
                || line.startsWith("the output of node " + task.str("NodeID") + " is cut")) {
            throw CommandException.of(line.strip());
        }
    }

    @Override public void close() {
        stream.ifPresent(LogStreams::close);
        stream = Optional.empty();
    }
}
