package swarm.cli.command;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.function.BooleanSupplier;
import swarm.http.HttpClient;

/// Everything that a command uses: the daemon, the terminal, files and the clock. `HostEnvironment`
/// is the real one. Tests use one with prepared replies that records the output.
public interface Environment extends Api {
    /// In place of a file's name: standard input or output.
    String STANDARD = "-";

    /// A reply of the daemon, with its body still to be read. `mark` is a note for the user: how
    /// old the data may be, or a problem of the node that replied. "" if there is none.
    record Answer(int status, InputStream body, String mark) {
        /// Reads the whole body.
        public byte[] bytes() throws CommandException {
            try (body) {
                return body.readAllBytes();
            } catch (IOException broken) {
                throw CommandException.of("connection to the daemon lost: "
                        + broken.getMessage());
            }
        }
    }

    /// Sends a POST request with bytes that are not JSON.
    ///
    /// @throws IOException if `body` fails; the daemon then gets no end of it
    Answer upload(String target, InputStream body) throws IOException, CommandException;

    /// Sends a POST request whose body is sent while the answer is read.
    Answer converse(String target, HttpClient.Parts body) throws CommandException;

    /// Writes to standard output, or to standard error.
    void write(boolean error, byte[] bytes);

    /// The same for a command that handles a failure itself.
    void writeOrFail(boolean error, byte[] bytes) throws IOException;

    /// Returns standard input to pass on. It is empty if it is a terminal, or is closed.
    InputStream input();

    /// Prints text, always in UTF-8, as Docker's client does.
    default void print(String text) {
        write(false, text.getBytes(StandardCharsets.UTF_8));
    }

    /// Prints a message without control characters, since it may quote what others wrote. Its
    /// commands get this program's name.
    default void printError(String text) {
        write(true, Text.printable(hints().spell(text)).getBytes(StandardCharsets.UTF_8));
    }

    /// Returns whether standard output is a terminal.
    boolean terminal();

    /// Returns the number of lines of the terminal. 0 if it is not known.
    int rows();

    /// Returns whether standard input is a terminal.
    boolean interactive();

    /// Reads one line of standard input. A terminal shows `prompt`, and not what is typed.
    byte[] readHidden(String prompt) throws CommandException;

    /// Like `readHidden`, from the terminal, for a command whose standard input has other data.
    byte[] readHiddenFromTerminal(String prompt) throws CommandException;

    /// Reads a token or key, which the user may have pasted.
    default String readSecret(String prompt) throws CommandException {
        return Passphrase.token(readHidden(prompt));
    }

    /// Returns the encoding of the user's locale.
    Charset localeEncoding();

    boolean exists(String path);

    /// Returns whether the user may write to a file, or connect to a socket.
    boolean mayWrite(String path);

    byte[] file(String path) throws CommandException;

    /// Opens a file, or `STANDARD` input.
    InputStream open(String path) throws CommandException;

    /// Seals the content with the passphrase, and writes it to `STANDARD` output or as a file that
    /// only the user can read. If that fails, any older file stays.
    void writeBackup(String path, String passphrase, InputStream content) throws CommandException;

    /// Returns an environment variable. "" if it is not set.
    String env(String name);

    Instant now();

    /// Returns the user's time zone.
    ZoneId zone();

    void pause(long ms);

    /// A wait in progress, which `close` ends.
    interface Wait extends AutoCloseable {
        Wait SILENT = () -> { };

        @Override void close();
    }

    /// Begins a wait. If it is long, a terminal shows "Waiting for", and `awaited`. A request
    /// outside of a wait is one by itself.
    Wait waitFor(String awaited);

    /// Makes an interrupt print `farewell` and end the process with status 0. It also follows the
    /// error of a lost connection. The command shows its own progress from now on, so slow requests
    /// are no longer reported.
    void onInterrupt(String farewell);

    /// Gives the command time to clean up after an interrupt. Returns the test for an interrupt.
    BooleanSupplier deferInterrupt();

    /// The exit status and the standard output of a program.
    record Output(int status, String text) { }

    /// Runs a program with this standard input.
    Output output(List<String> command, String input) throws CommandException;

    /// Runs Docker's client against the daemon, with the user's terminal. Returns its exit status.
    int runDocker(List<String> words) throws CommandException;

    /// Runs the installer with `install` or `uninstall`, and returns its exit status.
    int runInstaller(String verb) throws CommandException;

    /// Runs the daemon in this process until it ends, with these additional flags.
    void runDaemon(List<String> flags) throws CommandException;

    /// Starts a daemon in the background if none responds, and waits until it responds. Returns
    /// whether one was started for a node that was already in a swarm.
    boolean startDaemon() throws CommandException;

    /// Stops the daemon of the state directory and waits until it has ended. Returns what happened
    /// as a sentence.
    String stopDaemon() throws CommandException;

    /// Returns whether the user is root.
    boolean root();

    /// Returns the command that starts this program for the same daemon.
    default String program() {
        return hints().program() + hints().daemon();
    }

    Hints hints();
}
