package swarm.cli.command;

import java.util.List;

/// One row of a table of commands: what its help shows, what it does, and the table of its flags
/// (`Flag`). In a table `name` is one word; `Cli.find` adds the words before it.
///
/// Usage errors have Docker's messages and exit codes.
public record Command(String name, String arguments, String purpose, Action action,
        List<Flag> flags) {
    /// At the end of `arguments`: flags end at the first argument, because the rest
    /// belongs to the container.
    private static final String TRAILING = "[ARG...]";

    public interface Action {
        void run(CommandContext context) throws CommandException;
    }

    public Command(String name, String arguments, String purpose, Action action) {
        this(name, arguments, purpose, action, List.of());
    }

    boolean flagsEndAtArgument() {
        return arguments.endsWith(TRAILING);
    }

    String usage() {
        return "Usage:  " + name + (flags.isEmpty() ? "" : " [OPTIONS]")
                + (arguments.isEmpty() ? "" : " " + arguments) + "\n";
    }

    /// Returns the exception for invalid flags.
    public CommandException usageError(String reason) {
        return CommandException.badFlags(reason + "\n\n" + usage());
    }

    /// Checks the number of arguments. Those in brackets are optional, those
    /// with dots may be repeated.
    void checkCount(int count) throws CommandException {
        boolean any = arguments.contains("...");
        int least = 0;
        int most = arguments.isEmpty() ? 0 : arguments.split(" ").length;
        for (String word : arguments.split(" ")) {
            least += word.isEmpty() || word.startsWith("[") ? 0 : 1;
        }
        if (count < least || count > most && !any) {
            throw CommandException.of("swarm: '" + name + "' "
                    + (least == 0 ? "accepts no arguments"
                    : "requires " + (any ? "at least " : "") + least + " argument") + "\n\n"
                    + usage());
        }
    }
}
