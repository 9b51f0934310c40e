package swarm.cli.command;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Spells the commands in advice so that this user can type them as they are printed. Advice has
/// them in backticks and as root would type them, because a daemon does not know its client.
///
/// A command is for the daemon that the user has asked. The writer of the advice marks any other
/// command with two backticks on each side: one for another host, or for no daemon.
///
/// @param program     the command with which the user has started this program
/// @param sudoProgram the command that starts it with sudo
/// @param needsSudo   whether the user manages root's node, but not from a shell of root
/// @param elsewhere   the command for marked advice. It differs only in a lab, whose commands name
///                    their node.
/// @param daemon      the typed options that name the daemon, each word after a space
public record Hints(String program, String sudoProgram, boolean needsSudo, String elsewhere,
        String daemon) {
    /// The commands that start or end a node. They act on the daemon of the user who runs them.
    public static final List<String> NODE_COMMANDS =
            List.of("init", "join", "restore", "leave", "daemon");
    private static final List<String> INSTALL_COMMANDS =
            List.of("install", "uninstall", "docker-socket");
    private static final String ROOTS_PROGRAMS =
            "dmesg|ethtool|ip6?tables[a-z-]*|journalctl|kill|modprobe|ss|sysctl|systemctl|"
                    + "timedatectl";
    /// The backticks, the words after the program, and the first of these.
    private static final Pattern COMMAND = Pattern.compile("(``?)swarm (([^` ]*)[^`]*)\\1");

    public Hints(String program, String sudoProgram, boolean needsSudo) {
        this(program, sudoProgram, needsSudo, program, "");
    }

    public Hints withElsewhere(String command) {
        return new Hints(program, sudoProgram, needsSudo, command, daemon);
    }

    public Hints withDaemon(String options) {
        return new Hints(program, sudoProgram, needsSudo, elsewhere, options);
    }

    /// Returns the advice with this user's commands.
    public String spell(String advice) {
        return COMMAND.matcher(needsSudo ? withSudo(advice) : advice).replaceAll(found ->
                Matcher.quoteReplacement("`" + start(found) + " " + found.group(2) + "`"));
    }

    /// Returns the words that replace `swarm`. A command that begins with an option has its daemon.
    private String start(MatchResult command) {
        String verb = command.group(3);
        boolean isMarked = command.group(1).length() == 2;
        boolean isRoots = NODE_COMMANDS.contains(verb) || INSTALL_COMMANDS.contains(verb);
        String start = needsSudo && isRoots ? sudoProgram : isMarked ? elsewhere : program;
        return isMarked || verb.startsWith("-") ? start : start + daemon;
    }

    /// Returns the command that starts this program for one of the `NODE_COMMANDS`.
    public String nodeProgram() {
        return needsSudo ? sudoProgram : program;
    }

    /// `docker` gets sudo only if this program has it, so that both use the same logins.
    private String withSudo(String advice) {
        String programs = ROOTS_PROGRAMS + (program.equals(sudoProgram) ? "|docker" : "");
        return advice.replaceAll("`(?=(" + programs + ")[ `])", "`sudo ");
    }

    /// Returns a word as a shell needs it.
    public static String quoted(String word) {
        return word.matches("[\\w@%+=:,./-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
    }
}
