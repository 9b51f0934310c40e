package swarm.cli;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Optional;
import swarm.cli.command.CommandContext;
import swarm.cli.command.CommandException;
import swarm.io.engine.LogFrame;
import swarm.runtime.Time;

/// Passes standard input to the container of `service run`, and prints the container's output.
///
/// An edge. Each direction has a thread, so a stalled pipe does not keep the command's own thread
/// from noticing an interrupt.
final class RunStreams implements AutoCloseable {
    private static final int PART_BYTES = 64 << 10;
    private static final int NOT_FOUND = 404;
    private static final int UNAVAILABLE = 503;

    private final CommandContext context;
    private final InputStream input;
    private final byte[] part = new byte[PART_BYTES];
    /// The thread that prints; empty before [#attach].
    private Optional<Thread> printer = Optional.empty();
    /// Whether a byte of input was read. Set by the thread that sends it.
    private volatile boolean hasInput;
    /// Why attaching, reading input or writing output has failed; else "". Any thread sets it.
    private volatile String failure = "";
    /// Why the container's output has broken off; "" if it has not. Set by the printer.
    private volatile String cut = "";

    RunStreams(CommandContext context) {
        this.context = context;
        this.input = context.environment.input();
    }

    /// Connects to a container that waits for its client, and is then started. Throws if its node
    /// was not reached. Any other error is a [#failure], because a second connection would find
    /// the container's input closed.
    void attach(String container) throws CommandException {
        try {
            InputStream output =
                    context.converse("/containers/" + container + "/run", this::readInput).body();
            printer = Optional.of(
                    Thread.ofPlatform().daemon().name("output").start(() -> printAll(output)));
        } catch (CommandException refused) {
            if (refused.answered == UNAVAILABLE) {
                throw refused;
            }
            // COMPAT(0.16.0): pass every message on, as only a manager of 0.14.0 lacks this route
            failure = refused.answered != NOT_FOUND ? refused.getMessage()
                    : "this manager cannot pass the command's input and output; if it runs "
                    + "0.14.0, upgrade it or use another manager";
        }
    }

    /// Waits for the end of the output for at most this time. Returns false if it had already ended
    /// or has not begun.
    boolean follow(long ms) {
        Optional<Thread> running = printer.filter(Thread::isAlive);
        running.ifPresent(thread -> Time.awaitEnd(thread, ms));
        return running.isPresent();
    }

    /// Returns why the command must be stopped; "" if it may continue.
    String failure() {
        boolean lacksInput = failure.isEmpty() && hasInput && !cut.isEmpty();
        return lacksInput ? "its input and output may be incomplete: " + cut : failure;
    }

    String cut() {
        return cut;
    }

    private byte[] readInput() throws IOException {
        try {
            int count = Math.max(0, input.read(part));
            hasInput |= count > 0;
            return Arrays.copyOf(part, count);
        } catch (IOException unreadable) {
            failure = "cannot read standard input: " + unreadable.getMessage();
            throw unreadable;
        }
    }

    private void printAll(InputStream output) {
        try {
            LogReader.copy(output, this::print);
        } catch (CommandException broken) {
            cut = failure.isEmpty() ? broken.getMessage() : "";
        }
    }

    private void print(LogFrame frame) throws CommandException {
        try {
            context.environment.writeOrFail(frame.stream() == LogFrame.STDERR, frame.line());
        } catch (IOException failed) {
            failure = "cannot write its output: " + failed.getMessage();
            throw CommandException.of(failure);
        }
    }

    /// An interrupt closes the connection that a thread reads.
    @Override public void close() {
        printer.ifPresent(Thread::interrupt);
    }
}
