package swarm.cli;

import static swarm.cli.command.Flag.flag;
import static swarm.cli.command.ValueType.LIST;
import static swarm.cli.command.ValueType.STRING;
import static swarm.cli.command.ValueType.SWITCH;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import swarm.cli.command.Args;
import swarm.cli.command.Command;
import swarm.cli.command.CommandContext;
import swarm.cli.command.CommandException;
import swarm.cli.command.Flag;
import swarm.cli.command.Rows;
import swarm.cli.command.SpecPatch;
import swarm.cli.status.ReportedProblems;
import swarm.cli.status.SwarmState;
import swarm.core.model.Problem;
import swarm.json.Json;
import swarm.runtime.NodeTimeouts;

/// `swarm node …`: the nodes of the swarm.
final class NodeCommands {
    private static final ResourceCommands KIND =
            new ResourceCommands("/nodes", "Hostname", "ID=ID,Hostname=HOSTNAME,"
            + "Status=STATUS,Availability=AVAILABILITY,ManagerStatus=MANAGER STATUS,"
            + "EngineVersion=ENGINE VERSION", InspectTemplates.NODE);
    private static final List<Flag> RM_FLAGS = List.of(
            flag('f', "force", SWITCH, "Remove them even if they are not down"));
    private static final List<Flag> UPDATE_FLAGS = List.of(
            flag("availability", STRING, "\"active\", \"pause\" or \"drain\"").sets("Availability"),
            flag("label-rm", LIST, "Remove a label by its key").removesKey("Labels"),
            flag("label-add", LIST, "Add or change a label, NAME=VALUE").putsKey("Labels"),
            flag("role", STRING, "\"worker\" or \"manager\"").sets("Role"));
    static final List<Command> COMMANDS = List.of(
            new Command("demote", "NODE [NODE...]", "Make managers workers",
                    context -> changeRoles(context, false)),
            new Command("inspect", "self|NODE [NODE...]", "Show details of nodes",
                    context -> KIND.inspect(context, ""), ResourceCommands.INSPECT_FLAGS),
            new Command("ls", "", "List the nodes of the swarm", NodeCommands::list,
                    ResourceCommands.LIST_FLAGS),
            new Command("promote", "NODE [NODE...]", "Make workers managers",
                    context -> changeRoles(context, true)),
            new Command("ps", "[NODE...]", "List the tasks on nodes, on this one if none is named",
                    context -> TaskCommands.list(context, "node"), TaskCommands.FLAGS),
            new Command("rm", "NODE [NODE...]", "Remove nodes from the swarm", KIND::remove,
                    RM_FLAGS),
            new Command("update", "NODE", "Change a node", NodeCommands::update, UPDATE_FLAGS));
    private static final long POLL_MS = 100;
    /// How long `promote` waits for the node to be a manager.
    private static final long PROMOTED_MS = 10_000;
    /// How long `promote` and `demote` wait for this node to see the new number of managers.
    private static final long CHANGED_MS = 3_000;

    private NodeCommands() {
    }

    private static void update(CommandContext context) throws CommandException {
        String node = context.node(context.args.first());
        String warnings = context.args.text("availability").equalsIgnoreCase("drain")
                ? SlotCommands.drainWarnings(context, node) : "";
        boolean demotes = context.args.text("role").equalsIgnoreCase("worker")
                && isManager(context.get("/nodes/", node));
        long managers = demotes ? countManagers(context) : 0;
        context.update("/nodes/", node, "", spec -> {
            for (Json key : context.args.all("label-rm")) {
                if (spec.obj("Labels").find(key.asStr()).isEmpty()) {
                    throw CommandException.of("key " + key.asStr()
                            + " doesn't exist in node's labels");
                }
            }
            return SpecPatch.apply(spec, context.args);
        });
        context.environment.printError(warnings);
        context.print(context.args.first() + "\n");
        if (demotes) {
            warn(context, managers - 1);
        }
    }

    private static void list(CommandContext context) throws CommandException {
        Args args = context.args;
        List<Json.Obj> nodes = KIND.find(context, "");
        Json.Obj swarm = args.isSet("quiet") ? Json.obj()
                : context.get("/info?swarmOnly=1").obj("Swarm");
        ArrayList<Json.Obj> rows = new ArrayList<>();
        for (Json.Obj node : nodes) {
            rows.add(Rows.node(node, swarm, args.text("format")));
        }
        KIND.list(context, rows);
    }

    /// Sets the role of each node. After a promotion waits until the nodes are managers.
    private static void changeRoles(CommandContext context, boolean up) throws CommandException {
        String role = up ? "manager" : "worker";
        long managers = countManagers(context);
        List<String> changed = new ArrayList<>();
        for (String name : context.args.positional) {
            Json.Obj node = context.get("/nodes/", context.node(name));
            if (node.obj("Spec").str("Role").equals(role)) {
                context.print("Node " + node.str("ID") + " is already a " + role + ".\n");
                continue;
            }
            try (var _ = context.waitFor("node " + name + " to become a " + role)) {
                context.update("/nodes/", context.node(name), "", spec -> spec.with("Role", role));
            }
            context.print(up ? "Node " + name + " promoted to a manager in the swarm.\n"
                    : "Manager " + name + " demoted in the swarm.\n");
            changed.add(node.str("ID"));
        }
        for (String id : up ? changed : List.<String>of()) {
            try (var _ = context.waitFor("node " + id + " to become a manager")) {
                awaitVote(context, id);
            }
        }
        if (!changed.isEmpty()) {
            warn(context, managers + (up ? changed.size() : -changed.size()));
        }
    }

    private static long countManagers(CommandContext context) throws CommandException {
        return context.list("/nodes").stream().filter(NodeCommands::isManager).count();
    }

    private static boolean isManager(Json.Obj node) {
        return node.obj("Spec").str("Role").equals("manager");
    }

    /// Prints the daemon's warnings once it sees the new number of managers. A node that is no
    /// longer a manager has none.
    private static void warn(CommandContext context, long managers) throws CommandException {
        long end = context.environment.now().toEpochMilli() + CHANGED_MS;
        Json.Obj swarm = context.get("/info").obj("Swarm");
        while (swarm.bool("ControlAvailable") && swarm.num("Managers") != managers
                && context.environment.now().toEpochMilli() < end) {
            context.environment.pause(POLL_MS);
            swarm = context.get("/info").obj("Swarm");
        }
        SwarmCommands.warn(context, swarm);
    }

    /// Whether a promoted node is down, or reports why it cannot become a manager.
    private static boolean isBlocked(Json.Obj node) {
        return SwarmState.isDown(node) || ReportedProblems.has(node, Problem.Kind.ROLE);
    }

    private static long requestMs(CommandContext context) throws CommandException {
        long periodNs = context.get("/swarm").obj("Spec").obj("Dispatcher").num("HeartbeatPeriod");
        return new NodeTimeouts(Duration.ofNanos(periodNs).toMillis()).requestMs();
    }

    /// Waits until the node is a manager that has a vote and that the others can reach. A slow
    /// node gets the time of a request.
    private static void awaitVote(CommandContext context, String id) throws CommandException {
        long begun = context.environment.now().toEpochMilli();
        Json.Obj node = context.get("/nodes/" + id);
        while (!node.obj("ManagerStatus").str("Reachability").equals("reachable")) {
            long waitedMs = context.environment.now().toEpochMilli() - begun;
            if (waitedMs >= PROMOTED_MS && (isBlocked(node) || waitedMs >= requestMs(context))) {
                throw CommandException.of("node " + id + " is not a manager after "
                        + waitedMs / 1_000 + " seconds: " + whyNone(node)
                        + ". It keeps trying until it is demoted.");
            }
            context.environment.pause(POLL_MS);
            node = context.get("/nodes/" + id);
        }
    }

    private static String whyNone(Json.Obj node) {
        String problem = node.obj("Status").str("Message");
        return !isManager(node) ? "it was demoted"
                : SwarmState.isDown(node) ? "it is down"
                : !node.obj("ManagerStatus").isEmpty()
                        ? "it is unreachable, or still copying the log"
                : !problem.isEmpty() ? problem
                : "it has not joined the Raft group (see its daemon's log)";
    }
}
