package swarm.cli;

import java.util.List;
import java.util.Locale;
import swarm.core.model.Phrases;
import swarm.json.Json;

/// `swarm …`: the swarm itself, this node's membership, the tokens, keys and settings.
final class SwarmCommands {
    private static final String CERTIFICATES = """
        --cert-expiry duration|Lifetime of node certificates (default 2160h0m0s)\
        |=Spec.CAConfig.NodeCertExpiry
        --external-ca external-ca|Certificate authority outside the swarm (not supported)\
        |+Spec.CAConfig.ExternalCAs
        """;
    static final String SETTINGS = CERTIFICATES + """
        --autolock|Lock managers when they stop, so that a key is needed to start them\
        |=Spec.EncryptionConfig.AutoLockManagers
        --dispatcher-heartbeat duration|Heartbeat interval of nodes\
        |=Spec.Dispatcher.HeartbeatPeriod
        --max-snapshots uint|Accepted for compatibility: one snapshot is kept\
        |=Spec.Raft.KeepOldSnapshots
        --pin-volumes|Keep each slot with a named local volume on its node\
        |=Spec.Orchestration.PinVolumes
        --snapshot-interval uint|Log entries between snapshots (default 10000)\
        |=Spec.Raft.SnapshotInterval
        --task-history-limit int|How many old tasks of a slot to keep (default 5)\
        |=Spec.Orchestration.TaskHistoryRetentionLimit
        """;
    private static final String JOINING = """
        --advertise-addr string|Address or interface that others reach this node at|=AdvertiseAddr
        --availability string|"active", "pause" or "drain"|=Availability
        --data-path-addr string|Address or interface for the traffic of containers|=DataPathAddr
        --listen-addr string|Address or interface to listen at (default 0.0.0.0:2377)|=ListenAddr
        """;
    static final List<Command> COMMANDS = List.of(
            new Command("backup", "FILE", "Write the whole state of the swarm to a sealed file",
                    context -> BackupCommands.backup(context, context.args.first())),
            new Command("ca", "", "Show or replace the root certificate", SwarmCommands::ca,
                    CERTIFICATES + """
                --ca-cert pem|Root certificate to use (default: a new one)\
                |=Spec.CAConfig.SigningCACert
                --ca-key pem|Key of that certificate (ECDSA on P-256)|=Spec.CAConfig.SigningCAKey
                -d, --detach|Do not wait until all nodes have new certificates
                -q, --quiet|Do not show the new root certificate
                --rotate|Replace the root certificate and all node certificates
                """),
            new Command("completion", "(bash|zsh)", "Print the completion script for a shell",
                    context -> context.print(Completion.script(context.args.first()))),
            new Command("daemon", "", "Run the daemon in the foreground", SwarmCommands::daemon,
                    """
                --advertise-addr string|New advertised address
                --api-addr string|Serve the API over TLS at ADDRESS:PORT (SWARM_API_ADDR)
                --listen-addr string|New listen address
                --metrics-addr string|Serve /metrics at ADDRESS:PORT (SWARM_METRICS_ADDR)
                --stop|Stop the running daemon instead; containers keep running
                --tlscacert string|CA of the clients that may use the API (SWARM_TLSCACERT)
                --tlscert string|Certificate of the API (SWARM_TLSCERT)
                --tlskey string|Key of that certificate (SWARM_TLSKEY)
                """),
            new Command("export", "FILE",
                    "Write what the swarm runs, with its secrets, to a sealed file",
                    call -> Export.run(call.newest(call.environment), call.args.first())),
            new Command("import", "FILE", "Create what an export has in this swarm",
                    call -> Import.run(call.newest(call.environment), call.args.first()), """
                --accept-loss|Create also what loses a part of its effect in this swarm
                --no-resolve-image|Let each host run its own build of an image without a registry
                --partial|Leave out what cannot be created, or needs a missing host
                --with-registry-auth|Send your registry logins with the services
                """),
            new Command("init", "", "Start a swarm on this node", SwarmCommands::init,
                    JOINING + SETTINGS + """
                --data-path-port uint|UDP port for networks (default 4789)|=DataPathPort
                --default-addr-pool list|Addresses for networks|+DefaultAddrPool
                --default-addr-pool-mask-length uint|Size of one network (default 24)|=SubnetSize
                --force-new-cluster|Recover from lost quorum with this manager's state\
                |=ForceNewCluster
                """),
            new Command("join", "HOST:PORT", "Join a swarm as worker or manager",
                    SwarmCommands::join, JOINING + """
                --token string|What `swarm join-token` showed|=JoinToken
                --token-file string|File with the token, - for standard input
                """),
            new Command("join-token", "(worker|manager)",
                    "Show or rotate what a node needs to join", SwarmCommands::joinToken, """
                -q, --quiet|Show only the token
                --rotate|Replace the token first
                """),
            new Command("leave", "", "Leave the swarm", SwarmCommands::leave,
                    "-f, --force|Leave even if the swarm loses quorum\n"),
            new Command("restore", "FILE", "Continue a lost swarm on this node from a backup",
                    SwarmCommands::restore, """
                --advertise-addr string|Address or interface that others reach this node at
                --listen-addr string|Address or interface to listen at (default 0.0.0.0:2377)
                """),
            new Command("status", "", "Show the nodes, the services and what is wrong",
                    StatusCommand::run, StatusCommand.FLAGS),
            new Command("unlock", "", "Unlock this manager", SwarmCommands::unlock),
            new Command("unlock-key", "", "Show or rotate the key that unlocks managers",
                    SwarmCommands::unlockKey, """
                -q, --quiet|Show only the key
                --rotate|Replace the key first
                """),
            new Command("update", "", "Change the swarm's settings", SwarmCommands::update, """
                --port-forwarding string|"kernel" or "proxy": what forwards published ports
                """ + SETTINGS));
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
        context.post("/swarm/leave" + (context.args.isSet("force") ? "?force=1" : ""), Json.NULL);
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
        context.post("/swarm/unlock",
                Json.obj().with("UnlockKey", context.environment.readSecret("Enter unlock key: ")));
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
            while (!args.isSet("detach") && context.get("/swarm").bool("RootRotationInProgress")) {
                context.environment.pause(POLL_MS);
            }
        } else if (args.hasAny("")) {
            throw CommandException.of("all other flags require --rotate");
        }
        if (!args.isSet("detach") && !args.isSet("quiet")) {
            context.print(context.get("/swarm").obj("TLSInfo").str("TrustRoot").strip() + "\n");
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
        try {
            id = context.post("/swarm/init", body).asStr();
        } catch (CommandException refused) {
            context.print(back(context, started && !args.isSet("force-new-cluster"), refused)
                    + ".\n");
            return;
        }
        context.print("Swarm initialized: current node (" + id + ") is now a manager.\n\n");
        printJoin(context, id, "Worker");
        context.print("To add a manager to this swarm, run 'swarm join-token manager' "
                + "and follow the instructions.\n");
        if (args.isSet("autolock")) {
            printKey(context, false);
        }
        offerProcesses(context, context.get("/info").obj("Swarm"));
    }

    /// Names the engine that needs no Docker, if the node's problem is that it finds no Docker.
    private static void offerProcesses(CommandContext context, Json.Obj swarm) {
        if (Phrases.saysNoDocker(swarm.str("Error"))) {
            context.environment.printError("Tasks wait until Docker runs. To run them as plain "
                    + "processes instead, run `swarm daemon --stop`, then `swarm init --engine "
                    + "process`.\n");
        }
    }

    /// Returns the message for a node that is already in a swarm, if this command started its
    /// daemon, for example after a reboot. Otherwise throws the daemon's refusal.
    private static String back(CommandContext context, boolean started, CommandException refused)
            throws CommandException {
        Json.Obj swarm = started ? context.get("/info").obj("Swarm") : Json.obj();
        return switch (swarm.str("LocalNodeState")) {
            case "active" -> "The daemon is started, and this node is back in its swarm as a "
                    + (swarm.bool("ControlAvailable") ? "manager" : "worker");
            case "locked" ->
                "The daemon is started, and this node is back in its swarm, but locked:"
                        + " run `swarm unlock`";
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
        try {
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
