package swarm.cli;

import java.util.List;

/// One row of a table of commands: what its help shows, what it does, and the table of its flags
/// (`Flag`). In a table `name` is one word; [#find] adds the words before it.
///
/// Usage errors have Docker's messages and exit codes.
record Command(String name, String arguments, String purpose, Action action, List<Flag> flags) {
    /// At the end of `arguments`: flags end at the first argument, because the rest
    /// belongs to the container.
    private static final String TRAILING = "[ARG...]";

    interface Action {
        void run(CommandContext context) throws CommandException;
    }

    Command(String name, String arguments, String purpose, Action action) {
        this(name, arguments, purpose, action, List.of());
    }

    /// Returns the command of that name in a group, which the words in `path` select.
    static Command find(List<Command> group, String path, String name) throws CommandException {
        for (Command row : group) {
            if (row.name.equals(name)) {
                return new Command(path + " " + name, row.arguments, row.purpose, row.action,
                        row.flags);
            }
        }
        String hint = "\n\nRun '" + path + " --help' for more information";
        throw name.startsWith("-") ? CommandException.badFlags("unknown flag: " + name + hint)
                : CommandException.of("swarm: unknown command: " + path + " " + name
                        + Suggestion.of(name, Cli.known(path, group)) + hint);
    }

    boolean flagsEndAtArgument() {
        return arguments.endsWith(TRAILING);
    }

    String usage() {
        return "Usage:  " + name + (flags.isEmpty() ? "" : " [OPTIONS]")
                + (arguments.isEmpty() ? "" : " " + arguments) + "\n";
    }

    /// Returns the exception for invalid flags.
    CommandException usageError(String reason) {
        return CommandException.badFlags(reason + "\n\n" + usage());
    }

    /// Checks the number of arguments. Those in brackets are optional, those
    /// with dots may be repeated.
    void checkCount(int count) throws CommandException {
        boolean any = arguments.contains("...");
        int least = 0;
        for (String word : arguments.split(" ")) {
            least += word.isEmpty() || word.startsWith("[") ? 0 : 1;
        }
        if (count < least || count > least && !any) {
            throw CommandException.of("swarm: '" + name + "' "
                    + (least == 0 ? "accepts no arguments"
                    : "requires " + (any ? "at least " : "") + least + " argument") + "\n\n"
                    + usage());
        }
    }
}
