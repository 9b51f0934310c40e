package swarm.cli.command;

import java.util.List;

/// Formats help texts like Docker: usage, purpose, and commands and options in two columns,
/// wrapped at 80 characters.
public final class Help {
    private static final int WIDTH = 80;
    private static final int COMMANDS_COLUMN = 16;
    private static final String SLOT = "A slot is one replica of a service, such as web.1.";

    /// Commands under one heading.
    public record Section(String title, List<Command> commands) { }

    private Help() {
    }

    /// Returns the help for one command, or for a group with the commands in `sections`.
    public static String of(Command command, List<Section> sections, List<Flag> flags) {
        StringBuilder out = new StringBuilder(command.usage());
        out.append('\n').append(command.purpose()).append('\n');
        for (Section section : sections) {
            out.append('\n').append(section.title()).append(":\n");
            for (Command each : section.commands()) {
                row(out, "  " + each.name(), COMMANDS_COLUMN, each.purpose());
            }
        }
        int column = 0;
        for (Flag flag : flags) {
            column = Math.max(column, flag.usage().length() + 3);
        }
        out.append(flags.isEmpty() ? "" : "\nOptions:\n");
        for (Flag flag : flags) {
            row(out, flag.usage(), column, flag.text());
        }
        boolean namesSlots = out.indexOf("slot") >= 0;
        return out + (namesSlots ? "\n" + SLOT : "") + "\nThe manual begins at `man swarm`.\n";
    }

    /// Appends a text that is wrapped from `column` on, after `name`. A word that is longer than a
    /// line is broken, unless it is a command in backticks.
    public static void row(StringBuilder out, String name, int column, String text) {
        out.append(name).repeat(' ', column - name.length());
        String left = text;
        while (left.length() > WIDTH - column) {
            int blank = left.lastIndexOf(' ', WIDTH - column);
            if (blank <= 0 && left.startsWith("`")) {
                blank = left.indexOf(' ');
                if (blank < 0) {
                    break;
                }
            }
            int end = blank > 0 ? blank : WIDTH - column;
            out.append(left, 0, end).append('\n').repeat(' ', column);
            left = left.substring(blank > 0 ? end + 1 : end);
        }
        out.append(left).append('\n');
    }
}
