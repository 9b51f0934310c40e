package swarm.runtime;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/// Runs a short program of the system, and collects its output.
public final class Subprocess {
    /// Root's PATH lacks these on some systems.
    private static final List<String> SYSTEM_DIRS = List.of("/usr/sbin", "/sbin");
    /// One thread runs nearly all programs. A caller that finds no idle server starts another, so a
    /// program that hangs delays no other.
    private static final Queue<ForkServer> IDLE = new ArrayBlockingQueue<>(1);
    /// The servers whose programs have not ended yet. Its lock also guards `ending`.
    private static final Set<ForkServer> BUSY = new HashSet<>();
    /// Set by `killAll`, and never unset.
    private static boolean ending;

    private Subprocess() { }

    /// Whether a program succeeded, and what it printed on standard output and standard error.
    public record Result(boolean succeeded, String output, String errors) {
        /// The result if there was nothing to run.
        public static final Result NOTHING = new Result(true, "", "");

        /// Returns the output, or throws the [#failure] if the program has failed.
        public String orFail(String what) throws IOException {
            if (!succeeded) {
                throw failure(what);
            }
            return output;
        }

        /// Returns an exception whose message begins with `what`, and has the first error as the
        /// cause. Warnings begin with `#`, and a line that ends with a colon goes on in the next.
        public IOException failure(String what) {
            return new IOException(what + ": " + errors.replaceAll(": *\n", ": ").lines()
                    .filter(line -> !line.startsWith("#")).findFirst().orElse(""));
        }
    }

    /// Returns the file of a program, given by name or absolute path; empty if it is not installed.
    public static Optional<Path> find(String program) {
        String path = Optional.ofNullable(System.getenv("PATH")).orElse("/usr/bin:/bin");
        return Stream.concat(Stream.of(path.split(":")), SYSTEM_DIRS.stream())
                .map(dir -> Path.of(dir).resolve(program)).filter(Files::isExecutable)
                .findFirst();
    }

    /// Returns the file of a program that must be installed.
    public static String file(String program) throws IOException {
        return find(program).orElseThrow(
                () -> new IOException("the program " + program + " is missing")).toString();
    }

    /// Runs a program with this text as its input, and waits for its end.
    ///
    /// @throws IOException if it cannot be started, or has to be killed because it hangs
    public static Result run(String input, long timeoutS, String program, String... arguments)
            throws IOException {
        // The search of PATH and the start of the shell can meet a file share.
        return BlockingCalls.run("program", () -> findAndRun(input, timeoutS, program, arguments));
    }

    /// Kills the programs that run, and refuses new ones, because this process is about to end.
    /// Otherwise one that hangs could go on later, and undo the work of the next daemon.
    public static void killAll() {
        synchronized (BUSY) {
            ending = true;
            BUSY.forEach(ForkServer::kill);
        }
    }

    private static Result findAndRun(String input, long timeoutS, String program,
            String... arguments) throws IOException {
        List<String> words = new ArrayList<>(List.of(file(program)));
        words.addAll(List.of(arguments));
        ForkServer idle = IDLE.poll();
        Optional<Result> result =
                idle == null ? Optional.empty() : run(idle, input, timeoutS, words);
        return result.isPresent() ? result.get() : run(new ForkServer(), input, timeoutS, words)
                .orElseThrow(() -> new IOException("cannot start " + program + ": sh has ended"));
    }

    /// Runs a program on a server, which is kept for the next one if it has replied.
    private static Optional<Result> run(ForkServer server, String input, long timeoutS,
            List<String> words) throws IOException {
        Path program = Path.of(words.getFirst()).getFileName();
        Optional<Result> result = Optional.empty();
        try {
            markBusy(server);
            result = server.run(input, words).get(timeoutS, TimeUnit.SECONDS);
            return result;
        } catch (TimeoutException e) {
            server.kill();
            throw new IOException(program + " did not end within " + timeoutS
                    + " s and was killed", e);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof Error fatal) {
                throw fatal;
            }
            throw new IOException("cannot read the output of " + program + ": "
                    + e.getCause().getMessage(), e.getCause());
        } catch (InterruptedException e) {
            server.kill();
            Thread.currentThread().interrupt();
            throw new IOException(program + " was interrupted", e);
        } finally {
            synchronized (BUSY) {
                BUSY.remove(server);
            }
            if (result.isEmpty() || !IDLE.offer(server)) {
                server.close();
            }
        }
    }

    private static void markBusy(ForkServer server) throws IOException {
        synchronized (BUSY) {
            if (ending) {
                throw new IOException("the daemon is stopping");
            }
            BUSY.add(server);
        }
    }
}
