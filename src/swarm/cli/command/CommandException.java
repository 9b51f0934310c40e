package swarm.cli.command;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.Locale;
import swarm.core.model.Phrases;

/// Ends a command without success. Contains the text for standard error and the exit status. Only
/// `Cli` catches it, except in commands that continue with their next argument.
///
/// Source: Docker's client exits with 125 for invalid flags and with 1 otherwise.
public final class CommandException extends Exception {
    private static final long serialVersionUID = 1;
    static final int BAD_FLAGS = 125;

    /// The exit status of the process.
    public final int exit;
    /// The status of the HTTP response that caused it. 0 if there was none.
    public final int answered;
    /// The error in that response. Empty if there was none.
    public final String error;

    private CommandException(String message, int exit, int answered, String error) {
        super(message);
        this.exit = exit;
        this.answered = answered;
        this.error = error;
    }

    public static CommandException of(String message) {
        return of(message, 1);
    }

    public static CommandException of(String message, int exit) {
        return new CommandException(message, exit, 0, "");
    }

    /// Creates the exception for a failed file operation. The JDK's message is often only the
    /// file's name, so the kind of error is added.
    public static CommandException of(String tried, IOException why) {
        String kind = why.getClass().getSimpleName().replace("Exception", "");
        boolean bare = why instanceof FileSystemException said && said.getReason() == null;
        return of("cannot " + tried + ": " + (bare
                ? kind.replaceAll("\\B[A-Z]", " $0").toLowerCase(Locale.ROOT) : why.getMessage()));
    }

    /// Creates the exception for a failure that another program has already reported.
    public static CommandException silent(int exit) {
        return new CommandException("", exit, 0, "");
    }

    public static CommandException badFlags(String message) {
        return new CommandException(message, BAD_FLAGS, 0, "");
    }

    /// Creates the exception for a refusal by the daemon.
    public static CommandException answered(int status, String message) {
        return new CommandException("Error response from daemon: " + message
                + Phrases.remedy(message), 1, status, message);
    }

    /// Throws an exception if there were problems.
    public static void unless(String problems) throws CommandException {
        if (!problems.isEmpty()) {
            throw of(problems);
        }
    }
}
