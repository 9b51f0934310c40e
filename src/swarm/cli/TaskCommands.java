package swarm.cli;

import static swarm.cli.command.Flag.flag;
import static swarm.cli.command.ValueType.SWITCH;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import swarm.cli.command.Args;
import swarm.cli.command.CommandContext;
import swarm.cli.command.CommandException;
import swarm.cli.command.Flag;
import swarm.cli.command.HumanFormat;
import swarm.cli.command.ListFormatter;
import swarm.cli.status.ReportedProblems;
import swarm.cli.status.SwarmState;
import swarm.core.model.Ids;
import swarm.core.model.ImageReference;
import swarm.core.model.Problem;
import swarm.json.Json;

/// `service ps` and `node ps`: tasks with their history. The newest task of a slot comes first,
/// with its predecessors indented below it.
final class TaskCommands {
    static final List<Flag> FLAGS = Flag.concat(ResourceCommands.LIST_FLAGS,
            flag("no-resolve", SWITCH, "Show ids instead of names"),
            flag("no-trunc", SWITCH, "Do not shorten ids and texts"));
    private static final String COLUMNS = "ID=ID,Name=NAME,Image=IMAGE,Node=NODE,"
            + "DesiredState=DESIRED STATE,CurrentState=CURRENT STATE,Error=ERROR,Ports=PORTS";
    private static final int ERROR_MAX = 30;

    private TaskCommands() {
    }

    /// Lists the tasks of the given services or nodes (`kind`), or of this node.
    static void list(CommandContext context, String kind) throws CommandException {
        Args args = context.args;
        ArrayList<String> filters = new ArrayList<>(args.texts("filter"));
        int given = filters.size();
        String problems = CommandContext.each(args.positional.isEmpty() ? List.of("self")
                : args.positional, name ->
                filters.add(kind + "=" + context.get("/" + kind + "s/",
                        kind.equals("node") ? context.node(name) : name).str("ID")));
        if (filters.size() > given) {
            print(context, args, context.list("/tasks?" + CommandContext.filters(filters)));
        }
        CommandException.unless(problems);
    }

    private static void print(CommandContext context, Args args, List<Json.Obj> found)
            throws CommandException {
        TreeMap<String, String> names = names(context);
        Comparator<Json.Obj> byName =
                (a, b) -> ListFormatter.compare(name(a, names), name(b, names));
        List<Json.Obj> tasks = found.stream().sorted(byName
                .thenComparing(task -> !task.str("DesiredState").equals("running"))
                .thenComparing(task -> Instant.parse(task.str("CreatedAt")),
                Comparator.reverseOrder()))
                .toList();
        String format = args.text("format");
        boolean table = format.isEmpty() || format.startsWith("table");
        boolean full = args.isSet("no-trunc") || args.isSet("quiet");
        ArrayList<Json.Obj> rows = new ArrayList<>();
        boolean showsWaits = format.contains(".Wait")
                || format.isEmpty() && tasks.stream().anyMatch(task -> !waitOf(task).isEmpty());
        String above = "";
        for (Json.Obj task : tasks) {
            String name = name(task, names);
            Json.Obj row = row(task, full, context.environment.now())
                    .with("Name", table && name.equals(above) ? " \\_ " + name : name)
                    .with("Node", names.getOrDefault(task.str("NodeID"), task.str("NodeID")));
            rows.add(showsWaits ? row.with("Wait", waitOf(task)) : row);
            above = name;
        }
        ResourceCommands.print(context, showsWaits ? COLUMNS + ",Wait=WAIT" : COLUMNS, rows);
    }

    /// Returns the wait of a task's slot, unless the scheduler's error already describes it.
    private static String waitOf(Json.Obj task) {
        Json.Obj status = task.obj("Status");
        boolean described = task.str("DesiredState").matches("ready|running|complete")
                && status.str("State").equals("pending") && !status.str("Err").isEmpty();
        return described ? "" : status.obj("Wait").str("Message");
    }

    private static Json.Obj row(Json.Obj task, boolean full, Instant now) {
        Json.Obj status = task.obj("Status");
        String error = status.str("Err");
        boolean hasCommand = ReportedProblems.has(task, Problem.Kind.DATA_AWAITED)
                && status.obj("Wait").str("Name").equals("for_node");
        if (!full && !hasCommand && error.length() > ERROR_MAX) {
            error = error.substring(0, ERROR_MAX - 1) + "…";
        }
        return Json.obj()
                .with("CurrentState", HumanFormat.capital(status.str("State")) + " "
                        + HumanFormat.ago(now, status.str("Timestamp")))
                .with("DesiredState", HumanFormat.capital(task.str("DesiredState")))
                .with("Error", error.isEmpty() ? "" : "\"" + error + "\"")
                .with("ID", full ? task.str("ID") : Ids.shortId(task.str("ID")))
                .with("Image", full ? task.obj("Spec").obj("ContainerSpec").str("Image")
                        : tagged(task.obj("Spec")))
                .with("Name", "").with("Node", "")
                .with("Ports", ports(status.obj("PortStatus"), "host", ","));
    }

    /// Returns the names of services and nodes by id. Empty with `--no-resolve`.
    static TreeMap<String, String> names(CommandContext context) throws CommandException {
        TreeMap<String, String> names = new TreeMap<>();
        if (context.args.isSet("no-resolve")) {
            return names;
        }
        for (Json.Obj service : context.list("/services")) {
            names.put(service.str("ID"), SwarmState.name(service));
        }
        for (Json.Obj node : context.list("/nodes")) {
            names.put(node.str("ID"), SwarmState.hostname(node));
        }
        return names;
    }

    /// Returns `service.slot`, or `service.node` for tasks of a global service.
    static String name(Json.Obj task, TreeMap<String, String> names) {
        String service = task.str("ServiceID");
        return names.getOrDefault(service, service) + "." + ServiceTasks.slot(task);
    }

    /// Returns the image without its digest, unless it has no tag.
    static String tagged(Json.Obj spec) {
        String image = spec.obj("ContainerSpec").str("Image");
        ImageReference reference = ImageReference.of(image);
        return reference.hasTag() ? reference.withoutDigest() : image;
    }

    /// Returns the ports that are published in this mode.
    static String ports(Json.Obj of, String mode, String between) {
        ArrayList<String> shown = new ArrayList<>();
        for (Json item : of.arr("Ports")) {
            Json.Obj port = item.asObj();
            if (port.str("PublishMode").equals(mode) && port.num("PublishedPort") > 0) {
                shown.add("*:" + port.num("PublishedPort") + "->" + port.num("TargetPort") + "/"
                        + port.str("Protocol"));
            }
        }
        return String.join(between, shown);
    }
}
