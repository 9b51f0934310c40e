package swarm.cli;

import static swarm.cli.command.Flag.flag;
import static swarm.cli.command.ValueType.LIST;
import static swarm.cli.command.ValueType.STRING;
import static swarm.cli.command.ValueType.SWITCH;
import static swarm.cli.command.ValueType.UINT;

import java.util.List;
import java.util.Optional;
import swarm.cli.command.Args;
import swarm.cli.command.CommandContext;
import swarm.cli.command.CommandException;
import swarm.cli.command.Flag;
import swarm.cli.command.SettingFlags;
import swarm.cli.command.SpecPatch;
import swarm.cli.command.Text;
import swarm.cli.status.ReportedProblems;
import swarm.core.model.Phrases;
import swarm.core.model.Problem;
import swarm.json.Json;

/// The commands that change this node's membership. Each posts one request, which the daemon's
/// `Lifecycle` performs. `init`, `join` and `restore` first start a daemon if none answers.
///
/// After a reboot, that daemon resumes its membership and refuses the request. `init` has then
/// brought the node back, and succeeds.
final class MembershipCommands {
    static final String ANYWHERE = "0.0.0.0:2377";
    private static final List<Flag> JOINING = List.of(
            flag("advertise-addr", STRING, "Address or interface that others reach this node at")
                    .sets("AdvertiseAddr"),
            flag("availability", STRING, "\"active\", \"pause\" or \"drain\"").sets("Availability"),
            flag("data-path-addr", STRING, "Address or interface for the traffic of containers")
                    .sets("DataPathAddr"),
            flag("listen-addr", STRING, "Address or interface to listen at (default 0.0.0.0:2377)")
                    .sets("ListenAddr"));
    static final List<Flag> NETWORK_FLAGS = List.of(
            flag("data-path-port", UINT, "UDP port for networks (default 4789)")
                    .sets("DataPathPort"),
            flag("default-addr-pool", LIST, "Addresses for networks").adds("DefaultAddrPool"),
            flag("default-addr-pool-mask-length", UINT, "Size of one network (default 24)")
                    .sets("SubnetSize"));
    static final List<Flag> INIT_FLAGS = Flag.concat(
            Flag.concat(Flag.concat(JOINING, SettingFlags.SETTINGS), NETWORK_FLAGS),
            flag("force-new-cluster", SWITCH, "Recover from lost quorum with this manager's state")
                    .sets("ForceNewCluster"));
    static final List<Flag> JOIN_FLAGS = Flag.concat(JOINING,
            flag("token", STRING, "What `swarm join-token` showed").sets("JoinToken"),
            flag("token-file", STRING, "File with the token, - for standard input"));
    static final List<Flag> LEAVE_FLAGS = List.of(
            flag('f', "force", SWITCH,
                    "Leave although this is a manager. That can cost the quorum; on the last "
                            + "manager it deletes the swarm"));
    static final List<Flag> RESTORE_FLAGS = List.of(
            flag("advertise-addr", STRING, "Address or interface that others reach this node at"),
            flag("data-path-addr", STRING, "Address or interface for the traffic of containers"),
            flag("listen-addr", STRING,
                    "Address or interface to listen at (default 0.0.0.0:2377)"));
    private static final String LOOPBACK = "(127(\\.\\d+){3}|localhost|\\[::1])(:\\d+)?";
    /// The status of a request that was valid, but could not be performed.
    private static final int FAILED = 500;

    /// The daemon's answer to `init` or `join`.
    private sealed interface Outcome { }

    private record Done(String text) implements Outcome { }

    private record Refused(CommandException why) implements Outcome { }

    private MembershipCommands() {
    }

    static void init(CommandContext context) throws CommandException {
        Args args = context.args;
        Json.Obj body = joining(args).with("AutoLockManagers", args.isSet("autolock"));
        boolean forced = args.isSet("force-new-cluster");
        boolean mayResume = context.environment.startDaemon() && !forced;
        Outcome outcome = post(context, "/swarm/init", body, forced
                ? "this manager to confirm that the quorum is lost, and to start alone"
                : "this node to check its engine and start as a manager");
        switch (outcome) {
            case Done(String id) -> printFirstManager(context, id);
            case Refused(CommandException why) -> {
                context.print(back(context, mayResume, why) + ".\n");
                new IgnoredFlags(context).warn();
            }
        }
    }

    static void join(CommandContext context) throws CommandException {
        Args args = context.args;
        String file = args.text("token-file");
        String token = file.isEmpty() ? args.text("token") : file.equals("-")
                ? context.environment.readSecret("Token: ")
                : Text.file(file, context.environment);
        Json.Obj body = joining(args).with("JoinToken", Text.pasted(token))
                .with("RemoteAddrs", Json.arr(List.of(Text.pasted(args.first()))));
        if (Text.pasted(args.first()).matches(LOOPBACK)) {
            args.global.nameAfterDirectory(context.environment);
        }
        boolean mayResume = context.environment.startDaemon();
        Outcome outcome = post(context, "/swarm/join", body,
                "the managers to admit this node, and for it to be ready");
        switch (outcome) {
            case Done(String message) -> printJoined(context, message);
            case Refused(CommandException why) when why.answered == FAILED -> throw why;
            case Refused(CommandException why) -> throw CommandException.of(
                    back(context, mayResume, why)
                    + "; to join another one, run `swarm leave` first");
        }
    }

    static void leave(CommandContext context) throws CommandException {
        String query = context.args.isSet("force") ? "?force=1" : "";
        try (var _ = context.waitFor("this node to notify the managers and stop its tasks")) {
            context.post("/swarm/leave" + query, Json.NULL);
        }
        context.print("Node left the swarm.\n");
    }

    static void restore(CommandContext context) throws CommandException {
        String id = BackupCommands.restore(context, context.args.first());
        context.print("Swarm restored: current node (" + id + ") is now a manager.\n\n");
        SwarmCommands.printJoin(context, id, "Worker",
                "If an old worker does not come back by itself, run the following command there");
        SwarmCommands.printJoin(context, id, "Manager");
    }

    static void unlock(CommandContext context) throws CommandException {
        String key = context.environment.readSecret("Enter unlock key: ");
        try (var _ = context.waitFor("this manager to start and find a leader")) {
            context.post("/swarm/unlock", Json.obj().with("UnlockKey", key));
        }
    }

    private static Outcome post(CommandContext context, String path, Json body, String awaited) {
        try (var _ = context.waitFor(awaited)) {
            return new Done(context.post(path, body).asStr());
        } catch (CommandException why) {
            return new Refused(why);
        }
    }

    private static void printFirstManager(CommandContext context, String id)
            throws CommandException {
        context.print("Swarm initialized: current node (" + id + ") is now a manager.\n\n");
        SwarmCommands.printJoin(context, id, "Worker");
        context.print("To add a manager to this swarm, run '" + context.environment.program()
                + " join-token manager' and follow the instructions.\n");
        if (context.args.isSet("autolock")) {
            SwarmCommands.printKey(context, false);
        }
        Json.Obj info = context.get("/info");
        offerProcesses(context, info.obj("Swarm"));
        InstallCommands.warnOfHost(context, info);
    }

    /// The daemon sends a message of its own only for a worker that has found its swarm again.
    private static void printJoined(CommandContext context, String message)
            throws CommandException {
        Json.Obj info = context.get("/info");
        Json.Obj swarm = info.obj("Swarm");
        context.print((!message.isEmpty() ? message : "This node joined a swarm as a "
                + (swarm.bool("ControlAvailable") ? "manager" : "worker") + ".") + "\n");
        SwarmCommands.warn(context, swarm);
        offerProcesses(context, swarm);
        InstallCommands.warnOfHost(context, info);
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
        if (!started) {
            throw forOtherMachine(context).orElse(refused);
        }
        Json.Obj info = context.get("/info");
        Json.Obj swarm = info.obj("Swarm");
        InstallCommands.warnOfHost(context, info);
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

    /// A member must not be told to leave if the command was meant for the machine in DOCKER_HOST.
    private static Optional<CommandException> forOtherMachine(CommandContext context)
            throws CommandException {
        String other = context.environment.env("DOCKER_HOST");
        boolean meansOther = other.startsWith("tcp://") && !context.args.global.namesHost();
        if (!meansOther || context.get("/info").obj("Swarm").str("NodeID").isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(CommandException.of("this node is already part of a swarm, and "
                + "DOCKER_HOST does not choose the node; for the one at " + other + ", run the "
                + "command on that machine, or name its swarm daemon with -H"));
    }

    /// Returns the settings for `init` and `join`. They are checked before a daemon is started.
    private static Json.Obj joining(Args args) throws CommandException {
        if (!List.of("active", "pause", "drain").contains(args.text("availability", "active"))) {
            throw CommandException.of("invalid availability \"" + args.text("availability")
                    + "\", only active, pause and drain are supported");
        }
        return SpecPatch.apply(Json.obj().with("ListenAddr", ANYWHERE), args);
    }
}
