package swarm.runtime;

import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import swarm.json.Json;
import swarm.json.JsonView;
import swarm.json.RecordCodec;

/// The daemon's log, with one line for each event: `time event key=value …`. The core returns event
/// records and never prints; the simulator's timeline consists of the same records.
///
/// A separate thread writes the lines, because their reader may be slow or blocked and the manager
/// must not wait for it. Lines that do not fit into the queue are dropped and counted.
public final class EventLog implements AutoCloseable {
    static final int LINES_MAX = 10_000;
    private static final long CLOSE_MS = 1_000;
    private static final long QUIET_MS = 1_000;

    private final PrintStream out;
    private final Consumer<Throwable> onFailure;
    private final LongAdder missed = new LongAdder();
    private final ThreadPoolExecutor writer = new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(LINES_MAX), Thread.ofVirtual().name("log").factory(),
            (_, _) -> missed.increment());

    /// A sentence is not logged again before `until`, in monotonic ms. `unsaid` is the number of
    /// its lines that were suppressed.
    private record Quiet(long until, long unsaid) { }

    /// The sentences of `warnRateLimited`. Guarded by this.
    private final Map<String, Quiet> quiet = new TreeMap<>();

    /// `onFailure` is called first with the cause of each warning. Every failure that a thread
    /// survives is reported here, so this is where a process can notice a fatal one.
    public EventLog(PrintStream out, Consumer<Throwable> onFailure) {
        this.out = out;
        this.onFailure = onFailure;
    }

    /// Logs an event of a state machine.
    public void event(Record event) {
        event(event, UnaryOperator.identity());
    }

    /// Logs an event whose fields are first made `readable`.
    public void event(Record event, UnaryOperator<Json> readable) {
        StringBuilder line = new StringBuilder(event.getClass().getSimpleName());
        if (readable.apply(RecordCodec.toJson(event, JsonView.LOG)) instanceof Json.Obj fields) {
            for (Map.Entry<String, Json> field : fields.members().entrySet()) {
                line.append(' ').append(field.getKey()).append('=').append(field.getValue().text());
            }
        }
        info(line.toString());
    }

    /// Logs a sentence.
    public void info(String sentence) {
        String line = Time.wall() + " " + sentence;
        writer.execute(() -> write(line));
    }

    /// Logs a sentence and its cause. An unchecked exception is a bug, so its stack trace follows.
    public void warn(String sentence, Throwable reason) {
        onFailure.accept(reason);
        String cause = reason.getMessage() == null ? reason.toString() : reason.getMessage();
        boolean bug = reason instanceof RuntimeException || reason instanceof Error;
        info(sentence + ": " + cause + (bug ? stackTrace(reason) : ""));
    }

    /// Returns further lines for an event. Each begins with a tab.
    private static String stackTrace(Throwable bug) {
        StringWriter trace = new StringWriter();
        bug.printStackTrace(new PrintWriter(trace));
        return ("\n" + trace.toString().strip()).replace("\n", "\n\t");
    }

    /// Like `warn`, for events that outsiders can trigger. Logs a sentence, which must be one of a
    /// few, at most once per second; its next line has the number of suppressed ones.
    public synchronized void warnRateLimited(String sentence, Throwable reason) {
        Quiet last = quiet.getOrDefault(sentence, new Quiet(Long.MIN_VALUE, 0));
        if (Time.now() < last.until()) {
            onFailure.accept(reason);
            quiet.put(sentence, new Quiet(last.until(), last.unsaid() + 1));
            return;
        }
        warn(sentence + (last.unsaid() == 0 ? "" : " (and " + last.unsaid() + " before it)"),
                reason);
        quiet.put(sentence, new Quiet(Time.now() + QUIET_MS, 0));
    }

    private void write(String line) {
        out.println(line);
        long gone = missed.sumThenReset();
        if (gone > 0) {
            out.println(Time.wall() + " " + gone + " log lines were dropped: the reader of the "
                    + "log is too slow");
        }
    }

    /// Writes the remaining lines, but waits no longer than `CLOSE_MS` for their reader.
    @Override public void close() {
        writer.shutdown();
        try {
            writer.awaitTermination(CLOSE_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException hurried) {
            Thread.currentThread().interrupt();
        }
    }
}
