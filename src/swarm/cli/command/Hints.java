package swarm.cli.command;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Spells the commands in advice so that this user can type them as they are printed. Advice has
/// them in backticks and as root would type them, because a daemon does not know its client.
///
/// @param program     the command with which the user has started this program
/// @param sudoProgram the command that starts it with sudo
/// @param needsSudo   whether the user manages root's node, but not from a shell of root
/// @param onManager   the command for advice that is to be followed "on a manager". It differs only
///                    in a lab, whose commands name their node.
/// @param daemon      the typed options that name the daemon, each word after a space
public record Hints(String program, String sudoProgram, boolean needsSudo, String onManager,
        String daemon) {
    /// The commands that start or end a node. They act on the daemon of the user who runs them.
    public static final List<String> NODE_COMMANDS =
            List.of("init", "join", "restore", "leave", "daemon");
    private static final List<String> INSTALL_COMMANDS =
            List.of("install", "uninstall", "docker-socket");
    private static final String ROOTS_PROGRAMS =
            "dmesg|ethtool|ip6?tables[a-z-]*|journalctl|kill|modprobe|ss|sysctl|systemctl|"
                    + "timedatectl";

    public Hints(String program, String sudoProgram, boolean needsSudo) {
        this(program, sudoProgram, needsSudo, program, "");
    }

    public Hints withOnManager(String command) {
        return new Hints(program, sudoProgram, needsSudo, command, daemon);
    }

    public Hints withDaemon(String options) {
        return new Hints(program, sudoProgram, needsSudo, onManager, options);
    }

    /// Returns the advice with this user's commands.
    public String spell(String advice) {
        String text = daemon.isEmpty() ? advice : withTypedDaemon(advice);
        text = needsSudo ? withSudo(text) : text;
        if (!onManager.equals(program)) {
            text = text.replaceAll("`swarm (?=[^`]*` on a manager)",
                    Matcher.quoteReplacement("`" + onManager + " "));
        }
        return text.replace("`swarm ", "`" + program + " ");
    }

    /// Adds the daemon to the commands that are for it: not to those for another host, which are
    /// followed by their place, nor to the installer's, nor to one that names a daemon itself.
    private String withTypedDaemon(String advice) {
        String others = "-|" + String.join("|", INSTALL_COMMANDS) + "|[^`]*` (on|there)\\b";
        return advice.replaceAll("(?<=`swarm)(?= (?!" + others + "))",
                Matcher.quoteReplacement(daemon));
    }

    /// Returns the command that starts this program for one of the `NODE_COMMANDS`.
    public String nodeProgram() {
        return needsSudo ? sudoProgram : program;
    }

    /// `docker` gets sudo only if this program has it, so that both use the same logins.
    private String withSudo(String advice) {
        String programs = ROOTS_PROGRAMS + (program.equals(sudoProgram) ? "|docker" : "");
        String commands =
                String.join("|", NODE_COMMANDS) + "|" + String.join("|", INSTALL_COMMANDS);
        return advice.replaceAll("`(?=(" + programs + ")[ `])", "`sudo ")
                .replaceAll("`(?=swarm(" + Pattern.quote(daemon) + ")? (" + commands + ")[ `])",
                        "`sudo ")
                .replace("`sudo swarm ", "`" + sudoProgram + " ");
    }

    /// Returns a word as a shell needs it.
    public static String quoted(String word) {
        return word.matches("[\\w@%+=:,./-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
    }
}
