package swarm.cli;

import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import swarm.cli.command.CommandException;
import swarm.cli.command.Environment;

/// Finds out whether a command is given input, for a command that cannot pass it on.
///
/// An edge. Only its end proves a pipe empty, because the program before it may be slow.
final class StandardInput {
    /// The time for the end of an empty pipe to arrive, also through ssh.
    private static final long END_MS = 2_000;

    private StandardInput() {
    }

    /// Returns whether standard input is a terminal, is closed, or ends without a byte. Bytes that
    /// are already there stay unread: they may be the rest of the script that has this command.
    static boolean isEmpty(Environment environment) {
        if (environment.interactive()) {
            return true;
        }
        try {
            InputStream in = environment.open(Environment.STANDARD);
            if (in.available() > 0) {
                return false;
            }
            FutureTask<Integer> first = new FutureTask<>(in::read);
            Thread.ofPlatform().daemon().name("input").start(first);
            return first.get(END_MS, TimeUnit.MILLISECONDS) < 0;
        } catch (IOException | CommandException | ExecutionException closed) {
            return true;
        } catch (TimeoutException | InterruptedException stillOpen) {
            return false;
        }
    }
}
