package swarm.cli.command;

import java.util.List;

/// The node that root runs for the whole host, as other users meet it.
///
/// A user without a daemon uses this node, as Docker's users do. The commands that start or end a
/// node are refused instead. A script for a user's own daemon must not make the host leave its
/// swarm, and a forgotten `sudo` must not start a second node.
public final class HostNode {
    private static final String SOCKET = "/run/swarm.sock";
    public static final String ADDRESS = "unix://" + SOCKET;
    /// The link that `install` makes. Unlike the socket, it exists while the daemon is stopped.
    public static final String ENABLED_UNIT =
            "/etc/systemd/system/multi-user.target.wants/swarm.service";
    private static final List<String> WITHOUT_DAEMON =
            List.of("completion", "install", "uninstall");

    private HostNode() {
    }

    static boolean exists(Environment environment) {
        return environment.exists(SOCKET) || environment.exists(ENABLED_UNIT);
    }

    /// Refuses a command that needs sudo, and warns of one that concerns a second node. The
    /// arguments of `call` are all words of the command.
    public static void check(String command, CommandContext call) throws CommandException {
        Environment environment = call.environment;
        boolean startsOrEndsNode = Hints.NODE_COMMANDS.contains(command);
        if (startsOrEndsNode && call.args.global.isBesideHostNode()) {
            environment.printError("Warning: this host has a node of its own, but this command "
                    + "uses your private daemon. For the host's node, run " + withSudo(call)
                    + ".\n");
        }
        if (!call.args.global.fellBack() || WITHOUT_DAEMON.contains(command)) {
            return;
        }
        if (startsOrEndsNode) {
            throw CommandException.of("cannot run " + command + " as this user: this host has a "
                    + "node of its own; run " + withSudo(call) + ", or choose a private daemon "
                    + "with --engine or --data-dir");
        }
        if (environment.exists(SOCKET) && !environment.mayWrite(SOCKET)) {
            throw CommandException.of("Cannot connect to the swarm daemon at " + ADDRESS
                    + ": permission denied. Run " + withSudo(call) + ", or become a member of "
                    + "the socket's group, usually docker.");
        }
    }

    private static String withSudo(CommandContext call) {
        List<String> words = call.args.positional.stream().map(Hints::quoted).toList();
        return "`" + call.environment.hints().sudoProgram() + " " + String.join(" ", words) + "`";
    }
}
