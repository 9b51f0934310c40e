package swarm.cli;

import static swarm.cli.command.Flag.flag;
import static swarm.cli.command.ValueType.STRING;
import static swarm.cli.command.ValueType.SWITCH;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import swarm.cli.command.Args;
import swarm.cli.command.Command;
import swarm.cli.command.CommandContext;
import swarm.cli.command.CommandException;
import swarm.cli.command.Flag;
import swarm.cli.command.NetworkFlags;
import swarm.cli.command.ResolvedImage;
import swarm.cli.command.Rows;
import swarm.cli.command.SpecPatch;
import swarm.cli.command.ValueParser;
import swarm.cli.command.ValueType;
import swarm.core.model.Ids;
import swarm.json.Json;

/// `swarm service …`: services and their tasks.
final class ServiceCommands {
    private static final Flag DETACH =
            flag('d', "detach", SWITCH, "Do not wait until the service has converged");
    private static final ResourceCommands KIND =
            new ResourceCommands("/services", "Name", "ID=ID,Name=NAME,Mode=MODE,"
            + "Replicas=REPLICAS,Image=IMAGE,Ports=PORTS", InspectTemplates.SERVICE);
    static final List<Command> COMMANDS = List.of(
            new Command("create", "IMAGE [COMMAND] [ARG...]", "Create a service",
                    ServiceCommands::create, ServiceFlags.of(ServiceFlags.Scope.CREATE)),
            new Command("inspect", "SERVICE [SERVICE...]", "Show all about services",
                    context -> KIND.inspect(context, "?insertDefaults=true"),
                    ResourceCommands.INSPECT_FLAGS),
            new Command("logs", "[SERVICE|TASK...]", "Show what services or tasks have written",
                    LogCommand::run, LogCommand.FLAGS),
            new Command("ls", "", "List the services", ServiceCommands::list,
                    ResourceCommands.LIST_FLAGS),
            new Command("move", "[SERVICE.SLOT] NODE",
                    "Move a slot's data to another node, with all tasks that use it",
                    MoveCommand::run, List.of(DETACH,
                            flag("from", STRING, "Move all data of this node, and not of one slot"),
                            flag("no-copy", SWITCH,
                                    "Copy nothing; the task gets the data that the node has"))),
            new Command("ps", "SERVICE [SERVICE...]", "List the tasks of services",
                    context -> TaskCommands.list(context, "service"), TaskCommands.FLAGS),
            new Command("rebalance", "[SERVICE...]",
                    "Move the fewest tasks that spread services evenly",
                    context -> new RebalanceCommand(context).run(),
                    List.of(flag("dry-run", SWITCH, "Only show the moves"), DETACH)),
            new Command("rm", "SERVICE [SERVICE...]", "Remove services", KIND::remove),
            new Command("rollback", "SERVICE",
                    "Go back to what a service was before its last update",
                    ServiceCommands::rollBack,
                    List.of(flag('q', "quiet", SWITCH, "Show no progress"), DETACH)),
            new Command("run", "SERVICE [COMMAND] [ARG...]",
                    "Run one command with the settings of a service", RunCommand::run,
                    RunCommand.FLAGS),
            new Command("scale", "SERVICE=REPLICAS [SERVICE=REPLICAS...]",
                    "Scale one or multiple replicated services", ServiceCommands::scale,
                    List.of(DETACH)),
            new Command("update", "SERVICE", "Change a service", ServiceCommands::change,
                    ServiceFlags.of(ServiceFlags.Scope.UPDATE)),
            new Command("wait", "[SERVICE...]",
                    "Wait until the last deployment runs; exit with 1 if it fails",
                    context -> new WaitCommand(context).run(), WaitCommand.FLAGS));

    private ServiceCommands() {
    }

    private static void list(CommandContext context) throws CommandException {
        boolean counts = !context.args.isSet("quiet") || context.args.has("format");
        ArrayList<Json.Obj> rows = new ArrayList<>();
        for (Json.Obj service : KIND.find(context, counts ? "status=true" : "")) {
            Json.Obj spec = service.obj("Spec");
            String mode = String.join("", spec.obj("Mode").members().keySet());
            rows.add(Json.obj().with("ID", Ids.shortId(service.str("ID")))
                    .with("Image", TaskCommands.tagged(spec.obj("TaskTemplate")))
                    .with("Mode", mode.replace("Job", " job").toLowerCase(Locale.ROOT))
                    .with("Name", spec.str("Name"))
                    .with("Ports", TaskCommands.ports(service.obj("Endpoint"), "ingress", ", "))
                    .with("Replicas", Rows.replicas(service.obj("ServiceStatus"), spec)));
        }
        KIND.list(context, rows);
    }

    private static void create(CommandContext context) throws CommandException {
        Args args = context.args;
        Json.Obj spec = Json.obj().with("Mode", mode(args));
        // Without a placement, Docker's client crashes in `update --replicas-max-per-node`.
        spec = SpecPatch.put(spec, "TaskTemplate.Placement", Json.obj());
        spec = SpecPatch.put(spec, "EndpointSpec.Mode", new Json.Str("vip"));
        spec = SpecPatch.put(spec, SpecPatch.IMAGE,
                ValueParser.read(ValueType.IMAGE, args.first(), context.environment));
        spec = SpecPatch.put(spec, "TaskTemplate.ContainerSpec.Args",
                Json.arr(args.positional.subList(1, args.positional.size())));
        spec = changed(context, spec);
        ResolvedImage image =
                ResolvedImage.of(context, SpecPatch.at(spec, SpecPatch.IMAGE).asStr());
        Json.Obj created = context.call("POST", "/services/create", image.into(spec),
                context.login(SpecPatch.at(spec, SpecPatch.IMAGE).asStr())).asObj();
        done(context, image.warned(created), created.str("ID"));
        watch(context, List.of(created.str("ID")));
    }

    private static Json.Obj changed(CommandContext context, Json.Obj spec) throws CommandException {
        return NetworkFlags.apply(context,
                SecretCommands.identified(context, ServiceChanges.apply(spec, context.args)));
    }

    private static Json.Obj mode(Args args) throws CommandException {
        Json.Obj none = Json.obj();
        Json atOnce = args.has("max-concurrent") ? args.last("max-concurrent") : Json.Num.of(1);
        Json total = args.has("replicas") ? args.last("replicas") : atOnce;
        String mode = args.text("mode", "replicated");
        if (args.has("max-concurrent") && !mode.equals("replicated-job")) {
            throw CommandException.of("max-concurrent can only be used with replicated-job mode");
        }
        return switch (mode) {
            case "replicated" -> none.with("Replicated", none);
            case "global" -> none.with("Global", none);
            case "replicated-job" -> none.with("ReplicatedJob",
                    none.with("MaxConcurrent", total).with("TotalCompletions", total));
            case "global-job" -> none.with("GlobalJob", none);
            default -> throw CommandException.of("unknown mode \"" + mode
                    + "\": use replicated, global, replicated-job or global-job");
        };
    }

    private static void change(CommandContext context) throws CommandException {
        Args args = context.args;
        if (!args.isSet("rollback")) {
            ResolvedImage image = args.has("image")
                    ? ResolvedImage.of(context, args.last("image").asStr()) : ResolvedImage.NONE;
            // The change is made again after a conflict, but each warning is printed once.
            LinkedHashSet<String> warnings = new LinkedHashSet<>();
            Json.Obj answer = context.update("/services/", args.first(), "", spec -> {
                warnings.addAll(UnmatchedRemovals.of(context, spec));
                return image.into(changed(context, spec));
            });
            warnings.forEach(warning -> context.environment.printError(warning + "\n"));
            done(context, image.warned(answer), args.first());
            watch(context, List.of(args.first()));
        } else if (args.hasOnly("rollback", "detach", "quiet", "no-resolve-image")) {
            rollBack(context);
        } else {
            throw CommandException.of("other flags may not be combined with --rollback");
        }
    }

    private static void rollBack(CommandContext context) throws CommandException {
        String name = context.args.first();
        done(context, context.update("/services/", name, "rollback=previous&", spec -> spec), name);
        watch(context, List.of(name));
    }

    private static void scale(CommandContext context) throws CommandException {
        for (String pair : context.args.positional) {
            ValueParser.read(ValueType.UINT, ValueParser.pair(pair)[1], context.environment);
        }
        ArrayList<String> scaled = new ArrayList<>();
        String problems = CommandContext.each(context.args.positional, pair -> {
            String name = ValueParser.pair(pair)[0];
            Json replicas = ValueParser.read(ValueType.UINT, ValueParser.pair(pair)[1],
                    context.environment);
            done(context, context.update("/services/", name, "",
                    spec -> spec.obj("Mode").find("ReplicatedJob").isEmpty()
                    ? ServiceChanges.scaled(spec, replicas)
                    : SpecPatch.put(spec, "Mode.ReplicatedJob.TotalCompletions", replicas)),
                    name + " scaled to " + replicas.text());
            scaled.add(name);
        });
        watch(context, scaled);
        CommandException.unless(problems);
    }

    private static void done(CommandContext context, Json.Obj answer, String text) {
        for (Json warning : answer.arr("Warnings")) {
            context.environment.printError(warning.asStr() + "\n");
        }
        context.print(text + "\n");
    }

    private static void watch(CommandContext context, List<String> names) throws CommandException {
        if (!context.args.isSet("detach")) {
            context.environment.onInterrupt("Operation continuing in background.\n"
                    + "Use `" + context.environment.program() + " service ps "
                    + String.join(" ", names) + "` to check progress.\n");
            for (String name : names) {
                new ServiceProgress(context).watch(name);
            }
        }
    }
}
