package swarm.runtime;

import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import swarm.json.Json;

/// The daemon's log, with one line for each event: `time event key=value …`. The core returns event
/// records and never prints; the simulator's timeline consists of the same records.
///
/// A separate thread writes the lines, because their reader may be slow or blocked and the manager
/// must not wait for it. Lines that do not fit into the queue are dropped and counted.
public final class EventLog implements AutoCloseable {
    static final int LINES_MAX = 10_000;
    private static final long CLOSE_MS = 1_000;
    private static final long QUIET_MS = 1_000;
    /// Longer than a restart of the journal takes.
    private static final long BLOCKED_MS = 60_000;

    private final PrintStream out;
    /// Whether each line begins with its priority.
    private final boolean toJournal;
    private final Consumer<Throwable> onFailure;
    private final LongAdder missed = new LongAdder();
    private final ThreadPoolExecutor writer = new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(LINES_MAX), Thread.ofPlatform().daemon().name("log").factory(),
            (_, _) -> missed.increment());

    /// When the write in progress began, in monotonic ms; NEVER if there is none.
    private volatile long writingSince = Deadline.NEVER;

    /// A sentence is not logged again before `until`, in monotonic ms. `unsaid` is the number of
    /// its lines that were suppressed.
    private record Quiet(long until, long unsaid) { }

    /// The sentences of `logRateLimited`. Guarded by this.
    private final Map<String, Quiet> quiet = new TreeMap<>();

    /// Guarded by this.
    private final LogLimiter limiter = new LogLimiter();
    /// The first line, until another one follows it. Guarded by this.
    private Optional<String> heading = Optional.empty();

    /// `onFailure` is called first with the cause of each warning. Every failure that a thread
    /// survives is reported here, so this is where a process can notice a fatal one.
    public EventLog(PrintStream out, boolean toJournal, Consumer<Throwable> onFailure) {
        this.out = out;
        this.toJournal = toJournal;
        this.onFailure = onFailure;
    }

    /// Sets the first line. It is written with the second, so that a daemon which refuses to start
    /// prints only its reason.
    public synchronized void beginWith(Record event) {
        heading = Optional.of(format(Journal.Priority.INFO, LogLine.info(event).text()));
    }

    /// Logs an event, or counts it if it is part of a flood.
    public void event(LogLine line) {
        event(line, UnaryOperator.identity());
    }

    /// The same for an event whose fields are first made `readable`.
    public synchronized void event(LogLine line, UnaryOperator<Json> readable) {
        if (limiter.admit(line, Time.now(), Time.wall())) {
            log(Journal.Priority.warningIf(line.warning()), line.text(readable));
        }
    }

    /// Logs the counts of floods that are due at this monotonic time.
    public synchronized void logCounts(long now) {
        for (LogLimiter.Count count : limiter.takeCounts(now)) {
            log(Journal.Priority.warningIf(count.warning()), count.text());
        }
    }

    /// Logs a sentence.
    public void info(String sentence) {
        log(Journal.Priority.INFO, oneLine(sentence));
    }

    /// Logs a sentence about an incident.
    public void warn(String sentence) {
        log(Journal.Priority.WARNING, oneLine(sentence));
    }

    /// Logs an incident and its cause.
    public void warn(String sentence, Throwable reason) {
        log(Journal.Priority.WARNING, sentence, reason);
    }

    /// Logs a sentence and its cause. An unchecked exception is a bug, so it is always an error,
    /// and its stack trace follows.
    public void log(Journal.Priority priority, String sentence, Throwable reason) {
        onFailure.accept(reason);
        String cause = reason.getMessage() == null ? reason.toString() : reason.getMessage();
        String text = oneLine(sentence + ": " + cause);
        boolean bug = reason instanceof RuntimeException || reason instanceof Error;
        if (bug) {
            log(Journal.Priority.ERROR, text + stackTrace(reason));
        } else {
            log(priority, text);
        }
    }

    private synchronized void log(Journal.Priority priority, String text) {
        heading.ifPresent(first -> writer.execute(() -> write(first)));
        heading = Optional.empty();
        String line = format(priority, text);
        writer.execute(() -> write(line));
    }

    private String format(Journal.Priority priority, String text) {
        String line = Time.wall() + " " + text;
        return toJournal ? priority.mark(line) : line;
    }

    /// A sentence can quote a name or a peer, which must not begin a line of its own.
    private static String oneLine(String sentence) {
        return sentence.replaceAll("\\R|\\p{Cntrl}", " ");
    }

    /// Returns further lines for an event. Each begins with a tab.
    private static String stackTrace(Throwable bug) {
        StringWriter trace = new StringWriter();
        bug.printStackTrace(new PrintWriter(trace));
        return ("\n" + trace.toString().strip()).replace("\n", "\n\t");
    }

    /// Like `warn`, with the limit of [#logRateLimited].
    public void warnRateLimited(String sentence, Throwable reason) {
        logRateLimited(Journal.Priority.WARNING, sentence, reason);
    }

    /// Like `log`, for events that outsiders can trigger. Logs a sentence, which must be one of a
    /// few, at most once per second and priority; its next line has the number of suppressed ones.
    public synchronized void logRateLimited(Journal.Priority priority, String sentence,
            Throwable reason) {
        String key = priority.mark(sentence);
        Quiet last = quiet.getOrDefault(key, new Quiet(Long.MIN_VALUE, 0));
        if (Time.now() < last.until()) {
            onFailure.accept(reason);
            quiet.put(key, new Quiet(last.until(), last.unsaid() + 1));
            return;
        }
        String others = last.unsaid() == 0 ? "" : " (and " + last.unsaid() + " before it)";
        log(priority, sentence + others, reason);
        quiet.put(key, new Quiet(Time.now() + QUIET_MS, 0));
    }

    /// Returns whether the reader of the log has taken nothing for long.
    public boolean isBlocked() {
        return writingSince <= Time.now() - BLOCKED_MS;
    }

    private void write(String line) {
        writingSince = Time.now();
        out.println(line);
        long gone = missed.sumThenReset();
        if (gone > 0) {
            out.println(format(Journal.Priority.WARNING,
                    gone + " log lines were dropped: the reader of the log is too slow"));
        }
        writingSince = Deadline.NEVER;
    }

    /// Writes the remaining lines, but waits no longer than `CLOSE_MS` for their reader.
    @Override public void close() {
        logCounts(Deadline.NEVER);
        writer.shutdown();
        try {
            writer.awaitTermination(CLOSE_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException hurried) {
            Thread.currentThread().interrupt();
        }
    }
}
