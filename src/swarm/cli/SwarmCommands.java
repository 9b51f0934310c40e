package swarm.cli;

import static swarm.cli.command.Flag.flag;
import static swarm.cli.command.ValueType.LIST;
import static swarm.cli.command.ValueType.PEM;
import static swarm.cli.command.ValueType.STRING;
import static swarm.cli.command.ValueType.SWITCH;
import static swarm.cli.command.ValueType.UINT;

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
import swarm.cli.command.Text;
import swarm.cli.export.Export;
import swarm.cli.export.Import;
import swarm.cli.status.ReportedProblems;
import swarm.cli.status.StatusCommand;
import swarm.core.model.Phrases;
import swarm.core.model.Problem;
import swarm.json.Json;

/// `swarm …`: the swarm itself, this node's membership, the tokens, keys and settings.
final class SwarmCommands {
    private static final List<Flag> JOINING = List.of(
            flag("advertise-addr", STRING, "Address or interface that others reach this node at")
                    .sets("AdvertiseAddr"),
            flag("availability", STRING, "\"active\", \"pause\" or \"drain\"").sets("Availability"),
            flag("data-path-addr", STRING, "Address or interface for the traffic of containers")
                    .sets("DataPathAddr"),
            flag("listen-addr", STRING, "Address or interface to listen at (default 0.0.0.0:2377)")
                    .sets("ListenAddr"));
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
    private static final List<Flag> INIT_FLAGS = Flag.concat(
            Flag.concat(JOINING, SettingFlags.SETTINGS),
            flag("data-path-port", UINT, "UDP port for networks (default 4789)")
                    .sets("DataPathPort"),
            flag("default-addr-pool", LIST, "Addresses for networks").adds("DefaultAddrPool"),
            flag("default-addr-pool-mask-length", UINT, "Size of one network (default 24)")
                    .sets("SubnetSize"),
            flag("force-new-cluster", SWITCH, "Recover from lost quorum with this manager's state")
                    .sets("ForceNewCluster"));
    private static final List<Flag> JOIN_FLAGS = Flag.concat(JOINING,
            flag("token", STRING, "What `swarm join-token` showed").sets("JoinToken"),
            flag("token-file", STRING, "File with the token, - for standard input"));
    private static final List<Flag> JOIN_TOKEN_FLAGS = List.of(
            flag('q', "quiet", SWITCH, "Show only the token"),
            flag("rotate", SWITCH, "Replace the token first"));
    private static final List<Flag> LEAVE_FLAGS = List.of(
            flag('f', "force", SWITCH, "Leave even if the swarm loses quorum"));
    private static final List<Flag> RESTORE_FLAGS = List.of(
            flag("advertise-addr", STRING, "Address or interface that others reach this node at"),
            flag("data-path-addr", STRING, "Address or interface for the traffic of containers"),
            flag("listen-addr", STRING,
                    "Address or interface to listen at (default 0.0.0.0:2377)"));
    private static final List<Flag> UNLOCK_KEY_FLAGS = List.of(
            flag('q', "quiet", SWITCH, "Show only the key"),
            flag("rotate", SWITCH, "Replace the key first"));
    private static final List<Flag> UPDATE_FLAGS = Flag.concat(List.of(
            flag("port-forwarding", STRING,
                    "\"kernel\" or \"proxy\": what forwards published ports")),
            SettingFlags.SETTINGS);
    static final List<Command> COMMANDS = List.of(
            new Command("backup", "FILE", "Write the whole state of the swarm to a sealed file",
                    context -> BackupCommands.backup(context, context.args.first())),
            new Command("ca", "", "Show or replace the root certificate", SwarmCommands::ca,
                    CA_FLAGS),
            new Command("completion", "(bash|zsh)", "Print the completion script for a shell",
                    context -> context.print(Completion.script(context.args.first()))),
            new Command("daemon", "", "Run the daemon in the foreground", SwarmCommands::daemon,
                    DAEMON_FLAGS),
            new Command("export", "FILE",
                    "Write what the swarm runs, with its secrets, to a sealed file",
                    call -> Export.run(call.newest(call.environment), call.args.first())),
            new Command("import", "FILE", "Create what an export has in this swarm",
                    call -> Import.run(call.newest(call.environment), call.args.first()),
                    IMPORT_FLAGS),
            new Command("init", "", "Start a swarm on this node", SwarmCommands::init,
                    INIT_FLAGS),
            new Command("join", "HOST:PORT", "Join a swarm as worker or manager",
                    SwarmCommands::join, JOIN_FLAGS),
            new Command("join-token", "(worker|manager)",
                    "Show or rotate what a node needs to join", SwarmCommands::joinToken,
                    JOIN_TOKEN_FLAGS),
            new Command("leave", "", "Leave the swarm", SwarmCommands::leave, LEAVE_FLAGS),
            new Command("restore", "FILE", "Continue a lost swarm on this node from a backup",
                    SwarmCommands::restore, RESTORE_FLAGS),
            new Command("status", "", "Show the nodes, the services and what is wrong",
                    StatusCommand::run, StatusCommand.FLAGS),
            new Command("unlock", "", "Unlock this manager", SwarmCommands::unlock),
            new Command("unlock-key", "", "Show or rotate the key that unlocks managers",
                    SwarmCommands::unlockKey, UNLOCK_KEY_FLAGS),
            new Command("update", "", "Change the swarm's settings", SwarmCommands::update,
                    UPDATE_FLAGS));
    static final String ANYWHERE = "0.0.0.0:2377";
    private static final long POLL_MS = 200;
    /// The status of a request that was valid, but could not be performed.
    private static final int FAILED = 500;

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

    private static void leave(CommandContext context) throws CommandException {
        String query = context.args.isSet("force") ? "?force=1" : "";
        try (var _ = context.waitFor("this node to notify the managers and stop its tasks")) {
            context.post("/swarm/leave" + query, Json.NULL);
        }
        context.print("Node left the swarm.\n");
    }

    private static void restore(CommandContext context) throws CommandException {
        String id = BackupCommands.restore(context, context.args.first());
        context.print("Swarm restored: current node (" + id + ") is now a manager.\n\n");
        printJoin(context, id, "Worker", "If an old worker does not come back by itself, "
                + "run the following command there");
        printJoin(context, id, "Manager");
    }

    private static void unlock(CommandContext context) throws CommandException {
        String key = context.environment.readSecret("Enter unlock key: ");
        try (var _ = context.waitFor("this manager to start and find a leader")) {
            context.post("/swarm/unlock", Json.obj().with("UnlockKey", key));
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

    private static void init(CommandContext context) throws CommandException {
        Args args = context.args;
        Json.Obj body = joining(args).with("AutoLockManagers", args.isSet("autolock"));
        boolean started = context.environment.startDaemon();
        String id = "";
        try (var _ = context.waitFor(args.isSet("force-new-cluster")
                ? "this manager to confirm that the quorum is lost, and to start alone"
                : "this node to check its engine and start as a manager")) {
            id = context.post("/swarm/init", body).asStr();
        } catch (CommandException refused) {
            context.print(back(context, started && !args.isSet("force-new-cluster"), refused)
                    + ".\n");
            return;
        }
        context.print("Swarm initialized: current node (" + id + ") is now a manager.\n\n");
        printJoin(context, id, "Worker");
        context.print("To add a manager to this swarm, run '" + context.environment.program()
                + " join-token manager' and follow the instructions.\n");
        if (args.isSet("autolock")) {
            printKey(context, false);
        }
        offerProcesses(context, context.get("/info").obj("Swarm"));
    }

    /// Names the engine that needs no Docker, if the node's problem is that it finds no Docker.
    private static void offerProcesses(CommandContext context, Json.Obj swarm) {
        if (Phrases.saysNoDocker(swarm.str("Error"))) {
            context.environment.printError("Tasks wait until Docker runs. To run "
                    + "them as plain processes instead, run `swarm daemon --stop`, then `swarm "
                    + "init --engine process`.\n");
        }
    }

    /// Returns the message for a node that is already in a swarm, if this command started its
    /// daemon, for example after a reboot. Otherwise throws the daemon's refusal.
    private static String back(CommandContext context, boolean started, CommandException refused)
            throws CommandException {
        Json.Obj info = started ? context.get("/info") : Json.obj();
        Json.Obj swarm = info.obj("Swarm");
        List<Problem> problems = ReportedProblems.ofInfo(info);
        if (Problem.Kind.SPLIT.isIn(problems) || Problem.Kind.COPY.isIn(problems)) {
            return "The daemon is started, but this node's membership has a problem: run `"
                    + context.environment.program() + " status`";
        }
        return switch (swarm.str("LocalNodeState")) {
            case "active" -> "The daemon is started, and this node is back in its swarm as a "
                    + (swarm.bool("ControlAvailable") ? "manager" : "worker");
            case "locked" ->
                "The daemon is started, and this node is back in its swarm, but locked:"
                        + " run `" + context.environment.program() + " unlock`";
            default -> throw refused;
        };
    }

    /// Returns the settings for `init` and `join`. They are checked before a daemon is started.
    private static Json.Obj joining(Args args) throws CommandException {
        if (!List.of("active", "pause", "drain").contains(args.text("availability", "active"))) {
            throw CommandException.of("invalid availability \"" + args.text("availability")
                    + "\", only active, pause and drain are supported");
        }
        return SpecPatch.apply(Json.obj().with("ListenAddr", ANYWHERE), args);
    }

    private static void printJoin(CommandContext context, String nodeId, String role)
            throws CommandException {
        printJoin(context, nodeId, role, "To add a " + role.toLowerCase(Locale.ROOT)
                + " to this swarm, run the following command");
    }

    private static void printJoin(CommandContext context, String nodeId, String role,
            String purpose) throws CommandException {
        String address = context.get("/nodes/", nodeId).obj("ManagerStatus").str("Addr");
        String token = context.get("/swarm").obj("JoinTokens").str(role);
        context.print(purpose + ":\n\n    " + context.environment.program() + " join --token "
                + token + " " + address + "\n\n");
    }

    private static void join(CommandContext context) throws CommandException {
        Args args = context.args;
        String file = args.text("token-file");
        String token = file.isEmpty() ? args.text("token") : file.equals("-")
                ? context.environment.readSecret("Token: ")
                : Text.file(file, context.environment);
        Json.Obj body = joining(args).with("JoinToken", Text.pasted(token))
                .with("RemoteAddrs", Json.arr(List.of(Text.pasted(args.first()))));
        boolean started = context.environment.startDaemon();
        String back = "";
        try (var _ = context.waitFor("the managers to admit this node, and for it to be ready")) {
            back = context.post("/swarm/join", body).asStr();
        } catch (CommandException refused) {
            throw refused.answered == FAILED ? refused : CommandException.of(
                    back(context, started, refused)
                    + "; to join another one, run `swarm leave` first");
        }
        Json.Obj swarm = context.get("/info").obj("Swarm");
        context.print((!back.isEmpty() ? back : "This node joined a swarm as a "
                + (swarm.bool("ControlAvailable") ? "manager" : "worker") + ".") + "\n");
        warn(context, swarm);
        offerProcesses(context, swarm);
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

    private static void printKey(CommandContext context, boolean alone) throws CommandException {
        String key = context.get("/swarm/unlockkey").str("UnlockKey");
        if (key.isEmpty()) {
            throw CommandException.of("no unlock key is set");
        }
        context.print(alone ? key + "\n" : "To unlock a swarm manager after it restarts, run the "
                + "`swarm unlock`\ncommand and provide the following key:\n\n    " + key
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
