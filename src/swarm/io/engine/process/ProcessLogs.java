package swarm.io.engine.process;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import swarm.core.engine.Container;
import swarm.core.model.LogOptions;
import swarm.http.HttpReader;
import swarm.io.engine.LineSplitter;
import swarm.io.engine.LogFrame;

/// Copies the output of a task of the process engine from its files, one for each stream. With
/// `follow` it continues while the task runs.
///
/// Departs from Docker's logs: the time of a line is not recorded, so times are not supported. The
/// two streams are copied one after the other, each in whole lines, and `tail` applies to each.
record ProcessLogs(ProcessContainer task, LogOptions request, LogFrame.Sink sink) {
    private static final long FOLLOW_MS = 100;
    private static final int READ_BYTES = 1 << 13;
    private static final String NO_TIMES = "the process engine does not note when a line was "
            + "written: leave timestamps, since and until out";

    /// Copies the output to its end, or until the sink fails.
    void copy() throws IOException {
        if (request.timestamps() || !unbounded(request.since()) || !unbounded(request.until())) {
            throw new IOException(NO_TIMES);
        }
        List<Source> sources = sources();
        try {
            while (request.follow() && task.exists() && !ended()) {
                for (Source source : sources) {
                    source.copy();
                }
                Thread.sleep(FOLLOW_MS);
            }
        } catch (InterruptedException e) {
            throw new IOException("interrupted", e);
        }
        for (Source source : sources) {
            source.copy();
            source.lines.end();
        }
    }

    private List<Source> sources() {
        List<Source> sources = new ArrayList<>();
        if (request.stdout()) {
            sources.add(new Source("out", LogFrame.STDOUT));
        }
        if (request.stderr()) {
            sources.add(new Source("err", LogFrame.STDERR));
        }
        return sources;
    }

    /// Returns whether the task has ended. A task that was not started yet is followed too.
    private boolean ended() throws IOException {
        return task.inspect().state() == Container.State.EXITED;
    }

    private static boolean unbounded(String time) {
        return time.isEmpty() || time.equals("0");
    }

    /// One file, and how far it has been read.
    private final class Source {
        private final String name;
        private final LineSplitter lines;
        /// Number of bytes read or skipped. -1 before the first look at the file.
        private long at = -1;

        Source(String name, int stream) {
            this.name = name;
            this.lines = new LineSplitter(sink, stream);
        }

        void copy() throws IOException {
            if (!Files.exists(task.file(name))) {
                at = Math.max(at, 0);
                return;
            }
            try (FileChannel file = FileChannel.open(task.file(name), StandardOpenOption.READ)) {
                at = at < 0 ? tail(file) : at;
                ByteBuffer buffer = ByteBuffer.allocate(READ_BYTES);
                for (int n = file.read(buffer, at); n > 0; n = file.read(buffer.clear(), at)) {
                    lines.write(buffer.array(), 0, n);
                    at += n;
                }
            }
        }

        /// Returns the offset of the first wanted line. If `tail` is not a number all lines
        /// are wanted, as in Docker.
        private long tail(FileChannel file) throws IOException {
            long missing = HttpReader.number(request.tail(), 10);
            if (missing == 0) {
                return file.size();
            }
            ByteBuffer buffer = ByteBuffer.allocate(READ_BYTES);
            long end = file.size() - 1;
            for (long from = end; from > 0; from -= READ_BYTES) {
                long begin = Math.max(0, from - READ_BYTES);
                buffer.clear().limit((int) (from - begin));
                file.read(buffer, begin);
                for (int i = buffer.position() - 1; i >= 0; i--) {
                    if (buffer.get(i) == '\n' && --missing == 0) {
                        return begin + i + 1;
                    }
                }
            }
            return 0;
        }
    }
}
