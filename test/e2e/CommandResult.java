package e2e;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// A program that has ended: its exit status, its output and its duration.
public record CommandResult(List<String> command, int status, String out, String err, long ms) {
    public static final long TIMEOUT_S = 300;

    /// Runs a program with empty standard input. If it takes too long, it is
    /// killed and the test fails.
    public static CommandResult run(Map<String, String> environment, List<String> command)
            throws IOException {
        return run(environment, command, TIMEOUT_S);
    }

    public static CommandResult run(Map<String, String> environment, List<String> command,
            long timeoutS) throws IOException {
        Path dir = TempDirectory.make("swr");
        Path out = dir.resolve("out");
        Path err = dir.resolve("err");
        try {
            ProcessBuilder builder = new ProcessBuilder(command)
                    .redirectInput(Path.of("/dev/null").toFile())
                    .redirectOutput(out.toFile()).redirectError(err.toFile());
            builder.environment().putAll(environment);
            long begun = System.nanoTime();
            Process process = builder.start();
            boolean ended = await(process, timeoutS);
            long ms = (System.nanoTime() - begun) / 1_000_000;
            if (!ended) {
                process.destroyForcibly();
                throw new AssertionError("no end after " + timeoutS + " s: " + command + "\n"
                        + text(out) + text(err));
            }
            return new CommandResult(command, process.exitValue(), text(out), text(err), ms);
        } finally {
            TempDirectory.remove(dir);
        }
    }

    public static CommandResult run(String... command) throws IOException {
        return run(Map.of(), List.of(command));
    }

    /// Waits until the process has ended, for at most this many seconds; returns whether it has.
    public static boolean await(Process process, long seconds) throws IOException {
        try {
            return process.waitFor(seconds, TimeUnit.SECONDS);
        } catch (InterruptedException stopped) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("stopped while waiting for a process");
        }
    }

    /// Returns this, or fails if the exit status is not 0.
    public CommandResult ok() {
        if (status != 0) {
            throw new AssertionError("status " + status + " of " + command + "\n" + out + err);
        }
        return this;
    }

    /// The standard output without the last line break.
    public String text() {
        return out.stripTrailing();
    }

    public List<String> lines() {
        return out.lines().toList();
    }

    private static String text(Path file) throws IOException {
        return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    }
}
