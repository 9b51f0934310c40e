package swarm.runtime;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;

/// A long-lived shell that starts programs for this process, one at a time. A fork of the JVM
/// copies its page tables, and makes it fault on each page that it writes afterwards. That costs
/// several times as much as `ip` itself. The JDK's cheaper way needs a file of the JDK, see `Main`.
///
/// The shell reads commands from its standard input, so it ends with this process. It replies to
/// each with four fields, which end with a zero byte. So the programs must print only text.
///
/// ```
/// (empty: the command was received) 0 OUTPUT 0 STATUS 0 ERRORS 0
/// ```
///
/// Source: the start method `forkserver` of Python's multiprocessing.
final class ForkServer {
    private static final int FIELDS = 4;
    /// A longer input goes through a file. Where `sh` is bash, it reads its commands byte by byte
    /// (POSIX sh, STDIN), which takes about a millisecond for each kilobyte.
    private static final int INLINE_CHARS_MAX = 4_096;
    /// That of the names of files, which are among the arguments.
    private static final Charset ENCODING = Charset.forName(System.getProperty("native.encoding"));

    private final Process shell;
    private final byte[] buffer = new byte[8_192];
    /// Writes and reads, which can neither time out nor be interrupted.
    private final ExecutorService thread = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().daemon().name("fork-server").factory());

    ForkServer() throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder("/bin/sh").redirectError(ProcessBuilder.Redirect.DISCARD);
        // Callers parse the output, so it must not be translated.
        builder.environment().put("LC_ALL", "C");
        shell = builder.start();
        // Stays in the buffer until the first command is sent.
        shell.getOutputStream().write(OomScore.RESET.getBytes(ENCODING));
    }

    /// Runs a program. The result is empty if the shell had ended, and so has not started it.
    Future<Optional<Subprocess.Result>> run(String input, List<String> words) throws IOException {
        String program = words.stream().map(ForkServer::quoted).collect(Collectors.joining(" "));
        if (program.indexOf('\0') >= 0 || input.indexOf('\0') >= 0) {
            throw new IOException("cannot pass a zero byte to " + words.getFirst());
        }
        return thread.submit(() -> feed(input, program));
    }

    private Optional<Subprocess.Result> feed(String input, String program) throws IOException {
        if (input.isEmpty()) {
            return execute("exec </dev/null " + program);
        }
        Optional<Path> file = input.length() > INLINE_CHARS_MAX ? save(input) : Optional.empty();
        if (file.isEmpty()) {
            return execute("printf %s " + quoted(input) + " | " + program);
        }
        try {
            return execute("exec <" + quoted(file.get().toString()) + " " + program);
        } finally {
            file.get().toFile().delete();
        }
    }

    /// Returns a new file with the input, which only this user can read. Empty if it cannot be
    /// written: programs must also run while the disk is full.
    private static Optional<Path> save(String input) {
        Optional<Path> file = Optional.empty();
        try {
            file = Optional.of(Files.createTempFile("swarm-input", ""));
            Files.write(file.get(), input.getBytes(ENCODING), StandardOpenOption.WRITE);
            return file;
        } catch (IOException full) {
            file.ifPresent(partial -> partial.toFile().delete());
            return Optional.empty();
        }
    }

    private Optional<Subprocess.Result> execute(String pipeline) throws IOException {
        // The braces keep a command that is cut short from running.
        String command = "{ printf '\\0'; errors=$(" + pipeline + " 2>&1 >&3 3>&-); "
                + "printf '\\0%s\\0%s\\0' $? \"$errors\"; } 3>&1\n";
        return send(command) ? Optional.of(receive()) : Optional.empty();
    }

    private static String quoted(String text) {
        return "'" + text.replace("'", "'\\''") + "'";
    }

    /// Returns whether the shell has received the command.
    private boolean send(String command) {
        try {
            OutputStream commands = shell.getOutputStream();
            commands.write(command.getBytes(ENCODING));
            commands.flush();
            return shell.getInputStream().read() == 0;
        } catch (IOException ended) {
            return false;
        }
    }

    private Subprocess.Result receive() throws IOException {
        ByteArrayOutputStream reply = new ByteArrayOutputStream();
        String[] fields = {};
        while (fields.length < FIELDS) {
            int count = shell.getInputStream().read(buffer);
            if (count < 0) {
                throw new EOFException("the shell that has started it was killed");
            }
            reply.write(buffer, 0, count);
            if (buffer[count - 1] == 0) {
                fields = reply.toString(StandardCharsets.UTF_8).split("\0", -1);
            }
        }
        if (fields.length > FIELDS || !fields[1].matches("[0-9]+")) {
            throw new IOException("it is not text");
        }
        return new Subprocess.Result(fields[1].equals("0"), fields[0].strip(), fields[2].strip());
    }

    /// Kills the shell and its program.
    void kill() {
        shell.descendants().forEach(ProcessHandle::destroyForcibly);
        shell.toHandle().destroyForcibly();
    }

    /// Ends the shell once its program has ended.
    void close() {
        thread.execute(shell::destroyForcibly);
        thread.shutdown();
    }
}
