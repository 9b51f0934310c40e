package swarm.runtime;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/// Runs a short program of the system, and collects its output.
public final class Subprocess {
    /// Root's PATH lacks these on some systems.
    private static final List<String> SYSTEM_DIRS = List.of("/usr/sbin", "/sbin");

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

    /// Returns the file of a program; empty if it is not installed.
    public static Optional<Path> find(String program) {
        String path = Optional.ofNullable(System.getenv("PATH")).orElse("/usr/bin:/bin");
        return Stream.concat(Stream.of(path.split(":")), SYSTEM_DIRS.stream())
                .map(dir -> Path.of(dir, program)).filter(Files::isExecutable).findFirst();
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
        List<String> words = new ArrayList<>(List.of(file(program)));
        words.addAll(List.of(arguments));
        Process process = new ProcessBuilder(words).start();
        Thread.ofVirtual().name("input of " + program).start(() -> write(process, input));
        FutureTask<String> errors = new FutureTask<>(() -> text(process.getErrorStream()));
        FutureTask<Result> end = new FutureTask<>(() -> {
            String output = text(process.getInputStream());
            return new Result(process.waitFor() == 0, output, errors.get());
        });
        Thread.ofPlatform().daemon().name("errors of " + program).start(errors);
        Thread.ofPlatform().daemon().name("output of " + program).start(end);
        try {
            return end.get(timeoutS, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.toHandle().destroyForcibly();
            throw new IOException(program + " did not end within " + timeoutS
                    + " s and was killed", e);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof Error fatal) {
                throw fatal;
            }
            throw new IOException("cannot read the output of " + program, e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(program + " was interrupted", e);
        }
    }

    private static String text(InputStream from) throws IOException {
        try (from) {
            return new String(from.readAllBytes(), StandardCharsets.UTF_8).strip();
        }
    }

    /// Writes on a thread of its own, because a program may print much before it has read all.
    private static void write(Process process, String input) {
        try (OutputStream to = process.getOutputStream()) {
            to.write(input.getBytes(StandardCharsets.UTF_8));
        } catch (IOException ended) {
            // The program has ended early. Its exit status tells why.
        }
    }
}
