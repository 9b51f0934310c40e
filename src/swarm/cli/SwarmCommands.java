package swarm.cli;

import static swarm.cli.command.Flag.flag;
import static swarm.cli.command.ValueType.PEM;
import static swarm.cli.command.ValueType.STRING;
import static swarm.cli.command.ValueType.SWITCH;

import java.util.List;
import java.util.Locale;
import swarm.cli.command.Args;
import swarm.cli.command.Command;
import swarm.cli.command.CommandContext;
import swarm.cli.command.CommandException;
import swarm.cli.command.Flag;
import swarm.cli.command.Help;
import swarm.cli.command.HumanFormat;
import swarm.cli.command.SettingFlags;
import swarm.cli.command.SpecPatch;
import swarm.cli.export.Export;
import swarm.cli.export.Import;
import swarm.cli.status.StatusCommand;
import swarm.json.Json;

/// `swarm …`: the table of these commands, and those about the swarm's tokens, keys and settings.
/// [MembershipCommands] has `init`, `join` and `leave`.
final class SwarmCommands {
    private static final List<Flag> CA_FLAGS = Flag.concat(SettingFlags.CERTIFICATES,
            flag("ca-cert", PEM, "Root certificate to use (default: a new one)")
                    .sets("Spec.CAConfig.SigningCACert"),
            flag("ca-key", PEM, "Key of that certificate (ECDSA on P-256)")
                    .sets("Spec.CAConfig.SigningCAKey"),
            flag('d', "detach", SWITCH, "Do not wait until all nodes have new certificates"),
            flag('q', "quiet", SWITCH, "Do not show the new root certificate"),
            flag("rotate", SWITCH, "Replace the root certificate and all node certificates"));
    private static final List<Flag> DAEMON_FLAGS = List.of(
            flag("advertise-addr", STRING, "New advertised address"),
            flag("api-addr", STRING, "Serve the API over TLS at ADDRESS:PORT (SWARM_API_ADDR)"),
            flag("listen-addr", STRING, "New listen address"),
            flag("metrics-addr", STRING, "Serve /metrics at ADDRESS:PORT (SWARM_METRICS_ADDR)"),
            flag("stop", SWITCH, "Stop the running daemon instead; containers keep running"),
            flag("tlscacert", STRING, "CA of the clients that may use the API (SWARM_TLSCACERT)"),
            flag("tlscert", STRING, "Certificate of the API (SWARM_TLSCERT)"),
            flag("tlskey", STRING, "Key of that certificate (SWARM_TLSKEY)"));
    private static final List<Flag> IMPORT_FLAGS = List.of(
            flag("accept-loss", SWITCH,
                    "Create also what loses a part of its effect in this swarm"),
            flag("no-resolve-image", SWITCH,
                    "Let each host run its own build of an image without a registry"),
            flag("partial", SWITCH, "Leave out what cannot be created, or needs a missing host"),
            flag("with-registry-auth", SWITCH, "Send your registry logins with the services"));
    private static final List<Flag> JOIN_TOKEN_FLAGS = List.of(
            flag('q', "quiet", SWITCH, "Show only the token"),
            flag("rotate", SWITCH, "Replace the token first"));
    private static final List<Flag> UNLOCK_KEY_FLAGS = List.of(
            flag('q', "quiet", SWITCH, "Show only the key"),
            flag("rotate", SWITCH, "Replace the key first"));
    private static final List<Flag> UPDATE_FLAGS = Flag.concat(List.of(
            flag("port-forwarding", STRING,
                    "\"kernel\" or \"proxy\": what forwards published ports")),
            SettingFlags.SETTINGS);
    private static final String SEALED = " (passphrase on stdin)";
    static final List<Command> COMMANDS = List.of(
            new Command("backup", "FILE", "Write the whole state of the swarm to a file" + SEALED,
                    context -> BackupCommands.backup(context, context.args.first())),
            new Command("ca", "", "Show or replace the root certificate", SwarmCommands::ca,
                    CA_FLAGS),
            new Command("completion", "(bash|zsh)", "Print the completion script for a shell",
                    context -> context.print(Completion.script(context.args.first()))),
            new Command("daemon", "", "Run the daemon in the foreground", SwarmCommands::daemon,
                    DAEMON_FLAGS),
            new Command("export", "FILE",
                    "Write what the swarm runs, with its secrets, to a file" + SEALED,
                    call -> Export.run(call.newest(call.environment), call.args.first())),
            new Command("import", "FILE", "Create what an export has in this swarm" + SEALED,
                    call -> Import.run(call.newest(call.environment), call.args.first()),
                    IMPORT_FLAGS),
            new Command("init", "", "Start a swarm on this node", MembershipCommands::init,
                    MembershipCommands.INIT_FLAGS),
            InstallCommands.INSTALL,
            new Command("join", "HOST:PORT", "Join a swarm as worker or manager",
                    MembershipCommands::join, MembershipCommands.JOIN_FLAGS),
            new Command("join-token", "(worker|manager)",
                    "Show or rotate what a node needs to join", SwarmCommands::joinToken,
                    JOIN_TOKEN_FLAGS),
            new Command("leave", "", "Leave the swarm", MembershipCommands::leave,
                    MembershipCommands.LEAVE_FLAGS),
            new Command("restore", "FILE",
                    "Continue a lost swarm on this node from a backup" + SEALED,
                    MembershipCommands::restore, MembershipCommands.RESTORE_FLAGS),
            new Command("status", "", "Show the nodes, the services and what is wrong",
                    StatusCommand::run, StatusCommand.FLAGS),
            InstallCommands.UNINSTALL,
            new Command("unlock", "", "Unlock this manager", MembershipCommands::unlock),
            new Command("unlock-key", "", "Show or rotate the key that unlocks managers",
                    SwarmCommands::unlockKey, UNLOCK_KEY_FLAGS),
            new Command("update", "", "Change the swarm's settings", SwarmCommands::update,
                    UPDATE_FLAGS));
    private static final long POLL_MS = 200;

    private SwarmCommands() {
    }

    private static void daemon(CommandContext context) throws CommandException {
        if (context.args.isSet("stop")) {
            context.print(context.environment.stopDaemon() + "\n");
        } else {
            context.environment.runDaemon(context.args.words("advertise-addr", "listen-addr",
                    "api-addr", "metrics-addr", "tlscacert", "tlscert", "tlskey"));
        }
    }

    /// Prints the root certificate. With `--rotate` replaces it first, and waits until all nodes
    /// have certificates from the new one.
    private static void ca(CommandContext context) throws CommandException {
        Args args = context.args;
        if (args.isSet("rotate")) {
            context.update("/swarm", "", "", spec -> {
                Json.Obj changed = settings(spec, args);
                long rotations = changed.obj("CAConfig").num("ForceRotate");
                return SpecPatch.put(changed, "CAConfig.ForceRotate", Json.Num.of(rotations + 1));
            });
            if (!args.isSet("detach")) {
                awaitRotation(context);
            }
        } else if (args.hasAny("")) {
            throw CommandException.of("all other flags require --rotate");
        }
        if (!args.isSet("detach") && !args.isSet("quiet")) {
            context.print(context.get("/swarm").obj("TLSInfo").str("TrustRoot").strip() + "\n");
        }
    }

    private static void awaitRotation(CommandContext context) throws CommandException {
        try (var _ = context.waitFor("every node, also one that is down, to get a certificate")) {
            while (context.get("/swarm").bool("RootRotationInProgress")) {
                context.environment.pause(POLL_MS);
            }
        }
    }

    private static Json.Obj settings(Json.Obj spec, Args args) {
        return SpecPatch.apply(Json.obj().with("Spec", spec), args).obj("Spec");
    }

    static void printJoin(CommandContext context, String nodeId, String role)
            throws CommandException {
        printJoin(context, nodeId, role, "To add a " + role.toLowerCase(Locale.ROOT)
                + " to this swarm, run the following command");
    }

    static void printJoin(CommandContext context, String nodeId, String role,
            String purpose) throws CommandException {
        String address = context.get("/nodes/", nodeId).obj("ManagerStatus").str("Addr");
        String token = context.get("/swarm").obj("JoinTokens").str(role);
        context.print(purpose + ":\n\n    " + context.environment.hints().nodeProgram()
                + " join --token " + token + " " + address + "\n\n");
    }

    /// Prints this node's warnings about the swarm.
    static void warn(CommandContext context, Json.Obj swarm) {
        for (Json warning : swarm.arr("Warnings")) {
            context.environment.printError("Warning: " + warning.asStr() + "\n");
        }
    }

    private static void joinToken(CommandContext context) throws CommandException {
        Args args = context.args;
        String role = HumanFormat.capital(args.first());
        if (!role.equals("Worker") && !role.equals("Manager")) {
            throw CommandException.of("unknown role " + args.first());
        }
        rotate(context, args, role + "Token", args.first() + " join token");
        if (args.isSet("quiet")) {
            context.print(context.get("/swarm").obj("JoinTokens").str(role) + "\n");
        } else {
            printJoin(context, context.node("self"), role);
        }
    }

    private static void unlockKey(CommandContext context) throws CommandException {
        rotate(context, context.args, "ManagerUnlockKey", "manager unlock key");
        printKey(context, context.args.isSet("quiet"));
    }

    /// Replaces a secret if `--rotate` is given.
    private static void rotate(CommandContext context, Args args, String secret, String name)
            throws CommandException {
        if (args.isSet("rotate")) {
            context.update("/swarm", "", "rotate" + secret + "=true&", spec -> spec);
            context.print(args.isSet("quiet") ? "" : "Successfully rotated " + name + ".\n\n");
        }
    }

    static void printKey(CommandContext context, boolean alone) throws CommandException {
        String key = context.get("/swarm/unlockkey").str("UnlockKey");
        if (key.isEmpty()) {
            throw CommandException.of("no unlock key is set");
        }
        context.print(alone ? key + "\n" : "To unlock a swarm manager after it restarts, run the "
                + context.environment.hints().spell("`swarm unlock`")
                + "\ncommand and provide the following key:\n\n    " + key
                + "\n\nRemember to store this key in a password manager, since without it you\n"
                + "will not be able to restart the manager.\n");
    }

    private static void update(CommandContext context) throws CommandException {
        Args args = context.args;
        if (!args.hasAny("")) {
            context.print(Help.of(args.command, List.of(), args.flags));
            return;
        }
        String forwarding = args.text("port-forwarding", "");
        if (args.hasAny("port-forwarding") && !forwarding.matches("kernel|proxy")) {
            throw CommandException.of("invalid --port-forwarding \"" + forwarding
                    + "\": expected kernel or proxy");
        }
        context.update("/swarm", "", forwarding.isEmpty() ? ""
                : "portForwarding=" + forwarding + "&", spec -> settings(spec, args));
        context.print("Swarm updated.\n");
        if (args.isSet("autolock")) {
            printKey(context, false);
        }
    }
}
