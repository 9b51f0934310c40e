package swarm.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

/// Writing to the log never waits, even if its reader is blocked.
final class EventLogTest {
    /// A pipe whose reader is blocked until `read` is released.
    private static final class Pipe extends OutputStream {
        private final Thread speaker = Thread.currentThread();
        private final Semaphore read = new Semaphore(0);
        private final ByteArrayOutputStream taken = new ByteArrayOutputStream();

        @Override public void write(int b) {
            write(new byte[] {(byte) b}, 0, 1);
        }

        @Override public void write(byte[] bytes, int offset, int length) {
            assertNotSame(speaker, Thread.currentThread(), "whoever speaks waits for the reader");
            read.acquireUninterruptibly();
            read.release();
            taken.write(bytes, offset, length);
        }
    }

    @Test void unreadLinesDoNotBlockAndAreCounted() throws IOException {
        Pipe pipe = new Pipe();
        int more = 2 * EventLog.LINES_MAX;
        try (EventLog log = new EventLog(new PrintStream(pipe, true), false, _ -> { })) {
            for (int i = 0; i < more; i++) {
                log.info("line " + i);
            }
            pipe.read.release();
            Lab.await("each line is written or counted", () -> accounted(pipe) >= more);
        }
        String text = pipe.taken.toString();
        assertTrue(text.lines().findFirst().orElseThrow().endsWith(" line 0"));
        assertTrue(text.contains(" log lines were dropped"));
        assertEquals(more, accounted(pipe));
    }

    private static int accounted(Pipe pipe) {
        return pipe.taken.toString().lines().mapToInt(line ->
                line.contains(" were dropped") ? Integer.parseInt(line.split(" ")[1]) : 1).sum();
    }

    @Test void eventsThatOutsidersCauseAreRateLimited() {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        try (EventLog log = new EventLog(new PrintStream(output, true), false, _ -> { })) {
            for (int i = 0; i < 1_000; i++) {
                log.warnRateLimited("a connection", new IOException("cause " + i));
            }
            log.warnRateLimited("another port", new IOException("cause"));
        }
        List<String> lines = output.toString().lines().toList();
        assertTrue(lines.getFirst().endsWith(" a connection: cause 0"), lines.getFirst());
        assertTrue(lines.getLast().endsWith(" another port: cause"), lines.getLast());
        assertTrue(lines.size() < 1_000, lines.size() + " lines");
    }

    private record Named(String name) { }

    @Test void eachLineForTheJournalHasAPriority() {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        try (EventLog log = new EventLog(new PrintStream(output, true), true, _ -> { })) {
            log.beginWith(new Named("first"));
            log.info("two\n<4>lines");
            log.event(LogLine.warning(new Named("a\nb")));
            log.event(LogLine.warning(new Named("flood")).limited("key", 0));
            log.warn("a step", new IllegalStateException("bug"));
        }
        List<String> lines = output.toString().replaceAll(">\\d\\S+Z ", ">").lines().toList();
        assertEquals(List.of("<6>Named Name=\"first\"", "<6>two <4>lines",
                "<4>Named Name=\"a\\nb\"", "<3>a step: bug",
                "<3>\tjava.lang.IllegalStateException: bug"), lines.subList(0, 5));
        assertTrue(lines.getLast().startsWith("<4>Named Name=\"flood\" Count=1 "), lines::toString);
    }

    @Test void bugIsLoggedWithItsStackTraceAndCauses() {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        try (EventLog log = new EventLog(new PrintStream(output, true), false, _ -> { })) {
            log.warn("a step", new IllegalStateException("outer", new IOException("inner")));
        }
        String text = output.toString();
        assertTrue(text.contains(" a step: outer\n\tjava.lang.IllegalStateException: outer\n"
                + "\t\tat swarm.runtime.EventLogTest."), text);
        assertTrue(text.contains("\n\tCaused by: java.io.IOException: inner\n"), text);
    }
}
