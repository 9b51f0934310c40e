package swarm.cli.host;

import java.util.function.Consumer;
import swarm.cli.command.Environment;
import swarm.runtime.Time;

/// Prints what a command waits for, once for each wait that is long.
///
/// An edge. Of nested waits only the outermost is reported, because it has the purpose. Nothing is
/// printed after the end of a wait, so a notice never interrupts a result or a prompt.
final class WaitNotice {
    private final long delayMs;
    private final Consumer<String> terminal;
    /// The number of outermost waits that have ended.
    private long ended;
    /// Whether a wait is in progress.
    private boolean waiting;

    WaitNotice(long delayMs, Consumer<String> terminal) {
        this.delayMs = delayMs;
        this.terminal = terminal;
    }

    synchronized Environment.Wait begin(String awaited) {
        if (waiting) {
            return Environment.Wait.SILENT;
        }
        waiting = true;
        long number = ended;
        Thread.ofPlatform().daemon().name("notice").start(() -> printIfLong(number, awaited));
        return this::end;
    }

    private synchronized void printIfLong(long number, String awaited) {
        if (!Time.await(this, Time.now() + delayMs, () -> ended > number)) {
            terminal.accept("Waiting for " + awaited + "...\n");
        }
    }

    private synchronized void end() {
        waiting = false;
        ended++;
        notifyAll();
    }
}
