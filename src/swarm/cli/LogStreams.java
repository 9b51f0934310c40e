package swarm.cli;

import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import swarm.cli.command.CommandException;
import swarm.io.engine.LogFrame;
import swarm.runtime.Time;

/// Reads several answers with logs at once, for a command that must not block on one of them.
///
/// An edge. Each answer has a thread, which only fills the queue. The command's thread prints.
final class LogStreams implements AutoCloseable {
    /// A slow reader of the output holds the daemon back after this number of frames.
    private static final int FRAMES_MAX = 256;
    /// Any length would do: the next round follows at once.
    private static final long ROUND_MS = 60_000;

    private final List<Thread> readers = new ArrayList<>();
    /// Guarded by this, as are the other fields.
    private final ArrayDeque<LogFrame> frames = new ArrayDeque<>();
    /// Why answers have ended before their end, one line for each.
    private final List<String> errors = new ArrayList<>();
    /// The number of answers that have not ended.
    private int open;
    /// Whether the command wants no more frames.
    private boolean closed;

    synchronized void add(InputStream answer) {
        open++;
        readers.add(Thread.ofPlatform().daemon().name("logs").start(() -> read(answer)));
    }

    /// Passes frames to the sink for at most this time. Returns whether more may come. Throws
    /// after the last frame if output is missing.
    boolean copy(long ms, LogReader.Sink sink) throws CommandException {
        long deadline = Time.now() + ms;
        do {
            for (LogFrame frame : take(deadline)) {
                sink.put(frame);
            }
        } while (hasMore() && Time.now() < deadline);
        return hasMore();
    }

    /// Passes all frames to the sink, until every answer has ended.
    void copyAll(LogReader.Sink sink) throws CommandException {
        while (hasMore()) {
            copy(ROUND_MS, sink);
        }
    }

    private synchronized List<LogFrame> take(long deadline) {
        Time.await(this, deadline, () -> !frames.isEmpty() || open == 0);
        List<LogFrame> taken = List.copyOf(frames);
        frames.clear();
        notifyAll();
        return taken;
    }

    private synchronized boolean hasMore() throws CommandException {
        if (open > 0 || !frames.isEmpty()) {
            return true;
        }
        CommandException.unless(String.join("\n", errors.stream().distinct().toList()));
        return false;
    }

    private void read(InputStream answer) {
        try {
            LogReader.copy(answer, this::put);
            end(List.of());
        } catch (CommandException broken) {
            end(List.of(broken.getMessage()));
        }
    }

    private synchronized void put(LogFrame frame) throws CommandException {
        Time.await(this, Long.MAX_VALUE, () -> frames.size() < FRAMES_MAX || closed);
        CommandException.unless(closed ? "the output is no longer read" : "");
        frames.add(frame);
        notifyAll();
    }

    private synchronized void end(List<String> error) {
        errors.addAll(error);
        open--;
        notifyAll();
    }

    /// An interrupt closes the connection that a thread reads.
    @Override public synchronized void close() {
        closed = true;
        notifyAll();
        readers.forEach(Thread::interrupt);
    }
}
